import { formatDuration } from '../../core/units.js';
import type { Predictions } from './predictions.js';
import type { Bound } from './bound.js';

function totalMs(work: readonly RecoveryWork[]): number {
  return work.reduce((sum, { ms }) => sum + (ms ?? 0), 0);
}

/** "20.1 s as measured for crash recovery, which has no upper bound". */
function describeWork(work: readonly RecoveryWork[]): string {
  const labels = [...new Set(work.map(({ kind }) => WORK_LABELS[kind]))];
  const verb = labels.length === 1 ? 'has' : 'have';
  return `${formatDuration(totalMs(work))} as measured for ${labels.join(' and ')}, which ${verb} no upper bound`;
}

/** The bound with the measured length of that work. */
export function extended(bound: Bound, work: readonly RecoveryWork[]): Bound {
  if (work.length === 0) return bound;
  return { ...bound, maxMs: bound.maxMs + totalMs(work), rule: `${bound.rule} + ${describeWork(work)}` };
}

/**
 * Adds the work that the mode waits for, as it was measured. Without any upper bound, a delay that the data does not
 * explain would pass too.
 */
export function withRecoveryWork(predictions: Predictions, work: readonly RecoveryWork[] = []): Predictions {
  const { mode, phases, outage } = predictions;
  const of = (...kinds: RecoveryWork['kind'][]): RecoveryWork[] => work.filter(({ kind }) => kinds.includes(kind));
  const handsOver = mode === 'switchover' || mode === 'graceful';
  const blocking = [
    ...(mode === 'crash-in-place' ? of('crash-recovery') : []),
    ...(handsOver ? of('shutdown-checkpoint') : []),
    ...of('promotion-replay'),
  ];
  if (blocking.length === 0) return predictions;
  return {
    ...predictions,
    phases: {
      ...phases,
      detection: extended(phases.detection, handsOver ? of('checkpoint', 'shutdown-checkpoint') : []),
      promotion: extended(phases.promotion, of('promotion-replay')),
    },
    outage: { ...outage, maxMs: outage.maxMs + totalMs(blocking) },
    measuredWork: describeWork(blocking),
  };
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
