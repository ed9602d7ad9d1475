import type { Outcome } from '../../../history/events.js';
import { lowerBound } from '../../../core/sorted.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { TIMEOUT, wasAbandoned } from './outage.js';

/** A request of the load, a driver, a service or `hatest`. `t` is when it ended. */
export interface TimedRequest {
  t: number;
  startMs: number;
  outcome: Outcome | 'unanswered';
  code?: string | undefined;
  message?: string | undefined;
}

/** How long a time without a success has to be to count as an outage. */
export interface OutageThresholds {
  /** If a request failed in it. */
  failingMs: number;
  /** If no request failed in it, because they all hung. */
  silentMs: number;
}

export interface ErrorCount {
  code: string;
  /** The message of the first such error. */
  message: string;
  outcome: 'rejected' | 'indeterminate';
  count: number;
}

/** The time between two successes. */
export interface Gap<R> extends Interval {
  /** The last success before it; null at the start. */
  last: R | null;
  /** The first success after it; null if none came. */
  first: R | null;
  /** Absent if no request failed in it. */
  failures?: {
    errors: Map<string, ErrorCount>;
    /** The first and the last moment at which requests are known to have failed. */
    firstMs: number;
    lastMs: number;
  };
}

/**
 * The one rule for outages. Successes divide the time into gaps. A gap is an outage if it is long, or if a request
 * failed or was never answered in it, even if later requests overtook that one.
 */
export class OutageFinder<R extends TimedRequest> {
  /** Failures in gaps that were too short to be outages. */
  strayFailures = 0;
  /** The gap since the last success. */
  open: Gap<R>;
  /** The earlier gaps that are outages, or can become one through a request that is still under way. */
  private closed: Gap<R>[] = [];
  private prunedMs: number;

  /** With `longestRequestMs`, memory grows only with the number of outages. */
  constructor(
    private readonly thresholds: OutageThresholds,
    startMs: number,
    private readonly longestRequestMs = Infinity,
  ) {
    this.open = { fromMs: startMs, toMs: startMs, last: null, first: null };
    this.prunedMs = startMs;
  }

  /** Takes the requests in order of their end. */
  add(request: R): void {
    this.open.toMs = request.t;
    if (request.outcome === 'ok') this.addSuccess(request);
    else if (!wasAbandoned(request)) this.addFailure(request);
  }

  /** Returns all outages in order of time. No success was expected after `endMs`. */
  end(endMs: number): Gap<R>[] {
    const last = { ...this.open, toMs: endMs };
    if (this.isOutage(last)) this.closed.push(last);
    else this.strayFailures += countFailures(last);
    return this.closed.filter((gap) => this.isOutage(gap));
  }

  private addSuccess(success: R): void {
    const gap = this.open;
    gap.first = success;
    if (durationOf(gap) > this.thresholds.failingMs) this.closed.push(gap);
    else this.strayFailures += countFailures(gap);
    this.open = { fromMs: success.t, toMs: success.t, last: success, first: null };
    if (success.t - this.prunedMs < this.longestRequestMs) return;
    this.closed = this.closed.filter((one) => one.toMs >= this.prunedMs || this.isOutage(one));
    this.prunedMs = success.t;
  }

  private addFailure(failure: R): void {
    const { startMs, t } = failure;
    const since = lowerBound(this.closed, ({ toMs }) => toMs >= startMs);
    const during = [...this.closed.slice(since), this.open];
    const atMs = findFailureMs(failure);
    // A request that was under way in a long outage failed because of that one, even if it ended much later.
    const gap =
      during.find((one) => one.fromMs < t && durationOf(one) > this.thresholds.silentMs) ??
      during.find((one) => one.fromMs <= atMs && atMs <= one.toMs);
    if (!gap) {
      this.strayFailures += 1;
      return;
    }
    gap.failures ??= { errors: new Map(), firstMs: Infinity, lastMs: -Infinity };
    countError(gap.failures.errors, failure);
    gap.failures.firstMs = Math.min(gap.failures.firstMs, Math.max(atMs, gap.fromMs));
    gap.failures.lastMs = Math.max(gap.failures.lastMs, startMs, gap.fromMs);
  }

  private isOutage(gap: Gap<R>): boolean {
    return durationOf(gap) > (gap.failures ? this.thresholds.failingMs : this.thresholds.silentMs);
  }
}

/** An outage that follows a success. */
export type FoundOutage<R> = Gap<R> & { last: R };

/** The outages after the first success, among requests in any order. */
export function findOutages<R extends TimedRequest>(
  requests: readonly R[],
  thresholds: OutageThresholds,
  endMs: number,
): FoundOutage<R>[] {
  const finder = new OutageFinder<R>(thresholds, requests[0]?.t ?? endMs);
  for (const request of requests.toSorted((a, b) => a.t - b.t)) finder.add(request);
  return finder.end(endMs).filter((gap): gap is FoundOutage<R> => gap.last !== null);
}

/** Groups the outages that are one for the user, since requests succeeded only for a moment between them. */
export function groupOutages<O>(outages: readonly O[], continues: (group: readonly O[], next: O) => boolean): O[][] {
  const groups: O[][] = [];
  for (const outage of outages) {
    const group = groups.at(-1);
    if (group && continues(group, outage)) group.push(outage);
    else groups.push([outage]);
  }
  return groups;
}

/** Counts failures by code and outcome, and keeps the first message of each. */
export function countError(errors: Map<string, ErrorCount>, request: TimedRequest): void {
  const { code = 'UNKNOWN', message = '' } = request;
  if (request.outcome === 'ok') return;
  const outcome = request.outcome === 'rejected' ? 'rejected' : 'indeterminate';
  const known = errors.get(`${code} ${outcome}`);
  if (known) known.count += 1;
  else errors.set(`${code} ${outcome}`, { code, message, outcome, count: 1 });
}

export function countFailures({ failures }: Gap<unknown>): number {
  return [...(failures?.errors.values() ?? [])].reduce((sum, { count }) => sum + count, 0);
}

/** A request without an answer failed when it began. Its end says only how long the caller waited. */
function findFailureMs({ outcome, code, startMs, t }: TimedRequest): number {
  return outcome === 'unanswered' || code === TIMEOUT ? startMs : t;
}
