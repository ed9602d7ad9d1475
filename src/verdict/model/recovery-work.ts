import { formatDuration } from '../../core/units.js';
import type { FailureMode } from '../../history/failure-mode.js';

/** The work of a leader for which writes wait in this failure. */
export function listAwaitedWork(mode: FailureMode, work: readonly RecoveryWork[] = []): RecoveryWork[] {
  const handsOver = mode === 'switchover' || mode === 'graceful';
  return work.filter(
    ({ kind }) =>
      kind === 'promotion-replay' ||
      (kind === 'crash-recovery' && mode === 'crash-in-place') ||
      (kind === 'shutdown-checkpoint' && handsOver),
  );
}

export function sumWorkMs(work: readonly RecoveryWork[]): number {
  return work.reduce((sum, { ms }) => sum + (ms ?? 0), 0);
}

/** "20.1 s as measured for crash recovery, which has no upper bound". */
export function describeWork(work: readonly RecoveryWork[]): string {
  const labels = [...new Set(work.map(({ kind }) => WORK_LABELS[kind]))];
  const verb = labels.length === 1 ? 'has' : 'have';
  return `${formatDuration(sumWorkMs(work))} as measured for ${labels.join(' and ')}, which ${verb} no upper bound`;
}

export const WORK_LABELS = {
  'crash-recovery': 'crash recovery',
  checkpoint: 'forced checkpoint',
  'shutdown-checkpoint': 'shutdown checkpoint',
  'promotion-replay': 'replay before promotion',
  rewind: 'pg_rewind',
  'base-backup': 'base backup',
  'copy-replay': 'replay after the copy',
} as const;

/** Work of one node that takes longer with more data, and that no setting bounds. */
export interface RecoveryWork {
  kind: keyof typeof WORK_LABELS;
  node: string;
  fromMs: number;
  /** Null: it failed, or its end was not seen. */
  ms: number | null;
  /** WAL replayed, pages written or files copied; null where no log tells. */
  bytes: number | null;
}
