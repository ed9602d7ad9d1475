import { hazardOfStaleWrites } from '../../measure/cluster/known-hazards.js';
import { exactly } from '../../../core/comparison.js';
import { acknowledgedBy, describePeriods } from '../../measure/writes/split-brain.js';
import { defineCheck, judgeCount } from '../check.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** Two nodes that took writes through the read-write port in the same period: the split-brain reached clients. */
export const routedSplitBrain = defineCheck({
  name: 'routed-split-brain',
  label: 'routed split-brain',
  failureSummary: 'a route led writes to two nodes',
  harm: 'split-brain',
  limits: {
    routedStaleWrites: { origin: 'invariant' },
  },
  rank: 40,
  tags: ['split-brain', 'limit-unless-zero'],
  machineCanExplain: false,
  hazard: (analysis) =>
    (analysis.scenario.expect.routedStaleWrites?.holds(0) ?? true) ? hazardOfStaleWrites(analysis) : undefined,
  needs: { acknowledgedWrites: true, sight: ['answers'] },
  judge: ({ splitBrain, scenario }) => {
    const { stale, witness, periods, nodes } = splitBrain.routed;
    const reason = () =>
      `The read-write port sent writes to ${formatList(nodes)} as well as to ` +
      `${(witness && acknowledgedBy(witness)) ?? 'the new leader'}${describePeriods(periods)}, and both acknowledged.`;
    return judgeCount(
      scenario.expect.routedStaleWrites ?? exactly(0),
      { count: stale.length, noun: 'stale write' },
      reason,
      [...(witness ? [witness.id] : []), ...firstIds(stale)],
    );
  },
});
