import type { Instance } from '../../deployment.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { StackSource } from '../../from-stack.js';
import { VIRTUAL_IP } from '../../hop.js';
import type { Hosts } from '../../hosts.js';
import type { Loading } from '../../load.js';
import type { Findings } from '../../../cluster/source/section.js';
import { findLaunches, type Source, type SourceFile } from '../../../cluster/source/source.js';
import type { MOVERS, Program } from '../../../cluster/topology/programs/program.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { keepalivedIps } from '../../../cluster/components/keepalived/config-file.js';
import { readStackKeepalived, resolveKeepalived, type KeepalivedConfig } from '../keepalived/load.js';
import { parseKeepalived, type ParsedKeepalived } from '../keepalived/parse.js';
import { holdsAddress } from '../keepalived/vrrp.js';
import { readDynamicConfig } from '../../../cluster/components/patroni/dynamic-config.js';
import { portsOfPooler } from '../pgbouncer/source.js';
import {
  vipManagerIps,
  readVipManager,
  type VipManagerConfig,
} from '../../../cluster/components/vip-manager/config-file.js';
import { readStackVipManager, resolveVipManagers } from '../vip-manager/load.js';
import { parseVipManager, type ParsedVipManager } from '../vip-manager/parse.js';
import { chooseRelease } from '../vip-manager/releases.js';
import { note, isAddress, type VipContext } from './context.js';
import { findPatroniRelease } from '../../../core/packages.js';
import { isIP } from 'node:net';
import { LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import { passes, type Answer, type Probe } from '../../../cluster/components/keepalived/check.js';
import { listTracked } from '../keepalived/checks.js';

/** An address that a program moves. The applications' is the one with the highest rank. */
interface Candidate {
  address: string;
  rank: number;
}

export interface ParsedVirtualIp {
  keepalived: ParsedKeepalived[];
  vipManager: ParsedVipManager[];
  /** All IP addresses that they move. */
  addresses: string[];
  /** The texts that may have placeholders. */
  texts: { text: string }[];
}

/** A keepalived or a vip-manager on one host. */
export interface VipController {
  program: (typeof MOVERS)[number];
  host: string;
  isCopy: boolean;
  /** It can hold the applications' address. */
  hasAddress: boolean;
  /** Whether a program on its host can bind that address without holding it. Undefined: no source tells. */
  allowsNonlocalBind: boolean | undefined;
}

export interface VirtualIpDeployment {
  keepalived: Instance<KeepalivedConfig>[];
  vipManager: Instance<VipManagerConfig>[];
  /** Those that a twin can run. The program that moves the applications' address comes first. */
  controllers: VipController[];
  /** VRRP moves the applications' address, so keepalived's model applies. */
  usesVrrp: boolean;
  /** Gives the twin its stand-ins. A stack file has them already. */
  hosts?: Hosts;
}

export async function parseVirtualIpLaunches(source: Source, findings: Findings): Promise<ParsedVirtualIp> {
  const routers = await Promise.all(findLaunches(source, 'keepalived').map(parseKeepalived));
  const managers = await Promise.all(findLaunches(source, 'vip-manager').map(parseVipManager));
  const keepalived = routers.filter(({ instances }) => instances.length > 0);
  const vipManager = managers.filter(({ isUnread }) => !isUnread);
  const read = new Set([...keepalived, ...vipManager]);
  for (const { launch } of [...routers, ...managers].filter((one) => !read.has(one))) {
    const path = launch.files[0]?.path ?? launch.host?.name ?? '';
    note(
      findings,
      { path, line: 1 },
      {
        was: launch.program,
        why: 'left out: the file with its address was not found',
        kind: 'unread',
        option: '--ssh HOST',
      },
    );
  }
  return {
    keepalived,
    vipManager,
    addresses: [
      ...keepalived.flatMap(({ statements }) => keepalivedIps(statements)),
      ...vipManager.flatMap(({ entries }) => vipManagerIps(entries)),
    ],
    texts: [...routers.flatMap(({ lines }) => lines), ...managers.flatMap(({ launch }) => launch.files)],
  };
}

type Loaded = Omit<Loading, 'virtualIp' | 'haproxy' | 'pgbouncer'>;

export function resolveVirtualIp(loading: Loaded): VirtualIpDeployment {
  const {
    parsed: { virtualIp: parsed },
    nodes,
    patroni,
    hosts,
    findings,
  } = loading;
  const context = createContext(loading);
  numberAddresses(parsed, context);
  const keepalived = resolveKeepalived(parsed.keepalived, context);
  const hasFailsafe = readDynamicConfig(patroni.dynamic?.values ?? {}).failsafe_mode;
  const facts = { stated: nodes.releases['vip-manager'], suite: nodes.packages.suite, hasFailsafe };
  const release = parsed.vipManager[0] && chooseRelease(parsed.vipManager[0], facts, context);
  const vipManager = resolveVipManagers(parsed.vipManager, release?.version, context);
  const hasPath = context.proxy !== undefined || parsed.keepalived.length + parsed.vipManager.length > 0;
  if (!hasPath && loading.source.hosts?.services)
    findings.assume('client route', "libpq's list of all nodes does what the Services do; the twin has none", {
      kind: 'equivalent',
      routine: false,
    });
  else if (!hasPath && context.poolerPort === undefined)
    findings.assume('client route', "libpq's list of all nodes, since no file of a proxy or a virtual IP was given", {
      kind: 'guess',
      guess: 'route',
      option: '--haproxy FILE',
    });
  return {
    keepalived,
    vipManager,
    hosts,
    ...listControllers(keepalived, release?.isRunnable ? vipManager : [], hosts),
  };
}

function createContext({
  source,
  parsed,
  nodes: { releases, packages },
  servers: { binds },
  etcd,
  patroni,
  hosts,
  findings,
}: Loaded): VipContext {
  const assumed = findPatroniRelease(packages);
  return {
    hosts,
    findings,
    isComplete: source.isComplete,
    listedPrograms: source.listedPrograms,
    proxy: parsed.haproxy.haproxy && { binds, servers: parsed.haproxy.haproxy.write.servers },
    proxyPorts: new Map(binds.map(({ port, twinPort, use }) => [port, use ? twinPort : (binds[0]?.twinPort ?? port)])),
    etcdMembers: etcd.instances.map(({ config }) => config),
    tls: [...patroni.tls],
    poolerPort: parsed.pgbouncer.map(portsOfPooler)[0]?.port,
    patroniRelease: {
      value: releases.patroni ?? assumed,
      origin: releases.patroni
        ? { kind: 'stated' }
        : { kind: 'assumption', subject: 'the release of Patroni', assumed, option: '--running patroni=VERSION' },
    },
  };
}

function listControllers(
  keepalived: readonly Instance<KeepalivedConfig>[],
  vipManager: readonly Instance<VipManagerConfig>[],
  hosts?: Hosts,
): Pick<VirtualIpDeployment, 'controllers' | 'usesVrrp'> {
  const describe = (
    program: VipController['program'],
    { host, isCopy }: Instance<unknown>,
    hasAddress: boolean,
  ): VipController => ({
    program,
    host: host.value,
    isCopy,
    hasAddress,
    allowsNonlocalBind: hosts?.allowsNonlocalBind(host.value),
  });
  const routers = keepalived.map((one) => describe('keepalived', one, one.config.instances.some(holdsAddress)));
  const managers = vipManager.map((one) =>
    describe('vip-manager', one, !!one.config.ip?.value.startsWith(addressStandIn(VIRTUAL_IP))),
  );
  const usesVrrp = routers.some(({ hasAddress }) => hasAddress || !managers.some((one) => one.hasAddress));
  return { usesVrrp, controllers: usesVrrp ? [...routers, ...managers] : [...managers, ...routers] };
}

export function readStackVirtualIp({ stack, releases, locate }: StackSource): VirtualIpDeployment {
  const read = <Config>(
    program: VipController['program'],
    parse: (one: Program, file: SourceFile) => Config,
  ): Instance<Config>[] =>
    (stack.programs ?? []).flatMap((one, index) => {
      if (one.program !== program) return [];
      const { path = '', line = 0 } = locate(['programs', String(index), 'file']) ?? {};
      const text = one.file ?? '';
      const file = { path, text, origins: text.split('\n').map((_text, row) => ({ path, line: line + row + 1 })) };
      const launch = { program, files: [file], env: [], fileSystem: openDeployedFiles([]) };
      return { host: { value: one.host, origin: { kind: 'stated' } }, launch, isCopy: false, config: parse(one, file) };
    });
  const keepalived = read('keepalived', readStackKeepalived);
  const vipManager = read('vip-manager', ({ version }, file) =>
    readStackVipManager(file, releases?.['vip-manager'] ?? version),
  );
  return { keepalived, vipManager, ...listControllers(keepalived, vipManager) };
}

/** What a sound leader answers. */
function answerOfLeader(probe: Probe): Answer {
  if (probe.kind === 'http') return /^\/(replica|a?sync|quorum)/.test(probe.path) ? 'error-primary' : 'ok-primary';
  return probe.kind === 'recovery' || probe.kind === 'leader' ? 'primary' : 'yes';
}

/** `vip1` is the address that HAProxy binds for writes, else the first one that is not meant for replicas. */
function numberAddresses({ keepalived, vipManager }: ParsedVirtualIp, context: VipContext): void {
  const { hosts, findings, proxy: { binds = [] } = {} } = context;
  const ofKeepalived = keepalived.map((source) =>
    listTracked(source, context).flatMap(({ addresses, checks }) => {
      const rank = checks.length === 0 ? 1 : checks.every((one) => passes(one, answerOfLeader)) ? 2 : 0;
      return addresses.map((address): Candidate => ({ address, rank }));
    }),
  );
  const ofManagers = vipManager.map(({ entries }): Candidate[] => {
    const { ip, key } = readVipManager(entries);
    return ip && isAddress(ip.value) ? [{ address: ip.value, rank: key?.value.includes('/replica') ? 0 : 2 }] : [];
  });
  const byFile = [...ofKeepalived, ...ofManagers];
  const all = byFile.flat();
  const isBound = ({ address }: Candidate): boolean =>
    binds.some(({ host, use }) => use === 'write' && host === (parseHost(address) ?? address));
  // A typo is in fewer files than the address that was meant.
  const countOf = ({ address }: Candidate): number => all.filter((one) => one.address === address).length;
  const ranked = all.toSorted(
    (a, b) => Number(isBound(b)) - Number(isBound(a)) || b.rank - a.rank || countOf(b) - countOf(a),
  );
  // A script may move the address that HAProxy binds.
  const bound = binds.find(({ use, host }) => use === 'write' && isIP(host) !== 0 && host !== LOOPBACK)?.host;
  if (all.length === 0 && keepalived.length > 0) hosts.addVip(bound ?? 'of a provider');
  for (const { address } of ranked) hosts.addVip(address);
  const [first] = ranked;
  const hasRivals =
    byFile.some((some) => some.filter(({ rank }) => rank === first?.rank).length > 1) ||
    (ofKeepalived.flat().length > 0 && vipManager.length > 0);
  if (first && !isBound(first) && hasRivals)
    findings.assume("the applications' virtual IP", 'the first one that follows the leader or HAProxy', {
      kind: 'default',
    });
}
