import { formatDuration } from '../../../core/units.js';
import type { Facts } from '../events/facts.js';
import { holderAt } from '../failover/leader.js';
import type { Predictions } from '../failover/predictions.js';
import { isDueToData, recoveryWorkOf, WORK_LABELS, type RecoveryWork } from '../rejoin/recovery-work.js';
import type { Interval } from '../run-result.js';
import type { Bound } from './bound.js';

/** What the holder of the leader key began in that time. No write waits for the work of another node. */
export function leaderWorkIn(facts: Facts, { fromMs, toMs }: Interval): RecoveryWork[] {
  const work = recoveryWorkOf(facts)
    .filter(isDueToData)
    .filter((one) => one.ms !== null && one.fromMs >= fromMs && one.fromMs < toMs);
  const leader = holderAt(facts.leaderKeys, fromMs);
  return work.filter(
    (one) =>
      one.kind === 'promotion-replay' || (one.node === leader && holderAt(facts.leaderKeys, one.fromMs) === leader),
  );
}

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
