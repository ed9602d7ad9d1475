import type { ArchiveRestore } from '../../../history/archive-restore.js';
import { AT, leaderKill, scenario } from './cases.js';
import type { HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

const WITH_ARCHIVE = scenario({ stack: { archive: true } });

/** leaderKill with a restore; `change` gets the rows of the final leader. */
function restored(change: (rows: ArchiveRestore['present']) => Partial<ArchiveRestore>): HistoryBuilder {
  const builder = leaderKill();
  const rows = builder.events().find((event) => event.kind === 'final-read')?.present;
  const at = { startMs: AT.finalRead, t: AT.finalRead + 400, unc: 0, src: 'archive' };
  return builder.add({ kind: 'archive-restore', ...at, outcome: 'restored', timeline: 2, ...change(rows) });
}

export const ARCHIVE: RedCase[] = [
  {
    what: 'the restore stops at a gap in the WAL',
    scenario: WITH_ARCHIVE,
    history: () => restored((rows) => ({ present: { ...rows, 3: [[1, 5]] } })),
    verdict: 'fail',
    reason: /misses \d+ rows that the leader has, acknowledged by patroni1 and patroni2/,
  },
  {
    what: 'the restore has rows that the cluster lost',
    scenario: WITH_ARCHIVE,
    history: () => restored((rows) => ({ present: { ...rows, 99: [[1, 2]] } })),
    verdict: 'fail',
    reason: /has 2 rows that the cluster lost/,
  },
  {
    what: 'the repository has no backup',
    scenario: WITH_ARCHIVE,
    history: () => restored(() => ({ outcome: 'unusable', message: 'no backup set found to restore' })),
    verdict: 'fail',
    reason: /cannot be restored: no backup set/,
  },
  {
    what: 'the restore misses its deadline',
    scenario: WITH_ARCHIVE,
    history: () => restored(() => ({ outcome: 'unknown', message: 'it took more than 5 min' })),
    verdict: 'inconclusive',
  },
];
