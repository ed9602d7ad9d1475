import { ABANDONED } from '../../scenario/workload/classify.js';
import { isSameNode, type NodeAnswer, type StatementAttempt } from './attempt.js';
import { countError, type ErrorCount } from '../../verdict/measure/outage/find-outages.js';
import { Latencies } from './latencies.js';
import { WriterLedger } from '../../verdict/measure/writes/ledger.js';

/** A node that answered, with the number and the time span of its answers. */
export interface Responder {
  answer: NodeAnswer;
  count: number;
  firstMs: number;
  lastMs: number;
}

/** All counters of a session. Memory is bounded however long the session lasts. */
export class Tally {
  attempted = 0;
  ok = 0;
  rejected = 0;
  indeterminate = 0;
  localOnly = 0;
  /** Acknowledged on an older timeline after a newer one had acknowledged: two nodes took writes through this port. */
  stale = 0;
  /** Answers of a read-only node to a write. */
  readOnlyAnswers = 0;
  maxReplayLagMs: number | null = null;
  maxNewestRowMs: number | null = null;
  notReceiving = 0;
  readonly ledger = new WriterLedger();
  readonly seen: Responder[] = [];
  readonly errors = new Map<string, ErrorCount>();
  private readonly latencies = new Latencies();
  private newest = { timeline: 0, sinceMs: 0 };

  add(attempt: StatementAttempt): void {
    // Called off by us: that says nothing of the service.
    if (attempt.code === ABANDONED) return;
    this.attempted += 1;
    const { answer } = attempt;
    if (answer) this.see(answer, attempt.t);
    if (attempt.kind === 'write') this.ledger.add(attempt);
    this[attempt.outcome] += 1;
    if (attempt.outcome !== 'ok') {
      if (answer?.inRecovery) this.readOnlyAnswers += 1;
      countError(this.errors, attempt);
      return;
    }
    this.latencies.add(attempt.t - attempt.startMs);
    if (attempt.kind === 'write' && attempt.localOnly) this.localOnly += 1;
    if (answer?.timeline !== undefined) this.followTimeline(answer.timeline, attempt);
    const { freshness } = attempt;
    if (!freshness) return;
    this.maxReplayLagMs = largest(this.maxReplayLagMs, freshness.replayLagMs);
    this.maxNewestRowMs = largest(this.maxNewestRowMs, freshness.newestRowMs);
    if (freshness.receiving === false) this.notReceiving += 1;
  }

  /** Whether any row may be in the table. */
  get hasWritten(): boolean {
    return this.ledger.acknowledged.size + this.ledger.indeterminate.size > 0;
  }

  /** Latency of successful attempts, in ms; includes connecting where a new session was opened. */
  get latencyMs(): { p50: number; p99: number; max: number } | null {
    if (this.ok === 0) return null;
    const { latencies } = this;
    return { p50: latencies.percentile(0.5), p99: latencies.percentile(0.99), max: latencies.max };
  }

  private see(answer: NodeAnswer, t: number): void {
    const known = this.seen.find((seen) => isSameNode(seen.answer, answer) && seen.answer.timeline === answer.timeline);
    if (!known) this.seen.push({ answer, count: 1, firstMs: t, lastMs: t });
    else {
      known.count += 1;
      known.lastMs = t;
    }
  }

  private followTimeline(timeline: number, { startMs, t }: StatementAttempt): void {
    if (timeline > this.newest.timeline) this.newest = { timeline, sinceMs: t };
    // Proves nothing if it was already under way when the newer timeline first answered.
    else if (timeline < this.newest.timeline && startMs > this.newest.sinceMs) this.stale += 1;
  }
}

function largest(a: number | null, b: number | null): number | null {
  if (a === null || b === null) return a ?? b;
  return Math.max(a, b);
}
