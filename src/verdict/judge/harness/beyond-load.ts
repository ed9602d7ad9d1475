import { readHoldupLine } from '../../../history/holdup-lines.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import { findBrokenLinks } from '../cause/broken-links.js';
import { explainWrongWinner } from '../cause/election.js';
import { listTried } from '../cause/remedy.js';
import { findBar } from '../cluster/sync-key.js';
import type { Holdup } from '../failover/holdups.js';
import type { Facts } from '../events/facts.js';
import { vainWaits } from '../events/waits.js';
import { heldTheKey, sawLeaderKey } from '../failover/leader.js';
import type { NodeError } from '../rejoin/node-errors.js';
import type { Interval } from '../run-result.js';
import type { FailoverFacts } from '../failover/failovers.js';
import type { Injection } from '../events/injections.js';
import { explainsSilence } from '../events/silences.js';
import { listForcedDemotions } from './forced-demotions.js';

/** What a program says when it has given up on another one, or has found it not ready or not yet gone. */
const OF_DELAY =
  /time[d ]*out|timeout|deadline|too many|try again|temporarily|Connection (refused|reset)|No route to host|Broken pipe|closed the connection|EOF|terminat|cancel|the database system is|is active for|already in use|lock file|still in use/i;

/** Whether a node's lasting error is one that a busy machine cannot cause, such as "File exists". */
export function isErrorBeyondLoad({ program, message, count, event }: NodeError, { facts }: Analysis): boolean {
  const { tag } = facts.logErrors.find(({ id }) => id === event) ?? {};
  // Patroni tries no second rewind. It repairs what has another tag, in its own time (stuck-node.ts).
  const isFinal = tag === 'rewind-error' || (count > 1 && (tag === undefined || tag === 'holdup'));
  // Patroni's own errors only say that something else has failed.
  return isFinal && program !== 'patroni' && !OF_DELAY.test(message);
}

/**
 * Whether the leader kept its key, and still renewed it when the wait for a failover ended. Load can cost a leader its
 * key, but cannot renew it. It can delay or spoil a handover, though.
 */
export function hasKeptLeading(analysis: Analysis): boolean {
  const { facts, leadership, injections } = analysis;
  const { before: leader } = leadership;
  const fromMs = facts.firstFaultMs ?? facts.load.fromMs;
  const toMs = vainWaits(facts, ['failover']).at(-1)?.t ?? findFirstHealMs(analysis) ?? facts.load.toMs;
  if (leader === null || !sawLeaderKey(analysis)) return false;
  if (!heldTheKey(facts.leaderKeys, leader, { fromMs, toMs: facts.load.toMs })) return false;
  const wasAsked = injections.some((one) => one.step && traitsOf(one.step).answer && !isFirmlyRefused(one, analysis));
  const logs = facts.logs.filter(({ node, t }) => node === leader && t > fromMs);
  const hasTried = logs.some(({ tag, line }) => tag === 'demoting' || readHoldupLine(line)?.kind === 'unreachable');
  if (wasAsked || hasTried) return false;
  const late = { fromMs: (fromMs + toMs) / 2, toMs };
  // While it restarts PostgreSQL, Patroni holds the key for up to primary_start_timeout.
  const mayRestart = (facts.config?.patroni.primaryStartTimeoutMs ?? 0) > toMs - fromMs;
  const isRestarting = mayRestart && logs.some(({ t, line }) => t > late.fromMs && t <= toMs && RENEWED.test(line));
  return isRestarting || ranPrimary(facts, leader, late);
}

const RENEWED = /updated leader lock during/;

/** Whether Patroni's last answer in that time was of a running primary. Later polls may have timed out under load. */
function ranPrimary({ members }: Facts, node: string, { fromMs, toMs }: Interval): boolean {
  const states = members.filter((member) => member.node === node && member.t <= toMs);
  const at = states.findLastIndex(({ reachable }) => reachable);
  const { state, role = '' } = states[at] ?? {};
  // Only changes are recorded, so an answer holds until the next event.
  return (states[at + 1]?.t ?? toMs) > fromMs && state === 'running' && ['primary', 'master'].includes(role);
}

/** Whether the fault would have cost the leader its key on any machine: it lasted for as long as that takes. */
export function isForced({ leadership: { causedBy }, milestones: { T3 }, predictions }: FailoverFacts): boolean {
  if (!causedBy || !predictions || predictions.mode === 'crash-in-place') return false;
  const { minMs, maxMs } = predictions.phases.detection;
  const lastedMs = (causedBy.healing?.t ?? Infinity) - causedBy.beganMs;
  const neededMs = Math.min(maxMs, (T3?.atMs ?? Infinity) - causedBy.beganMs);
  return predictions.mode === 'switchover' || lastedMs >= Math.max(minMs, neededMs);
}

/** When a leader lost its key, or demoted itself, although no fault forced it to. */
export function listUnforcedLossesMs(analysis: Analysis): number[] {
  const { facts, failovers } = analysis;
  const byCuts = listForcedDemotions(analysis).map(({ event }) => event);
  const forced = failovers.filter(isForced).map(({ leadership }) => leadership.before);
  const demotions = facts.logs.filter(
    ({ tag, t, id }) => tag === 'demoting' && t > facts.load.fromMs && t < facts.load.toMs && !byCuts.includes(id),
  );
  return [
    ...failovers.flatMap((one) => (isForced(one) ? [] : ((one.milestones.T3 ?? one.milestones.T4)?.atMs ?? []))),
    ...demotions.filter(({ node }) => !forced.includes(node)).map(({ t }) => t),
  ];
}

/**
 * Whether Patroni refused an operation for a reason other than delay. It also reports a refusal when a candidate timed
 * out, when a handover that it had begun went wrong, and while a node is still starting.
 */
export function isFirmlyRefused({ node, beganMs, effective }: Injection, { facts, injections }: Analysis): boolean {
  const isNear = ({ t }: { t: number }): boolean => Math.abs(t - beganMs) < (facts.config?.patroni.ttlMs ?? Infinity);
  const follows = (line: { node: string; t: number }): boolean =>
    line.node === node && line.t > beganMs && isNear(line);
  const hasTimedOut = facts.logErrors.some((error) => follows(error) && /Read timed out/.test(error.message));
  const hasBegun = facts.logs.some((log) => follows(log) && log.tag === 'demoting');
  const isStarting = injections.some(
    (one) => explainsSilence(one) && one.healed && one.healed.t < beganMs && isNear(one.healed),
  );
  return effective?.outcome === 'refused' && !hasTimedOut && !hasBegun && !isStarting;
}

/** These follow from settings alone. */
const BY_SETTING: readonly Holdup['kind'][] = ['nofailover', 'paused', 'watchdog'];

/** Whether a setting, a tag or the sync key kept the node from leading at that time. */
export function isBarred(analysis: Analysis, name: string, ms: number): boolean {
  const bar = findBar(analysis, name, ms);
  // A manual failover may promote a node that the sync key leaves out.
  const isByRule = bar === 'nofailover' || (bar === 'sync-key' && listTried(analysis, 'failover').length === 0);
  return isByRule || analysis.holdups.some(({ node, kind }) => node === name && BY_SETTING.includes(kind));
}

/** Whether the leader would have stayed on any machine, changed although it had to stay, or gone to the same winner. */
export function isLeaderBeyondLoad(analysis: Analysis, mustStay: boolean): boolean {
  if (mustStay) return analysis.failovers.some(isForced);
  return hasKeptLeading(analysis) || isElectionRuledOut(analysis) || explainWrongWinner(analysis) !== undefined;
}

/** Whether no machine could have held an election: the DCS had lost its quorum, or no other node may lead. */
function isElectionRuledOut(analysis: Analysis): boolean {
  const { facts, leadership } = analysis;
  const wait = vainWaits(facts, ['failover']).at(-1);
  if (!wait || leadership.change !== null) return false;
  const others = facts.patroniNodes.filter((node) => node !== leadership.before);
  const [first] = findBrokenLinks(analysis, { fromMs: wait.fromMs, toMs: wait.t });
  const late = [(wait.fromMs + wait.t) / 2, wait.t];
  return (
    others.every((node) => late.every((ms) => isBarred(analysis, node, ms))) ||
    (first?.kind === 'no-quorum' && 2 * first.ms > wait.t - wait.fromMs)
  );
}

function findFirstHealMs({ injections }: Analysis): number | undefined {
  return injections.flatMap(({ healing }) => healing?.t ?? []).sort((a, b) => a - b)[0];
}
