import { exactly } from '../../../core/comparison.js';
import { defineCheck, inconclusive, judgeCount, leaderUnread } from '../check.js';
import { plural } from '../../../core/units.js';

/** Rows that exist more than once: a write was applied twice. */
export const duplicatedWrites = defineCheck({
  name: 'duplicated-writes',
  label: 'duplicated writes',
  failureSummary: 'rows were duplicated',
  rank: 120,
  tags: ['ledger'],
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const { ledger } = analysis;
    if (!ledger.truth) return inconclusive('0', '–', leaderUnread(analysis));
    const { duplicated } = ledger.counts;
    return judgeCount(
      exactly(0),
      { count: duplicated, noun: 'duplicated write' },
      () => `${plural(duplicated, 'write is', 'writes are')} there more than once`,
      [ledger.truth.id],
    );
  },
});
