import { HOLDUP_LINES, readHoldupLine } from '../../../history/holdup-lines.js';
import { fingerprintError, type LogError } from '../../../history/log-error.js';
import type { Analysis } from '../analysis.js';
import { LACKS_PRIMARY, listNewLines, RARE } from '../logs/new-lines.js';
import type { Facts } from '../events/facts.js';
import { hits } from '../events/injections.js';
import { isPrimary } from '../failover/leader.js';
import { findUnpromoted, missedPromotion } from '../failover/promotion.js';
import type { Interval } from '../../../core/interval.js';
import { isRewindPostponed } from './postponed-rewind.js';
import { STALLED_MS } from './streaming.js';
import { REPAIRED, twoAttemptsMs } from './stuck-node.js';
import { findUnknownTimeline } from './unknown-timeline.js';
import { findLastHeal } from '../events/heals.js';
import { countRepeats } from '../outage/recovery.js';

/** The error that a node logged while it failed to stream, or to become the primary. */
export interface NodeError extends Pick<LogError, 'node' | 'program' | 'message' | 'source'> {
  failedTo: 'stream' | 'lead';
  /** Patroni tried in vain to start its PostgreSQL, which has answered no query since. */
  cannotStart?: true;
  /** A rare line that PostgreSQL logged just before the error. It often has the reason, which the error lacks. */
  precededBy?: string;
  /** How often the node logged it since the first fault. */
  count: number;
  /** The copy of the log, relative to the run's directory. `line` is that of the last repeat. */
  file: string;
  line: number;
  event: number;
}

type Failure = Pick<NodeError, 'node' | 'failedTo'> & Interval;

/** The default of wal_retrieve_retry_interval. */
const RETRY_MS = 5000;
/** One process of PostgreSQL logs a reason and its error within this time. */
const SAME_BURST_MS = 50;
/** Patroni's check for a rewind can fail on every standby, and harms only one that has diverged. */
const OF_REWIND_CHECK = /^Exception when working with|^Can not fetch local timeline/;
/** The lines of a node that tries to lead and cannot. With any other, Patroni follows a rule of the election. */
const OF_ATTEMPT =
  /^(data-unusable|data-damaged|no-data-access|pre-promote|watchdog|start-failed|single-user|restarted|starting)$/;
/** Where PostgreSQL or a command fails, Patroni's own error only says so. */
const BY_RANK: readonly string[] = ['postgresql', 'command', 'patroni'];

/** For each node that did not become the primary, or does not stream at the end: the error that tells most. */
export function findNodeErrors(analysis: Analysis): NodeError[] {
  const { facts } = analysis;
  if (facts.logErrors.length === 0 || facts.firstFaultMs === null) return [];
  const failures = [...findFailuresToLead(analysis), ...findFailuresToStream(analysis)];
  const routine = collectRoutine(facts, failures);
  return failures.flatMap((failure) => chooseError(facts, failure, routine) ?? []);
}

function findFailuresToLead({ facts, outage: { worst, neverEnded }, heals }: Analysis): Failure[] {
  if (!worst) return [];
  // An error may stop with the heal, some time before writes return.
  const [fromMs, toMs] = [worst.fromMs, neverEnded ? worst.toMs : (findLastHeal(heals, worst)?.atMs ?? worst.toMs)];
  const isDuring = ({ t }: { t: number }): boolean => t >= fromMs && t <= toMs;
  const hasLed = (node: string): boolean => {
    const probes = facts.probesByNode.get(node)?.filter(isDuring) ?? [];
    return 4 * probes.filter(isPrimary).length > 3 * probes.length;
  };
  const hasTried = (node: string): boolean =>
    facts.logs.some(
      (log) => log.node === node && isDuring(log) && OF_ATTEMPT.test(readHoldupLine(log.line)?.kind ?? log.tag),
    );
  // A Patroni that ends at each start gets no further.
  const isAway = (node: string): boolean =>
    facts.members.findLast((one) => one.node === node && one.t <= toMs)?.reachable === false &&
    facts.logErrors.some((one) => one.node === node && isDuring(one) && one.t > (fromMs + toMs) / 2);
  const isLeaderless = !facts.patroniNodes.some(hasLed);
  const unpromoted = facts.leaderKeys.filter((key) => key.t >= fromMs && missedPromotion(facts, key));
  return facts.patroniNodes
    .filter(
      (node) => unpromoted.some(({ holder }) => holder === node) || (isLeaderless && (hasTried(node) || isAway(node))),
    )
    .map((node) => ({ node, failedTo: 'lead', fromMs, toMs }));
}

function findFailuresToStream({ facts, leadership, injections, rejoin }: Analysis): Failure[] {
  if (leadership.after === null || findUnpromoted(facts).length > 0) return [];
  if (facts.probesByNode.get(leadership.after)?.at(-1)?.outcome === 'rejected') return [];
  const promotedMs = facts.logs.findLast(({ node, tag }) => node === leadership.after && tag === 'accepting')?.t;
  return facts.patroniNodes.flatMap((node): Failure[] => {
    const isOut = (node === rejoin.node && rejoin.obstacle !== null) || !followsAtEnd(facts, node);
    if (node === leadership.after || !isOut) return [];
    // What the node logged before these moments had another reason.
    const moments = [
      facts.firstFaultMs,
      promotedMs ?? facts.leaderKeys.at(-1)?.t,
      facts.logs.findLast((log) => log.node === node && REPAIRED.includes(log.tag))?.t,
      injections.findLast((one) => hits(one, node))?.beganMs,
    ];
    return [{ node, failedTo: 'stream', fromMs: Math.max(...moments.map((ms) => ms ?? 0)), toMs: facts.load.toMs }];
  });
}

/** A walreceiver reports `streaming` for a moment in each failed attempt, so one sighting is not enough. */
function followsAtEnd({ waits, probesByNode, members, load }: Facts, node: string): boolean {
  const wait = waits.findLast(({ what }) => what === 'recovered');
  if (wait?.reached && wait.without !== node && waits.at(-1)?.reached) return true;
  const state = members.findLast((member) => member.node === node);
  if (state?.followsArchive) return true;
  if (state?.replicationState === 'streaming' && state.t < load.toMs - STALLED_MS) return true;
  const probes = probesByNode.get(node)?.slice(-3) ?? [];
  return probes.length > 0 && probes.every(({ walReceiver }) => walReceiver === 'streaming');
}

/** The errors that explain nothing: those before the fault, those of healthy standbys, and answers to our sessions. */
function collectRoutine(facts: Facts, failures: readonly Failure[]): Set<string> {
  if (failures.length === 0) return new Set();
  const before = facts.logErrors.filter(({ t }) => t >= facts.load.fromMs && t < (facts.firstFaultMs ?? 0));
  const healthy = facts.patroniNodes.filter(
    (node) => !failures.some((one) => one.node === node) && followsAtEnd(facts, node),
  );
  const harmless = healthy.flatMap((node) =>
    [...groupErrors(facts, node).values()]
      .filter((all) => (all.at(-1)?.t ?? 0) > facts.load.toMs - RETRY_MS && all.length > 2)
      .flat(),
  );
  const all = [before, harmless, facts.probes, facts.directWrites, facts.unacknowledged, facts.reads].flat();
  return new Set([...new Set(all.flatMap(({ message }) => message ?? []))].map(fingerprintError));
}

/** The errors of a node since the first fault, by fingerprint. */
function groupErrors({ logErrors, firstFaultMs }: Facts, node: string): ReadonlyMap<string, LogError[]> {
  const own = logErrors.filter((error) => error.node === node && !error.isWarning && error.t >= (firstFaultMs ?? 0));
  return Map.groupBy(own, ({ message }) => fingerprintError(message));
}

function chooseError(facts: Facts, failure: Failure, routine: ReadonlySet<string>): NodeError | undefined {
  const { node, failedTo } = failure;
  const hasDiverged =
    facts.logs.some((log) => log.node === node && log.tag === 'timeline-forked' && log.t >= failure.fromMs) &&
    findUnknownTimeline(facts, node) === undefined;
  const candidates = [...groupErrors(facts, node)].flatMap(([key, all]) => {
    const repeats = all.filter(({ t }) => t >= failure.fromMs);
    const last = repeats.at(-1);
    if (!last || (failedTo === 'lead' && LACKS_PRIMARY.test(last.message))) return [];
    if (routine.has(key) && !(hasDiverged && OF_REWIND_CHECK.test(last.message))) return [];
    return lasts(facts, repeats, failure) ? [{ last, count: countRepeats(all) }] : [];
  });
  const [best] = candidates.sort(
    (a, b) => rank(a.last, hasDiverged) - rank(b.last, hasDiverged) || b.last.message.length - a.last.message.length,
  );
  if (!best) return undefined;
  const { program, message, lineNumber: line, source, id } = best.last;
  const place = { file: `logs/${node}.log`, line, ...(source !== undefined && { source }) };
  const precededBy = findPreceding(facts, best.last);
  const circumstances = {
    ...(cannotStart(facts, failure) && { cannotStart: true as const }),
    ...(precededBy !== undefined && { precededBy }),
  };
  return { node, failedTo, program, message, count: best.count, ...place, ...circumstances, event: id };
}

function cannotStart({ logs, probesByNode }: Facts, { node, fromMs, toMs }: Failure): boolean {
  const answeredMs = probesByNode.get(node)?.findLast(({ t, outcome }) => t <= toMs && outcome === 'ok')?.t ?? 0;
  const sinceMs = Math.max(fromMs, answeredMs);
  return logs.some(
    (log) => log.node === node && log.t > sinceMs && log.t <= toMs && HOLDUP_LINES['start-failed'].test(log.line),
  );
}

function findPreceding(facts: Facts, { node, program, t }: LogError): string | undefined {
  if (program !== 'postgresql') return undefined;
  const lines = listNewLines(facts, { fromMs: t - SAME_BURST_MS, toMs: t });
  const last = lines.findLast((line) => line.node === node && line.program === program && line.level === 'info');
  return last && last.rarity > RARE ? last.message : undefined;
}

/** Whether the error came with each attempt until the end of the failure. */
function lasts(facts: Facts, repeats: readonly LogError[], { node, failedTo, toMs }: Failure): boolean {
  const [first, last] = [repeats[0], repeats.at(-1)];
  if (!first || !last || first.t > toMs) return false;
  const isGivenUp = last.tag === 'rewind-error' && !isRewindPostponed(facts.logs.filter((log) => log.node === node));
  // Neither is repeated: another node may win the next election.
  if (isGivenUp || (last.program === 'command' && failedTo === 'lead')) return true;
  const state = facts.members.findLast((member) => member.node === node);
  // A supervisor gives up on a Patroni that ends at each start.
  const hasEnded = state?.reachable === false && last.t > state.t && last.program === 'patroni';
  const pauseMs = (last.t - first.t) / Math.max(1, repeats.length - 1);
  const isRepeated = last.t - first.t >= STALLED_MS;
  return hasEnded || (isRepeated && toMs - last.t <= Math.min(twoAttemptsMs(facts), 2 * pauseMs + RETRY_MS));
}

/** Patroni repairs a diverged node, so any error that keeps it from doing so tells more than the divergence. */
function rank({ program, tag }: LogError, hasDiverged: boolean): number {
  if (tag === 'dcs-error') return BY_RANK.length + 1;
  return tag === 'timeline-forked' && hasDiverged ? BY_RANK.length : BY_RANK.indexOf(program);
}
