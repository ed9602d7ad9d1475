import { exactly } from '../../../core/comparison.js';
import { formatDuration, plural } from '../../../core/units.js';
import { archiveDifference } from '../../measure/writes/archive.js';
import { countRows } from '../../measure/writes/row-difference.js';
import { defineCheck, describeShortfall, fail, inconclusive, leaderUnread, pass } from '../check.js';
import { describeWrites } from './subscriber.js';
import { firstIds } from '../../measure/events/first-ids.js';

const DIFFERENCES = [
  { key: 'missed', noun: 'missed row', verb: 'misses', which: 'the leader has' },
  { key: 'ahead', noun: 'surplus row', verb: 'has', which: 'the cluster lost' },
] as const;

/** Whether a restore from the WAL archive gives the ledger of the final leader: all of its rows, and no others. */
export const archive = defineCheck({
  name: 'archive',
  label: 'archive',
  failureSummary: 'the archive did not restore the same rows',
  limits: {
    archive: { origin: 'prediction', demand: 'dropped', setsCourse: true },
  },
  rank: 70,
  tags: ['limit'],
  machineCanExplain: false,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const { scenario, facts } = analysis;
    if (!scenario.stack.archive) return null;
    const wanted = scenario.expect.archive ?? { missed: exactly(0), ahead: exactly(0) };
    const expected = `${String(wanted.missed)} missed, ${String(wanted.ahead)} ahead`;
    if (!facts.archiveRestore) return inconclusive(expected, '–', 'the run ended before the restore');
    const { id, t, startMs, outcome, message, timeline, present = {} } = facts.archiveRestore;
    if (outcome === 'unknown') return inconclusive(expected, '–', `the restore was not completed: ${message}`, [id]);
    if (outcome === 'unusable') return fail(expected, 'no ledger', `the archive cannot be restored: ${message}`, [id]);
    const difference = archiveDifference(analysis);
    if (!difference) return inconclusive(expected, '–', leaderUnread(analysis));
    const measured =
      `${difference.missed.count} missed, ${difference.ahead.count} ahead; ${plural(countRows(present), 'row')} ` +
      `up to timeline ${timeline} restored in ${formatDuration(t - startMs)}`;
    const wrong = DIFFERENCES.find(({ key }) => !wanted[key].holds(difference[key].count));
    if (!wrong) return pass(expected, measured, [id]);
    const rows = difference[wrong.key];
    const writes = facts.allWrites.acks.filter((ack) => rows.has(ack));
    const reason =
      describeShortfall(wanted[wrong.key], { count: rows.count, noun: wrong.noun }) ??
      `the restored archive ${wrong.verb} ${plural(rows.count, 'row')} that ${wrong.which}${describeWrites(writes, facts)}`;
    return fail(expected, measured, reason, [id, ...firstIds(writes)]);
  },
});
