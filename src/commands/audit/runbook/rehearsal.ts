import type { RunResult } from '../../../verdict/judge/run-result.js';
import { busyDuring } from '../measure.js';
import type { Runbook } from '../result.js';

/** What a change must not break. Other checks may be red for the mistakes that it is about to fix. */
const CHECKS = [
  'lost-writes',
  'stale-writes',
  'unexpected-writes',
  'duplicated-writes',
  'leader',
  'convergence',
  'steps',
];

export type RehearsalOutcome = Pick<Runbook, 'status' | 'reason' | 'cost'> & {
  /** A busy machine may explain the failure, so the rehearsal is worth repeating. */
  isInDoubt?: boolean;
};

/** What the run of a runbook says of it. */
export function judgeRehearsal(result: RunResult): RehearsalOutcome {
  const { steps = [], timings, interrupted, harness } = result;
  const missed = steps.find((step) => step.missed !== null);
  if (missed) {
    const [reason, busy] = [`${missed.label} failed: ${missed.outcome}`, busyDuring(missed, result)];
    return { status: 'failed', reason: busy ? `${reason}. ${busy}` : reason, ...(busy && { isInDoubt: true }) };
  }
  if (interrupted || !('final-read' in harness.phasesMs)) {
    return { status: 'not-tried', reason: `the rehearsal has no result: ${result.cause ?? result.headline}` };
  }
  const checks = result.checks.filter(({ name }) => CHECKS.includes(name));
  const failed = checks.find(({ verdict }) => verdict === 'fail');
  if (failed) return { status: 'failed', reason: failed.reason ?? failed.measured };
  if (timings.writeOutages?.downAtEnd) return { status: 'failed', reason: 'writes were down at the end' };
  const open = checks.find(({ verdict }) => verdict === 'inconclusive');
  if (open) return { status: 'not-tried', reason: `the rehearsal has no result: ${open.reason ?? open.measured}` };
  const { longestMs = 0, totalMs = 0 } = timings.writeOutages ?? {};
  return { status: 'rehearsed', cost: { longestMs, totalMs } };
}
