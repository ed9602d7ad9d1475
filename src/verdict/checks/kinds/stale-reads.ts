import { exactly, parseComparison, parseCount } from '../../../core/comparison.js';
import { formatDuration, plural } from '../../../core/units.js';
import { describeStaleReads } from '../../measure/reads/stale-reads.js';
import { defineCheck, inconclusive, judgeCount, pass } from '../check.js';
import { judgeDuration } from '../durations.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** How many reads were stale, or how far behind the worst was. Not judged where the scenario does not ask. */
export const staleReads = defineCheck({
  name: 'stale-reads',
  label: 'stale reads',
  failureSummary: 'reads were not as fresh as expected',
  limits: {
    staleReads: { origin: 'prediction', demand: 'dropped' },
  },
  rank: 320,
  tags: ['speed', 'limit'],
  machineCanExplain: true,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const { staleReads: expectation } = analysis.scenario.expect;
    if (expectation === undefined) return null;
    const expected = expectation.toString();
    const { reads, worstMs } = analysis.staleReads;
    if (worstMs === null) return inconclusive(expected, '–', 'no read saw a row in the whole run');
    const text = `${plural(reads.length, 'stale read')}, up to ${formatDuration(worstMs)} behind`;
    const evidence = firstIds(reads);
    if (expectation === 'any') return pass(expected, text, evidence);
    const seen = describeStaleReads(analysis.staleReads);
    const limit = expectation === 'none' ? exactly(0) : expectation;
    // A read is stale since its replica fell behind, which may have been long before it.
    const during = [{ fromMs: (reads[0]?.t ?? 0) - worstMs, toMs: reads.at(-1)?.t ?? 0 }];
    if (parseComparison(limit.toString(), parseCount)) {
      const counted = { count: reads.length, noun: 'stale read' };
      const delay = delayOfAbsence(during);
      return { ...judgeCount(limit, counted, () => seen, evidence), expected, measured: text, delay };
    }
    const between = { minMs: worstMs, maxMs: worstMs };
    return { ...judgeDuration(limit, { lengthMs: worstMs, between, text, evidence }, seen), delay: { during } };
  },
});
