import { isIP } from 'node:net';
import { isLocal, LOOPBACK, parseHost } from '../../../deployment/addresses.js';
import { Hosts, type Placed } from '../../../deployment/hosts.js';
import type { Findings, Section } from '../../../deployment/section.js';
import type { Program } from '../../../topology/programs/program.js';
import type { Bind } from '../../haproxy/deployment/binds.js';
import type { HaproxySource } from '../../haproxy/deployment/source.js';
import { passes, type Answer, type Check, type Probe } from '../../keepalived/check.js';
import { readKeepalived } from '../../keepalived/config-file.js';
import { asksOwnNode, scriptContext, writtenCheck } from '../../keepalived/deployment/checks.js';
import { isAddress, translateKeepalived } from '../../keepalived/deployment/file.js';
import { noteCallbacks } from '../../patroni/deployment/callbacks.js';
import { readDynamicConfig } from '../../patroni/dynamic-config.js';
import type { SettingOverrides } from '../../settings.js';
import { readVipManager } from '../../vip-manager/config-file.js';
import { dcsSectionOf, translateVipManager } from '../../vip-manager/deployment/file.js';
import { compareReleases, type ReleaseFacts } from '../../vip-manager/deployment/releases.js';
import { note, type VipContext } from './context.js';
import { placeKeepalived, placeVipManagers } from './placement.js';
import type { KeepalivedSource, VipSources } from './sources.js';

/** The stack's `programs` for keepalived, vip-manager and HAProxy. */

interface Cluster extends Pick<VipContext, 'patroniVersion' | 'tls' | 'dcsPrograms'> {
  hosts: Hosts;
  haproxy: { source: HaproxySource } | undefined;
  binds: readonly Bind[];
  /** Where PgBouncer listens, and the ports that it connects to. */
  pooler: { port: number; upstreamPorts: readonly number[] } | undefined;
  release: Pick<ReleaseFacts, 'stated' | 'suite'>;
  dynamic: Section;
}

/** An address that a program moves. The applications' is the one with the highest rank. */
interface Candidate {
  address: string;
  rank: number;
}

export function takePrograms(
  sources: VipSources,
  cluster: Cluster,
  findings: Findings,
): { programs: Program[]; settings: SettingOverrides } {
  const { hosts, binds, haproxy, pooler, patroniVersion, tls, dcsPrograms } = cluster;
  const proxyPorts = new Map(
    binds.map(({ port, twinPort, use }) => [port, use ? twinPort : (binds[0]?.twinPort ?? port)]),
  );
  const context: VipContext = {
    hosts,
    findings,
    proxyPorts,
    poolerPort: pooler?.port,
    patroniVersion,
    tls,
    dcsPrograms,
  };
  numberAddresses(sources, binds, context);
  const keepalived = takeKeepalived(sources.keepalived, cluster, binds, context);
  const managers = takeVipManagers(sources, cluster, context);
  // The first one decides the route of the load.
  const movers =
    managers.some(hasFirstAddress) && !keepalived.some(hasFirstAddress)
      ? [...managers, ...keepalived]
      : [...keepalived, ...managers];
  const settings = settingsOf(movers[0]);
  const hasWay = haproxy !== undefined || sources.keepalived.length + sources.vipManager.length > 0;
  noteCallbacks(cluster.dynamic, hasWay, context);
  if (!hasWay && !pooler)
    findings.assume(
      'way of clients',
      "libpq's list of all nodes; --haproxy, --keepalived or --vip-manager FILE has yours",
    );
  return { programs: movers, settings };
}

export function hasFirstAddress({ file = '' }: Program): boolean {
  return file.includes('vip1.');
}

/** The bounds of an outage come from the settings, which have whole seconds. */
function settingsOf({ file }: Pick<Program, 'file'> = {}): SettingOverrides {
  if (file === undefined) return {};
  const { instances } = readKeepalived(file);
  const instance =
    instances.find(({ addresses }) => addresses.some(({ value }) => value.startsWith('vip1.'))) ?? instances[0];
  if (!instance) return { vipManagerInterval: Math.max(1, Math.ceil(readVipManager(file).intervalMs)) };
  const checksMs = instance.tracks.map(
    ({ intervalMs, fall, rise }) => intervalMs.value * Math.max(fall.value, rise.value),
  );
  return {
    keepalivedAdvertInt: Math.ceil(instance.advertMs.value / 1000),
    keepalivedCheckInterval: Math.ceil(Math.max(1000, ...checksMs) / 1000),
  };
}

/** The checks that the instances of a file track, with the user's hosts and ports. */
function trackedBy(source: KeepalivedSource, context: VipContext): { addresses: string[]; checks: Check[] }[] {
  return readKeepalived(source.statements).instances.map(({ addresses, tracks }) => ({
    addresses: addresses.map(({ value }) => value).filter(isAddress),
    checks: source.statements
      .filter(({ parent }) => parent && !parent.parent && tracks.some(({ name }) => name === parent.values[0]))
      .flatMap((one) => writtenCheck(one, scriptContext(source, context)) ?? []),
  }));
}

/** What a sound leader answers. */
function answerOfLeader(probe: Probe): Answer {
  if (probe.kind === 'http') return /^\/(replica|a?sync|quorum)/.test(probe.path) ? 'error-primary' : 'ok-primary';
  return probe.kind === 'recovery' || probe.kind === 'leader' ? 'primary' : 'yes';
}

/** `vip1` is the address that HAProxy binds for writes, else the first one that is not meant for replicas. */
function numberAddresses({ keepalived, vipManager }: VipSources, binds: readonly Bind[], context: VipContext): void {
  const { hosts, findings } = context;
  const ofKeepalived = keepalived.map((source) =>
    trackedBy(source, context).flatMap(({ addresses, checks }) => {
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
    findings.assume("the applications' virtual IP", 'the first one that follows the leader or HAProxy');
}

function takeKeepalived(
  sources: readonly KeepalivedSource[],
  cluster: Cluster,
  binds: readonly Bind[],
  context: VipContext,
): Program[] {
  const { hosts, findings } = context;
  const { haproxy, pooler } = cluster;
  const [first] = sources;
  if (!first) return [];
  const probes = sources
    .flatMap((source) => trackedBy(source, context))
    .filter(({ addresses }) => addresses.length === 0 || addresses.some((one) => hosts.vipAt(one) === 'vip1'))
    .flatMap(({ checks }) => checks.flatMap(({ asks }) => asks));
  const isOnNode = (host: string): boolean => !hosts.vipAt(host) && hosts.nodes.includes(hosts.at(host) ?? '');
  const hasLocalServer = haproxy?.source.write.servers.some(
    ({ host }) => !hosts.network.isTrial && isLocal(parseHost(host) ?? '?'),
  );
  const suggestsNodes =
    !haproxy ||
    hasLocalServer ||
    binds.some(({ host }) => isOnNode(host)) ||
    probes.some((one) => asksOwnNode(one, context));
  const assumed = findings.changes.length;
  const placed: Placed<KeepalivedSource>[] = placeKeepalived(sources, { hosts, findings, suggestsNodes });
  const absent = new Set([...(haproxy ? [] : ['haproxy']), ...(pooler ? [] : ['pgbouncer'])]);
  const lacksProxy =
    probes.some((one) => one.kind === 'process' && absent.has(one.name)) ||
    (absent.size === 2 && !placed.some(({ host }) => hosts.nodes.includes(host)));
  if (!lacksProxy)
    return placed.map((one) =>
      translateKeepalived(
        one,
        placed.map(({ host }) => host),
        context,
      ),
    );
  findings.changes.length = assumed;
  const why = 'left out: its address leads to a proxy whose file was not given; add --haproxy or --pgbouncer';
  note(context, { path: first.path, line: 1 }, { was: 'keepalived', why, replaces: 'way' });
  return [];
}

function takeVipManagers(
  { vipManager }: VipSources,
  { release, haproxy, dynamic }: Cluster,
  context: VipContext,
): Program[] {
  const [first] = vipManager;
  if (!first) return [];
  const dcsType = readVipManager(first.entries).dcsType.value;
  const [section] = dcsSectionOf(context);
  const { version, isRunnable, changes } = compareReleases({
    ...release,
    hasFailsafe: readDynamicConfig(dynamic.values).failsafe_mode,
    dcsType,
    section,
    hasProxy: haproxy !== undefined,
  });
  context.findings.changes.push(...changes);
  if (!isRunnable) return [];
  return placeVipManagers(vipManager, context.hosts, context.findings).map((one) =>
    translateVipManager(one, version, context),
  );
}
