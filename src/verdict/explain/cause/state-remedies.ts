import { setDynamic } from '../../../cluster/source/edit.js';
import { HOLDUP_LINES, readHoldupLine, type HoldupLine } from '../../../history/holdup-lines.js';
import { routeOf } from '../../../history/route.js';
import { isAllOfDcs } from '../../../scenario/faults/kinds/partition.js';
import { faultOf } from '../../../scenario/faults/registry.js';
import { upperBound } from '../../checks/kinds/failover-time.js';
import type { Analysis } from '../../measure/analysis.js';
import { configurationOfRun } from '../../measure/cluster/configuration.js';
import { findBar, findSyncKey, isLeftOutOfSyncKey } from '../../measure/cluster/sync-key.js';
import { listRestarts } from '../../measure/events/restarts.js';
import { overlapMs } from '../../../core/interval.js';
import { findAnswer, HANG_MS, isWithin } from './answers.js';
import { listTried, type Remedy } from './remedy.js';
import { findLastCycle, isSilent, type State } from './state.js';

interface StateRemedy extends Remedy<State> {
  /** What it lets the leader do, beside shortening the outage. */
  leader?: readonly ('stays' | 'changes')[];
}

/** The remedies for what was seen in an outage of writes. None is about a timer that ran. */
export const STATE_REMEDIES: readonly StateRemedy[] = [
  {
    text: 'Patroni promotes no node without its DCS. Bring members of the DCS back first, and place at least three so that no single failure takes a majority.',
    isInPlace: hasSpreadDcs,
    instead: 'Patroni promotes no node without its DCS. Bring members of the DCS back first.',
    rule: 'dcs-on-one-host',
    leader: ['stays', 'changes'],
    when: (state) =>
      state.dcsDown.length > 0 && state.answer?.kind !== 'writes' && state.answer?.kind !== 'commits-hang',
  },
  {
    text: 'So that a leader that reaches all members goes on without the DCS, {do:failsafe-mode}.',
    rule: 'no-failsafe',
    edits: [setDynamic('failsafe_mode', true)],
    leader: ['stays'],
    when: (state) =>
      hasLogged(state, WITHOUT_DCS) && state.facts.config?.patroni.failsafeMode === false && reachesAllMembers(state),
  },
  {
    text: 'A leader goes on without its DCS for about `retry_timeout`. To outlast this fault, make that longer than the fault, and keep `ttl` at least `loop_wait` + 3 × `retry_timeout`. Every failover then takes longer.',
    reliesOn: 'retry_timeout',
    leader: ['stays'],
    when: (state) => hasLogged(state, WITHOUT_DCS) && isShortFault(state) && !state.analysis.outage.neverEnded,
  },
  {
    text: 'In maintenance mode Patroni neither restarts, promotes nor demotes a node. {Do:end-pause}.',
    rule: 'pause',
    leader: ['stays', 'changes'],
    when: (state) => state.answer?.kind !== 'writes' && listReasons(state).includes('paused'),
  },
  {
    text: 'Keep a second node running that may become the leader: without the tag `nofailover`, and with a `failover_priority` above 0.',
    isInPlace: (analysis) =>
      analysis.facts.patroniNodes.filter((node) => findBar(analysis, node, 0) !== 'nofailover').length > 1,
    instead:
      'This failure left only nodes with the tag `nofailover`. Keep a node that may become the leader where it does not reach, such as in another site.',
    rule: 'no-successor',
    leader: ['changes'],
    when: (state) => barsCandidate(state, 'nofailover') && !isPassedOver(state),
  },
  { text: '{Do:untag-nofailover}.', leader: ['changes'], when: hasTaggedStandbys },
  {
    text: 'With `mode: required` under watchdog, a node leads only if Patroni can open the device. Provide it, or use the mode `automatic`.',
    rule: 'broken-watchdog',
    leader: ['changes'],
    when: (state) => barsCandidate(state, 'watchdog'),
  },
  {
    text: 'Bring the old leader back.',
    leader: ['changes'],
    when: (state) => isPassedOver(state) && isSilent(state, state.leader) && !hasLostItsData(state),
  },
  {
    text: 'As a last resort, {do:force-failover}.',
    leader: ['changes'],
    // A leader that still runs with its data is the better way back. PostgreSQL outlives a Patroni that is silent.
    when: (state) =>
      isPassedOver(state) &&
      (isSilent(state, state.leader) || hasLostItsData(state)) &&
      !wasStillPrimary(state) &&
      listTried(state.analysis, 'failover').every(({ t }) => t < state.outage.fromMs),
  },
  {
    text: 'A restart of the leader ends all its sessions, and `patronictl restart` does not switch over first. Let clients retry, or {do:pause-pgbouncer}.',
    scenario: 'pgbouncer-pause-switchover',
    when: (state) =>
      isPlannedStop(state) &&
      !hasLogged(state, HOLDUP_LINES.restarted) &&
      listRestarts(state.facts).some(
        (one) => one.node === state.leader && one.isInPlace && one.isOrderly && overlapMs(one, state.outage) > 0,
      ),
  },
  {
    text: 'Patroni shuts the old leader down before it promotes another. Let clients retry, or {do:pause-pgbouncer}.',
    scenario: 'pgbouncer-pause-switchover',
    when: (state) => isPlannedStop(state) && hasLogged(state, /Demoting self \(graceful\)/),
  },
  {
    text: 'Patroni keeps the key while it starts a stopped PostgreSQL again. To fail over at once, {do:fail-over-on-crash}.',
    rule: 'slow-crash-recovery',
    edits: [setDynamic('primary_start_timeout', 0)],
    leader: ['changes'],
    when: (state) =>
      /changes|fails-over/.test(state.analysis.scenario.expect.leader) &&
      state.answer?.kind === 'not-running' &&
      hasLogged(state, HOLDUP_LINES.restarted) &&
      (state.facts.config?.patroni.primaryStartTimeoutMs ?? 0) > 0 &&
      hadCandidate(state) &&
      // A changed setting would keep the next leader from starting too.
      !state.facts.steps.some(({ name }) => name === 'configure'),
  },
  {
    text: 'Patroni keeps the key until the shutdown is over. Before planned work, {do:disconnect-consumer}.',
    hazard: 'held-shutdown',
    when: ({ answer, leader, analysis }) =>
      answer?.kind === 'shutting-down' &&
      analysis.heldShutdowns.some(
        ({ node, consumers }) => node === leader && consumers.some((one) => !analysis.facts.patroniNodes.includes(one)),
      ),
  },
  {
    text: 'With `synchronous_mode_strict`, no commit returns without a standby. Bring one back, and run more standbys than can fail at once.',
    hazard: 'strict-mode',
    when: (state) => state.facts.config?.patroni.synchronousModeStrict === true && hasLostAllStandbys(state),
  },
  {
    text: 'So that commits wait for no standby alone, {do:quorum-commit}.',
    edits: [setDynamic('synchronous_mode', 'quorum')],
    scenario: 'sync-standby-freeze',
    when: (state) =>
      !state.facts.config?.patroni.quorumCommit && hasLostSyncStandby(state) && !hasLostAllStandbys(state),
  },
  {
    text: "Keep the applications' pools below `max_connections`. Patroni does not fail over for that.",
    reliesOn: 'postgresql.parameters.max_connections',
    scenario: 'connections-used-up',
    // Sessions also pile up behind commits that hang.
    when: (state) =>
      state.answer?.kind !== 'commits-hang' && wasRefused(state, /too many clients|remaining connection/),
  },
  {
    text: 'Let pg_hba admit the application, with the same lines on every node.',
    rule: 'hba-application',
    when: (state) => wasRefused(state, /pg_hba\.conf/),
  },
  {
    text: 'After a login has failed, PgBouncer refuses its clients for `server_login_retry`. Set that to 1 s.',
    isInPlace: ({ facts }) => (facts.config?.pgbouncer?.serverLoginRetryMs ?? Infinity) <= 1000,
    when: (state) => wasRefused(state, /server_login_retry/) && isServed(state) && isUntimedPause(state),
  },
  {
    text: 'Let a supervisor restart the proxy, and run a second one behind a virtual IP or a list of hosts.',
    isInPlace: ({ scenario }) => Object.values(scenario.stack.layout?.proxies ?? {}).some((one) => one.isRestarted),
    instead: 'Run a second proxy behind a virtual IP or a list of hosts.',
    rule: 'single-proxy',
    when: ({ answer, routersDown, facts }) =>
      answer?.kind === 'writes' && routersDown.length > 0 && !routeOf(facts.config).standbys?.length,
  },
  {
    text: 'The proxy asks Patroni, not PostgreSQL, so it drops a working leader whose REST API it cannot reach. Keep Patroni running, and that port open to the proxy.',
    scenario: 'patroni-kill',
    // HAProxy names the layer at which a check failed. Layer 4 is the connection.
    when: ({ answer, servers, holder, analysis: { leadership } }) =>
      answer?.kind === 'writes' &&
      holder === leadership.before &&
      servers.some(({ server, up, detail }) => server === holder && !up && /L4|Layer4/.test(detail)),
  },
];

/** Patroni tries the failsafe mode just before it logs this, and nowhere else (ha.py, _handle_dcs_error). */
const WITHOUT_DCS = /self because DCS is not accessible/;
/** About what it takes to stop or give up a leader in order, and to serve again. */
const HANDOVER_MS = 5000;
/** To outlast a longer fault would take a ttl above a minute. */
const SHORT_FAULT_MS = 18_000;

/** Whether the DCS has three members, and no rule has found a majority of them on one host. */
function hasSpreadDcs(analysis: Analysis): boolean {
  const { dcsMembers = 0 } = configurationOfRun(analysis) ?? {};
  return dcsMembers > 2 && !analysis.scenario.filesSay?.warnings.some(({ rule }) => rule === 'dcs-on-one-host');
}

/** Whether the first leader logged that around the start of the outage, or until it lost its key. */
function hasLogged({ outage, facts }: State, pattern: RegExp): boolean {
  const leader = facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t <= outage.fromMs)?.holder;
  const lostMs = facts.leaderKeys.find(({ op, t }) => op === 'delete' && t > outage.fromMs)?.t ?? Infinity;
  const fromMs = Math.max(facts.firstFaultMs ?? 0, outage.fromMs - HANDOVER_MS);
  const time = { fromMs, toMs: Math.min(lostMs, outage.toMs) };
  return facts.logs.some((log) => log.node === leader && isWithin(log, time) && pattern.test(log.line));
}

function wasRefused({ mostFailed }: State, pattern: RegExp): boolean {
  return mostFailed.length > 1 && pattern.test(mostFailed[0]?.message ?? '');
}

/** Whether the leader took writes, and no router was down or had it marked down. */
function isServed({ answer, servers, holder, routersDown }: State): boolean {
  return (
    answer?.kind === 'writes' && routersDown.length === 0 && servers.every((one) => one.up || one.server !== holder)
  );
}

/** Whether the outage ended by itself, and its record does not count the pooler's pause among its timers. */
function isUntimedPause({ analysis, outage }: State): boolean {
  const record = analysis.routeOutages[0].records.find((one) => overlapMs(one, outage) > 0);
  return !record?.end && !record?.timers.some(({ name }) => name === 'pooler-retry');
}

/** Whether the faults lasted longer than retry_timeout, and a bearable one would outlast them. */
function isShortFault({ analysis, facts, outage }: State): boolean {
  const faults = analysis.injections.filter(
    ({ beganMs, healed }) => beganMs < outage.toMs && (healed?.t ?? Infinity) > outage.fromMs,
  );
  const ms =
    Math.max(...faults.map(({ healing }) => healing?.t ?? Infinity)) -
    Math.min(...faults.map(({ beganMs }) => beganMs));
  return ms > (facts.config?.patroni.retryTimeoutMs ?? Infinity) && ms < SHORT_FAULT_MS;
}

function reachesAllMembers(state: State): boolean {
  const { analysis, facts, outage, leader } = state;
  const areCutOnlyFromDcs = analysis.injections
    .filter(({ node, beganMs }) => facts.patroniNodes.includes(node) && beganMs < outage.toMs)
    .every(
      ({ step, healed }) =>
        (healed?.t ?? Infinity) < outage.fromMs || (step && 'from' in step && isAllOfDcs(step.from)),
    );
  const atStart = { ...state, atMs: outage.fromMs };
  return areCutOnlyFromDcs && facts.patroniNodes.every((node) => node === leader || !isSilent(atStart, node));
}

/** Why the nodes did not lead, by their own words in their last cycle. */
function listReasons(state: State, nodes = state.facts.patroniNodes): HoldupLine['kind'][] {
  const cycle = findLastCycle(state);
  return state.facts.logs
    .filter((log) => nodes.includes(log.node) && isWithin(log, cycle))
    .flatMap(({ line }) => readHoldupLine(line)?.kind ?? []);
}

/** Whether a node says by which rule of the election it does not lead. */
export function isByRule(state: State): boolean {
  return listReasons(state).some((kind) => ['nofailover', 'watchdog', 'lag', 'timeline', 'paused'].includes(kind));
}

function listReplicas({ facts, leader }: State): string[] {
  return facts.patroniNodes.filter((node) => node !== leader);
}

/** Whether a replica runs, and Patroni passes it over so that no write is lost. */
function isPassedOver(state: State): boolean {
  const isLeftOut = (node: string): boolean =>
    listReasons(state, [node]).some((kind) =>
      kind === 'not-healthiest'
        ? isLeftOutOfSyncKey(state.facts, node, state.atMs)
        : ['lag', 'timeline', 'no-quorum'].includes(kind),
    );
  return state.holder === null && listReplicas(state).some(isLeftOut);
}

/** In synchronous mode, it does not help to mend a replica while the synchronous standby is down. */
function barsCandidate(state: State, kind: HoldupLine['kind']): boolean {
  const replicas = listReplicas(state);
  const lacksOne = state.facts.config?.patroni.synchronousMode && replicas.some((node) => isSilent(state, node));
  return state.holder === null && listReasons(state, replicas).includes(kind) && !lacksOne;
}

function hasTaggedStandbys({ analysis, holder, atMs }: State): boolean {
  const { standbys = [], quorum } = findSyncKey(analysis.facts, atMs) ?? {};
  const areTagged = standbys.every((node) => findBar(analysis, node, atMs) === 'nofailover');
  return holder === null && quorum === 0 && standbys.length > 0 && areTagged;
}

/** A forced failover would make a second primary, unless the old one was seen to be none since it lost the key. */
function wasStillPrimary({ facts, leader, outage, atMs }: State): boolean {
  const lostMs = facts.leaderKeys.find(({ op, t }) => op === 'delete' && t > outage.fromMs)?.t ?? outage.fromMs;
  const probe = facts.probesByNode.get(leader)?.find(({ startMs }) => startMs > lostMs);
  const { kind = 'writes' } = findAnswer(facts, leader, atMs, outage) ?? {};
  return !probe || (probe.outcome === 'ok' && !probe.inRecovery) || kind === 'writes' || kind === 'commits-hang';
}

function hasLostItsData({ analysis, leader }: State): boolean {
  return analysis.injections.some(({ node, step }) => node === leader && step && faultOf(step).erasesData);
}

/** Whether nothing held the stop up, and the scenario allows less than any stop costs. */
function isPlannedStop({ analysis, answer }: State): boolean {
  const { outage, heldShutdowns, scenario } = analysis;
  const { writeOutage, failedWrites } = scenario.expect;
  const limitMs = writeOutage === 'predicted' ? null : upperBound(analysis);
  const allowsNone = writeOutage === 'none' || (limitMs ?? Infinity) < HANDOVER_MS || failedWrites !== undefined;
  return allowsNone && answer?.kind !== 'commits-hang' && !outage.neverEnded && heldShutdowns.length === 0;
}

function hadCandidate({ outage, analysis, facts, atMs }: State): boolean {
  return facts.patroniNodes
    .filter((node) => !findBar(analysis, node, atMs))
    .map((node) => facts.probesByNode.get(node)?.findLast(({ t }) => t < outage.fromMs - HANG_MS))
    .some((probe) => probe?.walReceiver === 'streaming');
}

/** Whether commits hung in synchronous mode while faults had hit every node but the leader. */
function hasLostAllStandbys({ answer, facts, faults, leader }: State): boolean {
  const hangs = answer?.kind === 'commits-hang' && facts.config?.patroni.synchronousMode === true;
  return hangs && facts.patroniNodes.every((name) => faults.some(({ node }) => node === name) !== (name === leader));
}

/** Whether commits hung while faults had hit a standby that the sync key named, and not the leader. */
function hasLostSyncStandby({ answer, facts, faults, leader, atMs }: State): boolean {
  const { standbys = [] } = findSyncKey(facts, atMs) ?? {};
  const hit = faults.map(({ node }) => node);
  return answer?.kind === 'commits-hang' && !hit.includes(leader) && standbys.some((node) => hit.includes(node));
}
