import type { Outcome, Skipped, Write } from '../../../history/events.js';
import type { Interval } from '../../../core/interval.js';
import type { OutageThresholds } from './find-outages.js';

export interface Attempt {
  id: number;
  t: number;
  startMs: number;
  outcome: Outcome;
  code?: string;
}

/** A time between two successes in which the service was down. */
export interface Outage<A extends Attempt = Attempt> extends Interval {
  /** The last success before it. */
  last: A;
  /** The first success after it; null: none came, and `toMs` is when the last attempt began or was due. */
  first: A | null;
  /** The leader's log shows that it restarted, so this is no mere pause. */
  isRestart?: boolean;
}

/** A gap of this many paced intervals is an outage even where no attempt failed: the attempts hung. */
const SILENT_INTERVALS = 10;
/** A shorter gap in which no attempt failed is not an outage, however fast the pacing. */
const SILENCE_MS = 250;
/**
 * A gap with failures is an outage from this many paced intervals on. A shorter one is the normal pace and its jitter.
 */
const FAILING_INTERVALS = 3;

/** Without a failed write, a shorter pause is hardly an outage. */
export const SHORT_PAUSE_MS = 1000;

/** The harness's own code for an attempt that it gave up waiting for (workload/classify.ts). */
export const TIMEOUT = 'TIMEOUT';
/** The harness's own code for an attempt on a connection that it no longer needed (workload/classify.ts). */
const ABANDONED = 'ABANDONED';

/** Whether the harness itself called the attempt off, which says nothing about the service. */
export function wasAbandoned(attempt: { code?: string | undefined }): boolean {
  return attempt.code === ABANDONED;
}

/** The number of attempts, without those that the harness itself called off. */
export function countAttempts(attempts: readonly Attempt[]): number {
  return attempts.reduce((sum, attempt) => (wasAbandoned(attempt) ? sum : sum + 1), 0);
}

/** Whether the session had served before. It shows the state of its own node, not where the proxy routes now. */
export function isOnUsedSession({ nth }: Pick<Write, 'nth'>): boolean {
  return nth !== undefined && nth > 1;
}

/** The thresholds of a load that sends a request every `pacingMs`, and has many sessions to send it on. */
export function chooseThresholds(pacingMs: number): OutageThresholds {
  return { failingMs: FAILING_INTERVALS * pacingMs, silentMs: longestUnseenMs(pacingMs) };
}

/** Whether a gap between two successes of such a load is an outage. `failing`: an attempt failed in it. */
export function isOutage(lengthMs: number, failing: boolean, pacingMs: number): boolean {
  return lengthMs > chooseThresholds(pacingMs)[failing ? 'failingMs' : 'silentMs'];
}

/** The longest gap without a failed attempt that does not count as an outage. */
export function longestUnseenMs(pacingMs: number): number {
  return Math.max(SILENT_INTERVALS * pacingMs, SILENCE_MS);
}

/**
 * When the last attempt began, or was due and skipped because all sessions were stuck; at most the end of the load. In
 * ms.
 */
export function lastDue(lastStartMs: number, skipped: readonly Skipped[], loadEndMs: number): number {
  return Math.min(
    loadEndMs,
    skipped.reduce((last, skip) => Math.max(last, skip.t), lastStartMs),
  );
}
