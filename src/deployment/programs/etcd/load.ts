import type { StackSource } from '../../from-stack.js';
import type { Loading } from '../../load.js';
import { isSameHost } from '../../../cluster/source/addresses.js';
import type { Instance } from '../../deployment.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { Findings } from '../../../cluster/source/section.js';
import { findSourceHost } from '../../shared-machines.js';
import type { StandIns } from '../../stand-ins.js';
import { EtcdMember, timersOf } from '../../../cluster/topology/programs/etcd/member.js';
import { findLaunches, type Source } from '../../../cluster/source/source.js';
import { listedMembers, takeDcsMembers } from '../patroni/layout/dcs-members.js';
import { ETCD, flagOf, isWhole, parseEtcdFile, settingOf } from '../../../cluster/topology/programs/etcd/file.js';
import type { MemberSource } from './members.js';
import { parseEtcdLaunch, placeOf, TIMERS, type EtcdSource, type Written } from './source.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import { placeMembers } from './instances.js';

export type ParsedEtcd = readonly MemberSource[];

export interface EtcdDeployment {
  /** Undefined for a stack file. */
  members?: ReturnType<typeof takeDcsMembers>;
  hasOwnFiles: boolean;
  timers?: SettingOverrides;
  /** More than Patroni's list of addresses tells the number of members. */
  isCounted: boolean;
  /** In the order of their hosts. Empty where no file says more than the stack's settings do. */
  instances: Instance<EtcdMember>[];
  /** The legend, which gets the user's line for each line of the twin. */
  places?: StandIns['places'];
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
  statedHosts,
}: Omit<Loading, 'etcd' | 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'>): EtcdDeployment {
  for (let number = 1; number <= servers.nodeCount; number += 1) network.machine(`patroni${number}`);
  const sources = dcs.etcd;
  for (const [first] of sources.length === 0 ? parsed.etcd : [])
    if (first)
      findings.changes.push({
        at: placeOf(first),
        was: 'the whole file',
        why: `left out: Patroni uses ${dcs.name}`,
        kind: 'ignored',
      });
  if (dcs.runsEtcd && sources.length === 0 && !source.hosts?.services)
    findings.assume("etcd's heartbeat and election", "etcd's defaults, 100 ms and 1 s", {
      kind: 'default',
      option: '--etcd FILE',
    });
  const timers = dcs.runsEtcd ? readTimers(sources, findings) : {};
  const isComplete = source.isComplete && sources.filter(isWhole).length === findLaunches(source, 'etcd').length;
  const etcd = { sources, isComplete, real: source.hosts?.dcsMembers, release: source.releases?.etcd };
  const { declared, listInstances } = placeMembers(etcd, network, findings);
  const deployed = source.dcsHosts?.map(
    ({ name, addresses }) =>
      listedMembers(network).find(({ host }) => [name, ...addresses].some((one) => isSameHost(one, host))) ?? {
        host: name,
        port: undefined,
      },
  );
  const pinned = [...source.launches.flatMap(({ host }) => host ?? []), ...(source.dcsHosts ?? [])].flatMap((host) =>
    host.machine ? [host.name, ...host.addresses] : [],
  );
  const real = etcd.real ?? (deployed?.length ? deployed : undefined);
  const isOwnHost = (address: string): boolean => source.isComplete && findSourceHost(source, address) !== undefined;
  const members = takeDcsMembers(network, declared, findings, { real, pinned, statedHosts, isOwnHost });
  const instances = listInstances(members.size);
  const isCounted = Boolean(declared ?? etcd.real ?? statedHosts ?? deployed?.length);
  return { timers, members, instances, isCounted, hasOwnFiles: instances.length > 0, places: network.standIns.places };
}

export function readStackEtcd({ stack: { programs = [] }, releases, locate }: StackSource): EtcdDeployment {
  const instances = programs.flatMap(({ program, host, file }, index): Instance<EtcdMember>[] => {
    if (program !== ETCD || file === undefined) return [];
    const { path, line = 0 } = locate(['programs', String(index), 'file']) ?? {};
    const settings = parseEtcdFile(`the file of etcd on ${host}`, file).map((one) => ({
      ...one,
      path,
      line: line + one.line,
    }));
    const launch = { program, files: [], env: [], fileSystem: openDeployedFiles([]) };
    const config = new EtcdMember(host, settings, releases?.etcd);
    return [{ host: { value: host, origin: { kind: 'stated' } }, launch, isCopy: false, config }];
  });
  return {
    isCounted: instances.some(({ config }) => config.isWhole),
    instances: instances.toSorted((a, b) => a.host.value.localeCompare(b.host.value)),
    hasOwnFiles: instances.length > 0,
  };
}

/** The timers that the bounds and a game day go by. No file of Patroni has them. */
function readTimers(sources: readonly EtcdSource[], findings: Findings): SettingOverrides {
  const refuse = (setting: Written | undefined, expected: string): void => {
    findings.problems.add(`${setting?.path}:${setting?.line}:1: expected ${expected}: etcd does not start with that`);
  };
  for (const source of sources) {
    const [heartbeat, election] = TIMERS.map((flag) => settingOf(source, flag));
    const [heartbeatName, electionName] = [heartbeat?.name ?? TIMERS[0], election?.name ?? TIMERS[1]];
    const [heartbeatMs, electionMs] = [Number(heartbeat?.value ?? 100), Number(election?.value ?? 1000)];
    if (heartbeatMs < 1) refuse(heartbeat, `${heartbeatName} above 0, got ${heartbeatMs}`);
    else if (electionMs > 50_000) refuse(election, `${electionName} of at most 50000, got ${electionMs}`);
    else if (electionMs < 5 * heartbeatMs)
      refuse(
        heartbeat ?? election,
        `${heartbeatName} of at most a fifth of ${electionName} (${electionMs} ms), got ${heartbeatMs} ms`,
      );
  }
  return timersOf(sources.length > 0 ? sources : [[]]);
}
