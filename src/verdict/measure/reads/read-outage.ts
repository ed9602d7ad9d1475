import type { Facts } from '../events/facts.js';
import { lateAround } from '../harness/harness.js';
import { findOutages } from '../outage/find-outages.js';
import { chooseThresholds, isOutage, lastDue, wasAbandoned, type Outage } from '../outage/outage.js';
import { durationOf, longest } from '../../../core/interval.js';

export interface ReadOutage {
  /** The longest since the first fault; null: none. */
  main: Outage | null;
  all: Outage[];
  neverEnded: boolean;
  /** The error of its length in ms: a paced interval, or the lateness of the workload at its ends. */
  uncertaintyMs: number;
  /** No read failed in it, and without the lateness of the workload it would be no outage. */
  mayBeOurs: boolean;
  /** Whether a read failed since the first fault, in an outage or not. */
  hasFailures: boolean;
  succeeded: number;
}

/** The longest time without a successful read on the read-only port since the first fault. */
export function readOutageOf(facts: Facts): ReadOutage {
  const sinceMs = facts.firstFaultMs ?? facts.load.fromMs;
  const failures = facts.reads.filter((read) => read.outcome !== 'ok');
  const lastStartMs = facts.reads.reduce((last, read) => Math.max(last, read.startMs), 0);
  const endMs = lastDue(lastStartMs, facts.skippedReads, facts.load.toMs);
  const later = findOutages(facts.reads, chooseThresholds(facts.readPacingMs), endMs);
  const all = [...findFirstOutage(facts, endMs), ...later].filter(({ toMs }) => toMs > sinceMs);
  const unended = all.find((outage) => outage.first === null) ?? null;
  const main = unended ?? longest(all);
  const lateMs = main ? Math.max(lateAround(facts, main.fromMs), lateAround(facts, main.toMs)) : 0;
  const failed = failures.some(({ t }) => main && t >= main.fromMs && t <= main.toMs);
  return {
    main,
    all,
    neverEnded: unended !== null,
    uncertaintyMs: Math.max(facts.readPacingMs, lateMs),
    mayBeOurs: main !== null && !failed && !isOutage(durationOf(main) - lateMs, false, facts.readPacingMs),
    hasFailures: failures.some((read) => read.t >= sinceMs && read.startMs <= facts.load.toMs && !wasAbandoned(read)),
    succeeded: facts.reads.length - failures.length,
  };
}

/** The time from the start of the load until the first successful read. Its `last` is the first attempt. */
function findFirstOutage({ reads, load, readPacingMs }: Facts, endMs: number): Outage[] {
  const attempt = reads.find((read) => !wasAbandoned(read));
  if (!attempt) return [];
  const first = reads.find(({ outcome }) => outcome === 'ok') ?? null;
  const outage = { fromMs: Math.max(load.fromMs, attempt.startMs), toMs: first?.t ?? endMs, last: attempt, first };
  return isOutage(durationOf(outage), attempt !== first, readPacingMs) ? [outage] : [];
}
