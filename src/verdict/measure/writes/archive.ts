import type { Analysis } from '../analysis.js';
import { plural } from '../../../core/units.js';
import { RowDifference } from './row-difference.js';
import type { ArchiverOutcome, ArchiverRead } from '../../../history/cluster-state.js';
import { describeFailingArchive } from '../../../cluster/state/wal-troubles.js';

export interface ArchiveDifference {
  /** Rows that the final leader has and the restored server has not. */
  missed: RowDifference;
  /** Rows that the restored server has and the cluster lost. */
  ahead: RowDifference;
}

/** How the server that was restored from the archive differs from the final leader; null: one of them was not read. */
export function archiveDifference({ facts, ledger }: Analysis): ArchiveDifference | null {
  const [restored, leaders] = [facts.archiveRestore?.present, ledger.truth?.present];
  if (!restored || !leaders) return null;
  return { missed: new RowDifference(leaders, restored), ahead: new RowDifference(restored, leaders) };
}

/** The headline's sentence; empty unless the archive is damaged. */
export function describeArchive(analysis: Analysis): string {
  const failed = analysis.facts.archivers.find(hasGap);
  if (failed) return `${failed.node} has not archived its WAL as the leader.`;
  if (analysis.facts.archiveRestore?.outcome === 'unusable') return 'The archive cannot be restored.';
  const missed = archiveDifference(analysis)?.missed.count ?? 0;
  return missed === 0 ? '' : `A restore from the archive misses ${plural(missed, 'row')}.`;
}

/** What to do once a new leader has not archived its WAL. */
export const REPAIR_ARCHIVE =
  "Repair archiving on that member while it is still the leader: its WAL piles up there, and a replica would never archive it. Its PostgreSQL's log has the error. Then take a new base backup.";

/** Whether the archive lacks this leader's WAL. */
export function hasGap({ outcome }: ArchiverOutcome): boolean {
  return outcome === 'fails' || outcome === 'off';
}

export function describeArchiver(read: ArchiverRead): string {
  if (read.outcome === 'fails') return describeFailingArchive(read.node, read);
  if (read.outcome === 'unread') return `the archiver of ${read.node} could not be read: ${read.reason}`;
  return read.outcome === 'off'
    ? `the WAL archive has a gap, since archive_mode is off on ${read.node}`
    : `${read.node} archives its WAL`;
}
