import type { Analysis } from '../analysis.js';
import { plural } from '../checks/check.js';
import { RowDifference } from './row-difference.js';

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
  if (analysis.facts.archiveRestore?.outcome === 'unusable') return 'The archive cannot be restored.';
  const missed = archiveDifference(analysis)?.missed.count ?? 0;
  return missed === 0 ? '' : `A restore from the archive misses ${plural(missed, 'row')}.`;
}
