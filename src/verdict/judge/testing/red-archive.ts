import type { ArchiveRestore } from '../../../history/archive-restore.js';
import type { ArchiverOutcome } from '../../../history/cluster-state.js';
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

/** leaderKill on a user's cluster, whose new leader's archiver was read. */
function withArchiver(outcome: ArchiverOutcome): HistoryBuilder {
  const at = { t: AT.finalRead - 1000, unc: 0, src: 'runner' };
  return leaderKill().add({ kind: 'archiver-read', ...at, node: 'patroni2', ...outcome });
}

export const ARCHIVING: RedCase[] = [
  {
    what: 'archive_command fails on the new leader',
    history: () => withArchiver({ outcome: 'fails', failedWal: '00000002.history', waitingFiles: 2 }),
    verdict: 'fail',
    reason: /WAL archive of patroni2 fails at 00000002.history, and 2 files wait/,
  },
  {
    what: 'the new leader has archive_mode off',
    history: () => withArchiver({ outcome: 'off' }),
    verdict: 'fail',
    reason: /is off on patroni2/,
  },
  {
    what: 'the new leader cannot be asked',
    history: () => withArchiver({ outcome: 'unread', reason: 'too many clients' }),
    verdict: 'inconclusive',
  },
];
