import { exactly } from '../../../core/comparison.js';
import { defineCheck, inconclusive, judgeCount, leaderUnread } from '../check.js';
import { plural } from '../../../core/units.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** Rows that should not exist: definitely rejected, or never sent. Either the database or the harness is wrong. */
export const unexpectedWrites = defineCheck({
  name: 'unexpected-writes',
  label: 'unexpected writes',
  failureSummary: 'the cluster had rows that it had not accepted',
  rank: 110,
  tags: ['ledger'],
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const { ledger } = analysis;
    if (!ledger.truth) return inconclusive('0', '–', leaderUnread(analysis));
    const rejected = ledger.rejectedButPresent.length;
    const describe = () =>
      [
        rejected > 0 && `${plural(rejected, 'rejected write is', 'rejected writes are')} there all the same`,
        ledger.neverAttempted > 0 && `the leader has ${plural(ledger.neverAttempted, 'row')} that the load never wrote`,
      ]
        .filter(Boolean)
        .join(', and ');
    return judgeCount(exactly(0), { count: ledger.counts.unexpected, noun: 'unexpected write' }, describe, [
      ledger.truth.id,
      ...firstIds(ledger.rejectedButPresent),
    ]);
  },
});
