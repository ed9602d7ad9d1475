import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { isForced } from '../../measure/failover/forced.js';

/** Whether the timeline went up by one, or stayed, as the scenario expects. */
export const timeline = defineCheck({
  name: 'timeline',
  label: 'timeline',
  failureSummary: 'the timeline was not the expected one',
  limits: {
    timeline: { origin: 'prediction', demand: 'kept', isOfAllSteps: true },
  },
  rank: 260,
  tags: ['limit', 'course'],
  machineCanExplain: true,
  waitsFor: ['failover'],
  askedBy: ['timeline'],
  abortCanExplain: (analysis) => isCutShort(analysis) && analysis.scenario.expect.timeline !== 'same',
  judge: ({ scenario, leadership, ledger, failovers }) => {
    const { timelineBefore: before, timelineAfter: after } = leadership;
    const expectation = scenario.expect.timeline;
    const expected =
      expectation === 'any' ? 'any' : before === null ? expectation : String(before + (expectation === '+1' ? 1 : 0));
    if (before === null || after === null)
      return inconclusive(expected, 'unknown', 'the timeline was not seen before and after the fault');
    const measured = `${before} → ${after}`;
    const evidence = ledger.truth ? [ledger.truth.id] : [];
    if (expectation === 'any' || after - before === (expectation === '+1' ? 1 : 0))
      return pass(expected, measured, evidence);
    const seen = before === after ? `stayed at ${before}` : `went from ${before} to ${after}`;
    const failure = fail(expected, measured, `The timeline ${seen}, but the scenario expects ${expected}.`, evidence);
    return { ...failure, isCertain: expectation === 'same' && failovers.some(isForced) };
  },
});
