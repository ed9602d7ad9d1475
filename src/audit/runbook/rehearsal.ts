import type { RunResult } from '../../verdict/explain/run-result.js';
import type { StepSummary } from '../../verdict/measure/events/step-summaries.js';
import type { Runbook } from '../result.js';
import { hasTag } from '../../verdict/checks/index.js';
import { findRouteEnd } from '../../verdict/explain/outage-end.js';
import { isStillDown } from '../../verdict/measure/outage/record.js';

export type RehearsalOutcome = Pick<Runbook, 'status' | 'reason' | 'cost'> & {
  /** A busy machine may explain the failure, so the rehearsal is worth repeating. */
  isInDoubt?: boolean;
};

/** What the run of a runbook says of it. */
export function judgeRehearsal(result: RunResult): RehearsalOutcome {
  const { steps = [], timings, interrupted, harness } = result;
  const missed = steps.find((step) => step.missed !== null);
  // Harm to the writes stands, however busy the machine was, so no repeat follows it.
  const proof = result.checks.find(({ name, verdict }) => verdict === 'fail' && hasTag(name, 'ledger'));
  if (proof && result.verdict === 'fail') return { status: 'failed', reason: proof.reason ?? proof.measured };
  if (missed) {
    const [reason, busy] = [`${missed.label} failed: ${missed.outcome}`, busyDuring(missed, result)];
    return { status: 'failed', reason: busy ? `${reason}. ${busy}` : reason, ...(busy && { isInDoubt: true }) };
  }
  if (interrupted || !('final-read' in harness.phasesMs)) {
    return { status: 'not-tried', reason: `the rehearsal has no result: ${result.cause ?? result.headline}` };
  }
  // Other checks may be red for the mistakes that the runbook is about to fix.
  const checks = result.checks.filter(({ name }) => hasTag(name, 'ledger', 'rehearsal'));
  const failed = checks.find(({ verdict }) => verdict === 'fail');
  if (failed) return { status: 'failed', reason: failed.reason ?? failed.measured };
  if (isStillDown(findRouteEnd(result))) return { status: 'failed', reason: 'writes were down at the end' };
  const open = checks.find(({ verdict }) => verdict === 'inconclusive');
  if (open) return { status: 'not-tried', reason: `the rehearsal has no result: ${open.reason ?? open.measured}` };
  const { longestMs = 0, totalMs = 0 } = timings.writeOutages ?? {};
  return { status: 'rehearsed', cost: { longestMs, totalMs } };
}

/** A deadline that has passed proves little if the machine was saturated for half of the time. */
function busyDuring(
  { beganAtMs, endedAtMs }: Pick<StepSummary, 'beganAtMs' | 'endedAtMs'>,
  { harness }: RunResult,
): string | undefined {
  const endMs = endedAtMs ?? beganAtMs;
  const busyMs = (harness.machine?.doubtfulSpells ?? harness.machine?.spells ?? [])
    .map(({ fromMs, toMs }) => Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, beganAtMs)))
    .reduce((sum, ms) => sum + ms, 0);
  const why = harness.machine?.spells.length === 0 ? "The engine's load was unknown" : 'The machine could not keep up';
  return busyMs > (endMs - beganAtMs) / 2 ? `${why} during the wait.` : undefined;
}
