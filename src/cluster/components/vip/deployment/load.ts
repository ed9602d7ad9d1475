import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings } from '../../../deployment/section.js';
import { parseKeepalived } from '../../keepalived/deployment/parse.js';
import { parseVipManager } from '../../vip-manager/deployment/parse.js';
import { findLaunches, type Launch, type Source } from '../../../deployment/source.js';
import { PATRONI_IN } from '../../patroni/versions.js';
import { portsOfPooler } from '../../pgbouncer/deployment/source.js';
import type { VipSources } from './sources.js';
import { takePrograms } from './take-programs.js';

export type ParsedVirtualIp = VipSources & { texts?: { text: string }[] };

export interface VirtualIpDeployment {
  /** OLD PATH */
  twin: TwinPart;
}

export async function parseVirtualIpLaunches(source: Source, _findings: Findings): Promise<ParsedVirtualIp> {
  const keepalived = await Promise.all(findLaunches(source, 'keepalived').map(parseKeepalived));
  const vipManager = await Promise.all(findLaunches(source, 'vip-manager').map(parseVipManager));
  const locate = <T extends { launch: Launch }>(one: T) => ({
    ...one,
    path: one.launch.files[0]?.path ?? '',
    onHost: one.launch.host,
  });
  return {
    keepalived: keepalived.filter(({ instances }) => instances.length > 0).map(locate),
    vipManager: vipManager.filter(({ isUnread }) => !isUnread).map(locate),
    texts: [...keepalived.flatMap(({ lines }) => lines), ...vipManager.flatMap(({ launch }) => launch.files)],
  };
}

export function resolveVirtualIp({
  parsed,
  nodes: { releases, packages },
  servers,
  etcd,
  patroni,
  hosts,
  findings,
}: Omit<Loading, 'virtualIp' | 'haproxy' | 'pgbouncer'>): VirtualIpDeployment {
  if (!patroni.dynamic) return { twin: {} };
  const twin = takePrograms(
    parsed.virtualIp,
    {
      hosts,
      binds: servers.binds,
      dcsPrograms: [...(etcd.twin.programs ?? [])],
      tls: [...patroni.tls],
      patroniVersion: releases.patroni ?? PATRONI_IN[packages.versions?.patroni ?? packages.suite],
      haproxy: parsed.haproxy.haproxy && { source: parsed.haproxy.haproxy },
      pooler: parsed.pgbouncer.map(portsOfPooler)[0],
      dynamic: patroni.dynamic,
      release: { stated: releases['vip-manager'], suite: packages.suite },
    },
    findings,
  );
  return { twin };
}

export function readStackVirtualIp({ stack }: StackSource): VirtualIpDeployment {
  return { twin: stack };
}
