import { READ_ONLY } from '../../../core/sqlstates.js';
import type { DurationRange } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { lateAround } from '../harness/harness.js';
import type { Leadership } from '../failover/leader.js';
import { findOutages } from './find-outages.js';
import { chooseThresholds, isOnUsedSession, lastDue, wasAbandoned, type Outage } from './outage.js';
import { sessionTimesOf, type SessionTimes } from './session-times.js';
import { lastBefore, lowerBound } from '../../../core/sorted.js';
import { longest, type Interval } from '../../../core/interval.js';
import { listRestarts } from '../events/restarts.js';
import { findMax } from '../../../core/extremes.js';

/** An outage of writes, and how long it was. */
export interface MeasuredOutage {
  /** Null: writes were not down. */
  main: Outage<Write> | null;
  /** Writes were still down when the load ended. */
  neverEnded: boolean;
  /** Bounds of its true length. */
  between: DurationRange;
}

/** `main` is the outage that never ended, else that of the failover, else the longest since the first fault. */
export interface WriteOutage extends MeasuredOutage {
  /** The outage of the failover. Not `main` where writes came back after it and stopped for good later. */
  ofFailover: MeasuredOutage;
  others: Outage<Write>[];
  /** All outages since the first fault, in order of time. */
  all: Outage<Write>[];
  /** The longest outage since the first fault, which may be another than `main`; null: none. */
  worst: Outage<Write> | null;
  /** How many of the load's own attempts failed since the first fault, and the event ids of the first few. */
  failures: { count: number; first: number[] };
}

/** An attempt that took longer than this hung until the service was back. */
const HUNG_MS = 50;
/** On a machine where sessions open slowly, an attempt hung only if it took longer than this many new sessions. */
const HUNG_SESSIONS = 4;
/** The longest that a commit on a busy disk may take once the server has begun to answer. */
const SLOW_MS = 400;
/**
 * The same in new sessions: SLOW_MS is from a machine on which one takes 11 ms. Where they take longer, a slow server
 * would otherwise pass for one that had been down until its answer, and the outage for longer than it was.
 */
const SLOW_SESSIONS = 36;
/** The slowest answer within this time before an outage bounds how slow the first missing answer may have been. */
const RECENT_MS = 1000;
/** A write sent more than this many paced intervals later is not the next one, which was abandoned or skipped. */
const LATE_PACES = 3;
/** As in workload/end-probe.ts. */
const SAME_NODE_EVERY_MS = 1000;
/** No attempt takes longer than this to be answered. */
const LATE_ANSWER_MS = 5000;

/** The write outage of the run: T1 → T8, between two acknowledgements to the load. */
export function writeOutageOf(facts: Facts, leadership: Leadership): WriteOutage {
  const sinceMs = facts.firstFaultMs ?? facts.load.fromMs;
  const all = writeOutagesOf(facts).filter((outage) => outage.toMs > sinceMs);
  const unended = all.find((outage) => outage.first === null) ?? null;
  const main = measureOutage(facts, unended ?? mainOutage(all, leadership));
  const { taken } = leadership;
  const isLater = unended !== null && taken !== null && unended.fromMs > taken.t;
  const since = listFailedWrites(facts);
  return {
    ...main,
    ofFailover: isLater ? measureOutage(facts, failoverOutage(all, leadership)) : main,
    others: all.filter((outage) => outage !== main.main),
    all,
    worst: unended ?? longest(all),
    failures: { count: since.length, first: since.slice(0, 5).map((write) => write.id) },
  };
}

/** The load's own attempts that failed since the first fault. Every count of failed writes in a result is of these. */
export function listFailedWrites(facts: Facts): Write[] {
  const sinceMs = facts.firstFaultMs ?? facts.load.fromMs;
  return facts.unacknowledged.filter(
    (write) => write.t >= sinceMs && write.startMs <= facts.load.toMs && !wasAbandoned(write) && !isProbe(write, facts),
  );
}

/** Whether an attempt only looked for the end of an outage. A session that has found it goes on with the load's writes. */
function isProbe(write: Write, { start }: Facts): boolean {
  if (write.host !== undefined) return true;
  return write.writer === start?.load.writers && (!isOnUsedSession(write) || write.code === READ_ONLY);
}

export function measureOutage(facts: Facts, outage: Outage<Write> | null): MeasuredOutage {
  const between = outage ? outageBounds(facts, outage) : { minMs: 0, maxMs: 0 };
  return { main: outage, neverEnded: outage?.first === null, between };
}

/** The acknowledged writes that a client of the route would have got. */
function listServedAcks({ acks }: Pick<Facts, 'acks'>): Write[] {
  return acks.filter(({ isUnserved }) => !isUnserved);
}

/** All write outages of the load, in order of time. */
export function writeOutagesOf(facts: Facts): Outage<Write>[] {
  const successes = listServedAcks(facts);
  // A write that was acknowledged with a warning is no success, although its outcome is `ok`.
  const failures = facts.unacknowledged.map((write): Write => ({ ...write, outcome: 'indeterminate' }));
  // Writes that hang, and those that are skipped meanwhile, are recorded only when that is over, which an abort prevents.
  const endMs = facts.aborted ? facts.load.toMs : lastDue(facts.lastWriteStartMs, facts.skippedWrites, facts.load.toMs);
  const outages = findOutages([...successes, ...failures], chooseThresholds(facts.writePacingMs), endMs);
  const byStart = new Map([...outages, ...listRestartOutages(facts, successes)].map((outage) => [outage.last, outage]));
  return [...byStart.values()]
    .map((outage) => ({ ...outage, fromMs: servedUntil(outage.last) }))
    .sort((a, b) => a.toMs - b.toMs);
}

/** PostgreSQL takes no write for at least this long before it logs that a start is complete. */
const STARTING_MS = 100;

/** The gaps in which the leader restarted. A slow load may have no failed write in them. */
function listRestartOutages(facts: Facts, acks: readonly Write[]): Outage<Write>[] {
  return listRestarts(facts).flatMap(({ node, toMs, isInPlace }) => {
    if (!isInPlace) return [];
    const index = lowerBound(acks, (ack) => ack.t > toMs - STARTING_MS);
    const [last, first] = [acks[index - 1], acks[index]];
    return last?.node === node && first?.node === node
      ? [{ fromMs: last.t, toMs: first.t, last, first, isRestart: true }]
      : [];
  });
}

/** For how long writes were down within an interval, in ms. */
export function downWithin(facts: Facts, { fromMs, toMs }: Interval): number {
  const overlaps = writeOutagesOf(facts).map((one) => Math.min(one.toMs, toMs) - Math.max(one.fromMs, fromMs));
  return overlaps.reduce((sum, ms) => sum + Math.max(0, ms), 0);
}

/** When the service of writes ended. A paced load knows only its last acknowledgement. */
export function servedUntil({ servedUntilMs, t }: Write): number {
  return servedUntilMs ?? t;
}

/**
 * Bounds of the true outage. The observed gap (last acknowledgement to first) overestimates it by the time until the
 * next write would have been answered, by the time without an attempt before the end was seen, and by the time to open
 * the session that saw it. It underestimates it only by how late the workload read the last acknowledgement.
 */
export function outageBounds(facts: Facts, outage: Outage<Write>): DurationRange {
  const observedMs = outage.toMs - outage.last.t;
  const atStartMs = Math.max(boundaryUncertainty(facts, outage.fromMs), untilNextAnswerMs(facts, outage));
  const atEndMs = outage.first ? Math.max(unobservedAroundMs(facts, outage.toMs), withoutAttemptMs(facts, outage)) : 0;
  const overestimateMs = atStartMs + atEndMs + backBeforeFirstAckMs(outage.first, sessionTimesOf(facts));
  return { minMs: Math.max(0, observedMs - overestimateMs), maxMs: observedMs + lateAround(facts, outage.fromMs) };
}

function hungMs({ newSessionMs }: SessionTimes): number {
  return Math.max(HUNG_MS, HUNG_SESSIONS * newSessionMs);
}

function slowMs({ newSessionMs }: SessionTimes): number {
  return Math.max(SLOW_MS, SLOW_SESSIONS * newSessionMs);
}

/**
 * Time in ms from the last acknowledgement until the next write would have been answered; 0 where none was sent soon
 * after.
 */
function untilNextAnswerMs(facts: Facts, { last, first }: Outage<Write>): number {
  let nextMs = Number.POSITIVE_INFINITY;
  const look = ({ startMs }: Write) => {
    if (startMs > last.startMs && startMs < nextMs) nextMs = startMs;
  };
  for (const failure of facts.unacknowledged) look(failure);
  // Writes that hung through the outage were acknowledged after it.
  if (first) for (const ack of answeredAfter(facts, first)) look(ack);
  const sinceMs = nextMs - last.t;
  if (sinceMs > LATE_PACES * facts.writePacingMs) return 0;
  return sinceMs + Math.min(hungMs(sessionTimesOf(facts)), slowestRecentAnswerMs(facts, last));
}

/** The first acknowledged write after an outage, and those of the seconds that follow it. */
function answeredAfter({ acks }: Facts, first: Write): Write[] {
  const from = lowerBound(acks, ({ t }) => t >= first.t);
  return acks.slice(
    from,
    lowerBound(acks, ({ t }) => t > first.t + LATE_ANSWER_MS),
  );
}

/** The slowest answer in the second before an outage, in ms: the missing answer may have been as slow. */
function slowestRecentAnswerMs({ acks }: Facts, last: Write): number {
  const after = (ms: number) => lowerBound(acks, ({ t }) => t > ms);
  const recent = acks.slice(after(last.t - RECENT_MS), after(last.t));
  // The first write of a session also opens the session, so its time is not that of a commit.
  const compared = recent.filter((ack) => ack === last || ack.nth !== 1);
  return findMax(compared.map(({ t, startMs }) => t - startMs));
}

/** Upper bound in ms on how long the service was already back before the first acknowledged write. */
function backBeforeFirstAckMs(first: Write | null, times: SessionTimes): number {
  if (!first) return 0;
  const { t, firstByteMs } = first;
  const startMs = askedMs(first);
  if (t - startMs <= hungMs(times)) return t - startMs;
  // The write was sent during the outage and answered as soon as the service was back.
  if (firstByteMs === undefined) return times.writeMs;
  if (hungAtServer(first, times)) return times.newSessionMs;
  return firstByteMs - startMs <= hungMs(times) ? t - startMs : t - firstByteMs + times.firstByteMs;
}

/** Whether a server had accepted the new session, and then held the write for longer than any commit takes. */
function hungAtServer({ t, firstByteMs }: Write, times: SessionTimes): boolean {
  return firstByteMs !== undefined && t - firstByteMs > slowMs(times);
}

/** When the server that answered was asked: through a list of hosts, others may have been tried before it. */
function askedMs({ askedMs: ofHost, startMs }: Write): number {
  return ofHost ?? startMs;
}

/**
 * Time in ms without an attempt before the one that saw the end: while connections get no answer, new ones are rare
 * (workload/paced.ts). Attempts that began in the outage and were acknowledged after its end count. A session that was
 * refused again does not: it shows the state of its own node only, and other sessions may be accepted already. Nor does
 * a host of a list that was asked by itself, unless it is the one that then took the write.
 */
function withoutAttemptMs(facts: Facts, { fromMs, first }: Outage<Write>): number {
  if (!first) return 0;
  const [seenMs, host] = [askedMs(first), first.host ?? first.node];
  let latestMs = fromMs;
  const look = (ms: number) => {
    if (ms < seenMs && ms > latestMs) latestMs = ms;
  };
  for (const failure of facts.unacknowledged) {
    if (failure.outcome === 'rejected' && isOnUsedSession(failure)) continue;
    if (failure.host !== undefined && failure.host !== host) continue;
    look(failure.startMs);
    if (wasTurnedAway(failure)) look(failure.t);
  }
  for (const ack of answeredAfter(facts, first)) look(askedMs(ack));
  look(Math.min(seenMs, probesHungUntilMs(facts, fromMs, seenMs)) - SAME_NODE_EVERY_MS);
  const pauseMs = Math.max(0, seenMs - latestMs);
  // A write that hung at the server shows that the outage went on, however long before it nothing was sent.
  return hungAtServer(first, sessionTimesOf(facts)) ? Math.min(pauseMs, facts.writePacingMs) : pauseMs;
}

/**
 * Until when two writes hung on sessions that were opened in the outage. The probe then sends no more, and only asks
 * whether the route still leads to that node, which leaves no event (workload/end-probe.ts).
 */
function probesHungUntilMs({ unacknowledged }: Facts, fromMs: number, seenMs: number): number {
  const hung = unacknowledged.filter(
    ({ stage, nth, startMs, t }) =>
      stage === 'execute' &&
      nth === 1 &&
      startMs > fromMs + HUNG_MS &&
      startMs < seenMs &&
      t - startMs > SAME_NODE_EVERY_MS,
  );
  return hung.map(({ t }) => t).sort((a, b) => b - a)[1] ?? Number.NEGATIVE_INFINITY;
}

/** Whether the proxy closed or refused the connection: until then it had no server for it. */
function wasTurnedAway({ stage, code = '' }: Write): boolean {
  return stage === 'connect' && ['CLOSED', 'ECONNRESET', 'ECONNREFUSED'].includes(code);
}

/** With a new leader: the outage of the failover. Else the longest of the candidates. */
export function mainOutage(
  all: readonly Outage<Write>[],
  leadership: Leadership,
  isCandidate = (outage: Interval) => outage.toMs > (leadership.causedBy?.beganMs ?? 0),
): Outage<Write> | null {
  return (leadership.change && failoverOutage(all, leadership)) ?? longest(all.filter(isCandidate));
}

/** The outage that ends on a newer timeline, else the one in which the leader key was taken; null: none. */
function failoverOutage(all: readonly Outage<Write>[], { taken, oldTimeline }: Leadership): Outage<Write> | null {
  if (!taken) return null;
  return (
    all.find(({ last, first }) => isNewer(first, oldTimeline) && !isNewer(last, oldTimeline)) ??
    all.find((outage) => outage.fromMs <= taken.t && taken.t <= outage.toMs) ??
    null
  );
}

function isNewer(write: Write | null, timeline: number | null): boolean {
  return timeline !== null && write?.timeline !== undefined && write.timeline > timeline;
}

/**
 * Uncertainty in ms of an end of an outage: a paced interval or the harness's own lateness, whichever is longer, plus
 * the time in which attempts were skipped.
 */
export function boundaryUncertainty(facts: Facts, atMs: number): number {
  return Math.max(facts.writePacingMs, lateAround(facts, atMs)) + skippedAround(facts, atMs);
}

/** The harness's own lateness around that instant plus the time in which attempts were skipped, in ms. */
function unobservedAroundMs(facts: Facts, atMs: number): number {
  return lateAround(facts, atMs) + skippedAround(facts, atMs);
}

/** For how long attempts were skipped within a second of that instant, in ms: nothing was observed there. */
function skippedAround({ skippedWrites }: Facts, atMs: number): number {
  const unseen = skippedWrites.filter(({ watched }) => watched !== true);
  return unseen.reduce(
    (sum, skip) => sum + Math.max(0, Math.min(skip.t, atMs + 1000) - Math.max(skip.fromMs, atMs - 1000)),
    0,
  );
}

/** The first acknowledged write on a newer timeline, and the one before it. */
export function firstOnNewTimeline(
  facts: Facts,
  { change, oldTimeline }: Leadership,
): { last: Write | undefined; first: Write } | null {
  if (!change || oldTimeline === null) return null;
  const served = listServedAcks(facts);
  const candidates = served === facts.acks ? facts.ackStreaks.map((streak) => streak.first) : served;
  const first = candidates.find((ack) => isNewer(ack, oldTimeline));
  if (!first) return null;
  return { first, last: lastBefore(served, (ack) => ack.t >= first.t) };
}

/** The first failed write that ended in an outage; none where the attempts hung until it was over. */
export function firstFailure({ unacknowledged }: Facts, { fromMs, toMs }: Interval): Write | undefined {
  const from = lowerBound(unacknowledged, (write) => write.t >= fromMs);
  const first = unacknowledged.slice(from).find((write) => !wasAbandoned(write));
  return first && first.t <= toMs ? first : undefined;
}
