import { defineCheck, inconclusive, pass } from '../check.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { findMax } from '../../../core/extremes.js';

const EXPECTED = 'event loop ≤ 100 ms or 10 % late around the ends of the outage, ≤ 1 s within';

/** Whether the harness was on time while it measured. */
export const harnessHealth = defineCheck({
  name: 'harness-health',
  label: 'harness health',
  failureSummary: null,
  rank: 390,
  tags: ['measurement', 'harness'],
  machineCanExplain: true,
  // Most checks, such as those of outages and of stale writes, allow for lateness themselves.
  isHarmless: (_analysis, others) => !others.some(({ tags }) => tags?.includes('needs-punctual-harness')),
  judge: ({ harness }) => {
    const measured = `${harness.maxLoopDelayMs.toFixed(0)} ms at most`;
    if (!harness.measured) return inconclusive(EXPECTED, '–', 'the delay of the event loop was not recorded');
    if (harness.late.length === 0) return pass(EXPECTED, measured);
    const worst = findMax(harness.late.map((delay) => delay.maxMs));
    return inconclusive(
      EXPECTED,
      measured,
      `the harness itself was late by ${worst.toFixed(0)} ms while it measured`,
      firstIds(harness.late),
    );
  },
});
