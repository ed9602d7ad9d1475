import { HOLDUP_LINES } from '../../../history/holdup-lines.js';
import { routeOf } from '../../../history/route.js';
import { isAllOfDcs } from '../../../scenario/faults/kinds/partition.js';
import { faultOf } from '../../../scenario/faults/registry.js';
import { upperBound } from '../../checks/kinds/write-outage.js';
import { findBar, findSyncKey } from '../../measure/cluster/sync-key.js';
import type { Injection } from '../../measure/events/injections.js';
import type { Holdup } from '../../measure/failover/holdups.js';
import { isPrimary } from '../../measure/failover/leader.js';
import type { LinkInRun } from './describe-link.js';
import { listTaggedStandbys } from './election.js';
import { findRestart, HANG_MS, isWithin } from './links.js';
import { findRefusal } from './refusals.js';
import { listTried, type Remedy } from './remedy.js';

interface LinkRemedy extends Remedy<LinkInRun> {
  /** What it lets the leader do, beside shortening the outage. */
  leader?: readonly ('stays' | 'changes')[];
}

export const LINK_REMEDIES: readonly LinkRemedy[] = [
  {
    text: 'Patroni promotes no node without its DCS. Bring members of the DCS back first, and place at least three so that no single failure takes a majority.',
    rule: 'dcs-on-one-host',
    leader: ['stays', 'changes'],
    when: ({ kind }) => kind === 'no-quorum',
  },
  {
    text: 'So that a leader that reaches all members goes on without the DCS, {do:failsafe-mode}.',
    rule: 'no-failsafe',
    leader: ['stays'],
    when: (link) => hasLogged(link, WITHOUT_DCS) && link.patroni?.failsafeMode === false && reachesAllMembers(link),
  },
  {
    text: 'A leader goes on without its DCS for about `retry_timeout`. To outlast this fault, make that longer than the fault, and keep `ttl` at least `loop_wait` + 3 × `retry_timeout`. Every failover then takes longer.',
    leader: ['stays'],
    when: (link) => hasLogged(link, WITHOUT_DCS) && isShortFault(link) && !link.analysis.outage.neverEnded,
  },
  {
    text: 'In maintenance mode Patroni neither restarts, promotes nor demotes a node. {Do:end-pause}.',
    rule: 'pause',
    leader: ['stays', 'changes'],
    when: ({ analysis }) => analysis.holdups.some(({ kind }) => kind === 'paused'),
  },
  {
    text: 'Keep a second node running that may become the leader: without the tag `nofailover`, and with a `failover_priority` above 0.',
    rule: 'no-successor',
    leader: ['changes'],
    when: (link) => barsCandidate(link, 'nofailover') && !hasHoldup(link, ...BY_RULE),
  },
  {
    text: '{Do:untag-nofailover}.',
    leader: ['changes'],
    when: ({ kind, analysis, outage }) => kind === 'key-free' && listTaggedStandbys(analysis, outage).length > 0,
  },
  {
    text: 'With `watchdog.mode: required`, a node leads only if Patroni can open the device. Provide it, or use the mode `automatic`.',
    rule: 'broken-watchdog',
    leader: ['changes'],
    when: (link) => barsCandidate(link, 'watchdog'),
  },
  {
    text: 'Bring the old leader back.',
    leader: ['changes'],
    when: (link) =>
      hasHoldup(link, ...BY_RULE) &&
      link.analysis.holdups.some(({ node, kind }) => node === link.leader && kind === 'silent') &&
      !hasLostItsData(link),
  },
  {
    text: 'As a last resort, {do:force-failover}.',
    leader: ['changes'],
    // A leader that still runs with its data is the better way back.
    when: (link) =>
      hasHoldup(link, ...BY_RULE) &&
      link.analysis.holdups.some(({ node, kind }) => node === link.leader && ['silent', 'empty-data'].includes(kind)) &&
      !wasStillPrimary(link) &&
      listTried(link.analysis, 'failover').every(({ t }) => t < link.outage.fromMs),
  },
  {
    text: 'A restart of the leader ends all its sessions, and `patronictl restart` does not switch over first. Let clients retry, or {do:pause-pgbouncer}.',
    scenario: 'pgbouncer-pause-switchover',
    when: (link) =>
      link.link === 'postgresql' &&
      isPlannedStop(link) &&
      findRestart(link.analysis.facts, link.leader, link.outage)?.isOrderly === true,
  },
  {
    text: 'Patroni shuts the old leader down before it promotes another. Let clients retry, or {do:pause-pgbouncer}.',
    scenario: 'pgbouncer-pause-switchover',
    when: (link) => isPlannedStop(link) && hasLogged(link, /Demoting self \(graceful\)/),
  },
  {
    text: 'Patroni keeps the key while it starts a stopped PostgreSQL again. To fail over at once, {do:fail-over-on-crash}.',
    rule: 'slow-crash-recovery',
    leader: ['changes'],
    when: (link) =>
      link.kind === 'not-running' &&
      hasLogged(link, HOLDUP_LINES.restarted) &&
      (link.patroni?.primaryStartTimeoutMs ?? 0) > 0 &&
      hadCandidate(link) &&
      // A changed setting would keep the next leader from starting too.
      !link.analysis.facts.steps.some(({ name }) => name === 'configure') &&
      link.analysis.scenario.expect.leader === 'changes',
  },
  {
    text: 'Patroni keeps the key until the shutdown is over. Before planned work, {do:disconnect-consumer}.',
    hazard: 'held-shutdown',
    when: ({ kind, leader, analysis }) =>
      kind === 'shutting-down' &&
      analysis.heldShutdowns.some(
        ({ node, consumers }) => node === leader && consumers.some((one) => !analysis.facts.patroniNodes.includes(one)),
      ),
  },
  {
    text: 'With `synchronous_mode_strict`, no commit returns without a standby. Bring one back, and run more standbys than can fail at once.',
    hazard: 'strict-mode',
    when: (link) => link.patroni?.synchronousModeStrict === true && hasLostAllStandbys(link),
  },
  {
    text: 'So that commits wait for no standby alone, {do:quorum-commit}.',
    scenario: 'sync-standby-freeze',
    when: (link) => !link.patroni?.quorumCommit && hasLostSyncStandby(link) && !hasLostAllStandbys(link),
  },
  {
    text: "Keep the applications' pools below `max_connections`. Patroni does not fail over for that.",
    scenario: 'connections-used-up',
    // Sessions also pile up behind commits that hang.
    when: (link) => link.kind !== 'commits-hang' && wasRefused(link, /too many clients|remaining connection slots/),
  },
  {
    text: 'Let pg_hba admit the application, with the same lines on every node.',
    rule: 'hba-application',
    when: (link) => wasRefused(link, /pg_hba\.conf/),
  },
  {
    text: "Patroni does not watch what the application's sessions are answered. Alert on this error.",
    leader: ['changes'],
    when: (link) =>
      ['refuses', 'connection-fails'].includes(link.kind) &&
      link.analysis.leadership.change === null &&
      wasRefused(link, /./),
  },
  {
    text: 'Let a supervisor restart the proxy, and run a second one behind a virtual IP or a list of hosts.',
    rule: 'single-proxy',
    when: ({ kind, analysis }) => kind === 'proxy-down' && !routeOf(analysis.facts.config).standbys?.length,
  },
  {
    text: 'The proxy asks Patroni, not PostgreSQL, so it drops a working leader whose REST API it cannot reach. Keep Patroni running, and that port open to the proxy.',
    scenario: 'patroni-kill',
    // HAProxy names the layer at which a check failed. Layer 4 is the connection.
    when: (link) => link.kind === 'marked-down' && /L4|Layer4/.test(link.said ?? '') && !isWithinChecks(link),
  },
];

/** Patroni tries the failsafe mode just before it logs this, and nowhere else (ha.py, _handle_dcs_error). */
const WITHOUT_DCS = /self because DCS is not accessible/;
/** A replica with one of these runs, and Patroni passes it over so that no write is lost. */
const BY_RULE = ['lag', 'timeline', 'not-synchronous', 'no-quorum'] as const;
/** About what it takes to stop or give up a leader in order, and to serve again. */
const HANDOVER_MS = 5000;
/** To outlast a longer fault would take a ttl above a minute. */
const SHORT_FAULT_MS = 18_000;

/** Whether the leader logged that around the start of the outage, or until it lost its key. */
function hasLogged({ leader, outage, analysis: { facts } }: LinkInRun, pattern: RegExp): boolean {
  const lostMs = facts.leaderKeys.find(({ op, t }) => op === 'delete' && t > outage.fromMs)?.t ?? Infinity;
  const fromMs = Math.max(facts.firstFaultMs ?? 0, outage.fromMs - HANDOVER_MS);
  const time = { fromMs, toMs: Math.min(lostMs, outage.toMs) };
  return facts.logs.some((log) => log.node === leader && isWithin(log, time) && pattern.test(log.line));
}

function wasRefused({ analysis, outage }: LinkInRun, pattern: RegExp): boolean {
  return pattern.test(findRefusal(analysis.facts, outage) ?? '');
}

/** The faults that were in force during the outage. */
function listFaults({ analysis, outage }: LinkInRun): Injection[] {
  return analysis.injections.filter(
    ({ beganMs, healed }) => beganMs < outage.toMs && (healed?.t ?? Infinity) > outage.fromMs,
  );
}

/** Whether the faults of the outage lasted longer than retry_timeout, and a bearable one would outlast them. */
function isShortFault(link: LinkInRun): boolean {
  const faults = listFaults(link);
  const ms =
    Math.max(...faults.map(({ healing }) => healing?.t ?? Infinity)) -
    Math.min(...faults.map(({ beganMs }) => beganMs));
  return ms > (link.patroni?.retryTimeoutMs ?? Infinity) && ms < SHORT_FAULT_MS;
}

/** Undefined for a limit that follows from the settings, since it would move with them. */
function findLimitMs({ analysis }: LinkInRun): number | undefined {
  const { writeOutage } = analysis.scenario.expect;
  if (writeOutage === 'none') return 0;
  return writeOutage === 'predicted' ? undefined : (upperBound(analysis) ?? undefined);
}

function reachesAllMembers(link: LinkInRun): boolean {
  const { patroniNodes, members } = link.analysis.facts;
  const isCutFromDcs = ({ step }: Injection): boolean => step !== null && 'from' in step && isAllOfDcs(step.from);
  const answers = (name: string): boolean =>
    members.findLast(({ node, t }) => node === name && t <= link.outage.fromMs)?.reachable === true;
  const faults = listFaults(link).filter(({ node }) => patroniNodes.includes(node));
  return faults.every(isCutFromDcs) && patroniNodes.every((node) => node === link.leader || answers(node));
}

function listHoldupsOfReplicas({ link, leader, analysis: { holdups } }: LinkInRun): Holdup['kind'][] {
  return link === 'leader-key' ? holdups.filter(({ node }) => node !== leader).map(({ kind }) => kind) : [];
}

function hasHoldup(link: LinkInRun, ...kinds: Holdup['kind'][]): boolean {
  return listHoldupsOfReplicas(link).some((kind) => kinds.includes(kind));
}

/** PostgreSQL outlives a Patroni that is silent. A forced failover would then make a second primary. */
function wasStillPrimary({ analysis: { facts }, leader, outage }: LinkInRun): boolean {
  const lostMs = facts.leaderKeys.find(({ op, t }) => op === 'delete' && t > outage.fromMs)?.t ?? outage.fromMs;
  const probe = facts.probesByNode.get(leader)?.find(({ startMs }) => startMs > lostMs);
  return probe === undefined || isPrimary(probe);
}

function hasLostItsData({ analysis, leader }: LinkInRun): boolean {
  return analysis.injections.some(({ node, step }) => node === leader && step && faultOf(step).erasesData);
}

/** In synchronous mode, it does not help to mend a replica while the synchronous standby is down. */
function barsCandidate(link: LinkInRun, kind: Holdup['kind']): boolean {
  const kinds = listHoldupsOfReplicas(link);
  return kinds.includes(kind) && !(link.patroni?.synchronousMode && kinds.includes('silent'));
}

/** Whether nothing held the stop up, and the scenario allows less than any stop costs. */
function isPlannedStop(link: LinkInRun): boolean {
  const { outage, heldShutdowns, scenario } = link.analysis;
  const allowsNone = (findLimitMs(link) ?? Infinity) < HANDOVER_MS || scenario.expect.failedWrites !== undefined;
  return allowsNone && link.kind !== 'commits-hang' && !outage.neverEnded && heldShutdowns.length === 0;
}

function hadCandidate({ outage, analysis }: LinkInRun): boolean {
  const middleMs = (outage.fromMs + outage.toMs) / 2;
  const probes = analysis.facts.patroniNodes
    .filter((node) => !findBar(analysis, node, middleMs))
    .map((node) => analysis.facts.probesByNode.get(node)?.findLast(({ t }) => t < outage.fromMs - HANG_MS));
  return probes.some((probe) => probe?.walReceiver === 'streaming');
}

/** Whether commits hung in synchronous mode while faults had hit every node but the leader. */
function hasLostAllStandbys(link: LinkInRun): boolean {
  const isHit = (name: string): boolean => listFaults(link).some(({ node }) => node === name);
  const { patroniNodes } = link.analysis.facts;
  const hangs = link.kind === 'commits-hang' && link.patroni?.synchronousMode === true;
  return hangs && patroniNodes.every((node) => isHit(node) !== (node === link.leader));
}

/** Whether commits hung while faults had hit a standby that the sync key named, and not the leader. */
function hasLostSyncStandby(link: LinkInRun): boolean {
  const { standbys = [] } = findSyncKey(link.analysis.facts, (link.outage.fromMs + link.outage.toMs) / 2) ?? {};
  const hit = listFaults(link).map(({ node }) => node);
  return link.kind === 'commits-hang' && !hit.includes(link.leader) && standbys.some((node) => hit.includes(node));
}

/** Whether the proxy followed a new leader no later than its timers say. */
function isWithinChecks({ ms, analysis: { predictions } }: LinkInRun): boolean {
  return ms <= (predictions?.phases.routing.maxMs ?? 0);
}
