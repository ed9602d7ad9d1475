import { formatDuration } from '../../../core/units.js';
import { describeObstacle } from '../../measure/rejoin/stuck-node.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { isStuckUnderAnyLoad } from './rejoin.js';
import { isCutShort } from '../../measure/outage/downtime.js';

const EXPECTED = 'the old leader follows the new one';

/** Whether the old leader came back by itself. Unlike `rejoin`, it does not make the run wait for a node that is stuck. */
export const oldLeader = defineCheck({
  name: 'old-leader',
  label: 'old leader',
  failureSummary: 'the old leader did not come back',
  rank: 290,
  tags: ['of-end'],
  machineCanExplain: (analysis) => !isStuckUnderAnyLoad(analysis),
  waitsFor: ['recovered'],
  abortCanExplain: (analysis) => isCutShort(analysis) && !isStuckUnderAnyLoad(analysis),
  judge: ({ scenario, rejoin, leadership }) => {
    if (!scenario.expect.drill?.oldLeaderReturns) return null;
    const { node, ms, means, obstacle, evidence } = rejoin;
    if (node === null || node === leadership.after) return pass(EXPECTED, 'it was not replaced');
    if (ms !== null) return pass(EXPECTED, `${node} after ${formatDuration(ms)}`, evidence);
    if (means === 'unknown') return inconclusive(EXPECTED, 'unknown', `nothing shows whether ${node} came back`);
    return fail(
      EXPECTED,
      'not back',
      `The old leader ${node} did not come back${describeObstacle(obstacle)}.`,
      evidence,
    );
  },
});
