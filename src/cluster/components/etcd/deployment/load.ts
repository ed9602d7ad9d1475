import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings } from '../../../deployment/section.js';
import type { Source } from '../../../deployment/source.js';
import { takeDcsMembers } from '../../patroni/deployment/layout/dcs-members.js';
import { type EtcdSource, readEtcdSources } from './source.js';
import { takeEtcd } from './take-etcd.js';

export type ParsedEtcd = readonly EtcdSource[];

export interface EtcdDeployment {
  /** Undefined for a stack file. */
  members?: ReturnType<typeof takeDcsMembers>;
  hasOwnFiles: boolean;
  /** OLD PATH */
  twin: TwinPart;
}

export async function parseEtcdLaunches({ hosts, old }: Source, findings: Findings): Promise<ParsedEtcd> {
  return hosts?.etcd ?? (await readEtcdSources(old.sources.etcd ?? [], old.envFiles, findings.changes));
}

export function resolveEtcd({
  source,
  nodes: { network, dcs },
  servers,
  findings,
}: Omit<Loading, 'etcd' | 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'>): EtcdDeployment {
  for (let number = 1; number <= servers.nodeCount; number += 1) network.machine(`patroni${number}`);
  const etcd = { sources: dcs.etcd, real: source.hosts?.dcsMembers, release: source.releases?.etcd };
  const { declared, programsFor } = takeEtcd(etcd, network, findings);
  const members = takeDcsMembers(network, declared, findings, etcd.real);
  const programs = programsFor(members.size);
  return {
    members,
    hasOwnFiles: programs.length > 0,
    twin: { programs, ...(members.size !== undefined && { dcsNodes: members.size }) },
  };
}

export function readStackEtcd({ stack }: StackSource): EtcdDeployment {
  return { twin: stack, hasOwnFiles: stack.programs?.some(({ program }) => program === 'etcd') ?? false };
}
