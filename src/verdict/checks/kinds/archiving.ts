import { describeArchiver, hasGap } from '../../measure/writes/archive.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { firstIds } from '../../measure/events/first-ids.js';

const EXPECTED = 'each new leader archives its WAL';

/** Whether archive_command has worked on each member that became the leader of a user's cluster. */
export const archiving = defineCheck({
  name: 'archiving',
  label: 'archiving',
  failureSummary: 'a new leader could not archive its WAL',
  rank: 80,
  machineCanExplain: false,
  judge: ({ facts: { archivers } }) => {
    if (archivers.length === 0) return null;
    const failed = archivers.find(hasGap);
    if (failed) return fail(EXPECTED, `not ${failed.node}`, describeArchiver(failed), [failed.id]);
    const unread = archivers.find(({ outcome }) => outcome === 'unread');
    if (unread) return inconclusive(EXPECTED, '–', describeArchiver(unread), [unread.id]);
    return pass(EXPECTED, [...new Set(archivers.map(({ node }) => node))].join(', '), firstIds(archivers));
  },
});
