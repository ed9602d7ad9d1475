import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings } from '../../../deployment/section.js';
import { findLaunches, type Source } from '../../../deployment/source.js';
import { takeDcsMembers } from '../../patroni/deployment/layout/dcs-members.js';
import { flagOf, isWhole } from '../../../topology/programs/etcd/file.js';
import type { MemberSource } from './members.js';
import { parseEtcdLaunch, placeOf } from './source.js';
import { takeEtcd } from './take-etcd.js';

export type ParsedEtcd = readonly MemberSource[];

export interface EtcdDeployment {
  /** Undefined for a stack file. */
  members?: ReturnType<typeof takeDcsMembers>;
  hasOwnFiles: boolean;
  /** OLD PATH */
  twin: TwinPart;
}

/** @throws UsageError */
export async function parseEtcdLaunches(source: Source, findings: Findings): Promise<ParsedEtcd> {
  const all = await Promise.all(
    findLaunches(source, 'etcd').map(async (launch) => ({ launch, ...(await parseEtcdLaunch(launch)) })),
  );
  const yaml = all.map(({ settings }) => settings).filter(([first]) => first?.way === 'yaml');
  return all.flatMap(({ launch, settings, differences }) => {
    // Beside YAML, a loose unit without addresses only starts etcd with that YAML.
    const isStarter = settings.length === 0 ? yaml.length > 0 : !isWhole(settings) && yaml.some(isWhole);
    if (!launch.host && isStarter && !yaml.includes(settings)) return [];
    findings.changes.push(...differences);
    // An etcd that runs has each of its flags.
    const unknown = settings.filter((one) => source.hosts && /flag|argument/.test(one.way) && !flagOf(one));
    for (const { name, ...at } of unknown.filter(({ way }) => way === 'flag')) {
      const why = "left out: the twin's etcd lacks it";
      findings.changes.push({ at: placeOf(at), was: name, why, kind: 'left-out', affects: 'dcs', name });
    }
    const known = settings.filter((one) => !unknown.includes(one));
    return known.length === 0 ? [] : [Object.assign(known, { launch })];
  });
}

export function resolveEtcd({
  source,
  parsed,
  nodes: { network, dcs },
  servers,
  findings,
}: Omit<Loading, 'etcd' | 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'>): EtcdDeployment {
  for (let number = 1; number <= servers.nodeCount; number += 1) network.machine(`patroni${number}`);
  const sources = dcs.etcd.length > 0 ? parsed.etcd : [];
  const isComplete = source.isComplete && sources.filter(isWhole).length === findLaunches(source, 'etcd').length;
  const etcd = { sources, isComplete, real: source.hosts?.dcsMembers, release: source.releases?.etcd };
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
