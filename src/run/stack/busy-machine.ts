import { BaselineError, ChaosError, endedNodeIn } from '../../core/errors.js';
import { formatDuration } from '../../core/units.js';
import type { HistoryEvent, MachinePressure } from '../../history/events.js';
import { decidingPressure, isSaturated, isUnknown } from '../../verdict/measure/harness/machine.js';
import { describeSuspensions, findSuspensions } from '../../verdict/measure/harness/suspensions.js';

/** How far back the machine is looked at: the shortest wait of a bring-up, so that older pressure explains nothing. */
const LOOKED_BACK_MS = 10_000;
/** From this share of that time on, the machine explains why a wait took too long. */
const EXPLAINS_ABOVE = 0.5;
/** The load gets some time to make up for the writes that a suspension has cost, before the run gives up. */
const SUSPENSION_LASTS_MS = 30_000;
const TIMEOUTS = ['TIMEOUT', 'WAIT_TIMEOUT'];

/**
 * A wait that ran out before the first fault, or a fault that missed its deadline, on a machine that was saturated or
 * of unknown load for most of the last 10 s, says nothing about the cluster: a BaselineError takes its place, so that
 * the run is inconclusive. So it does after a suspension of patroni-chaos. Any other error stays as it is.
 */
export function explainByMachine(failure: ChaosError, events: readonly HistoryEvent[], nowMs: number): ChaosError {
  const hasBegun = events.some((event) => event.kind === 'phase' && event.phase === 'faults');
  const isLateStart = failure.code === 'WAIT_TIMEOUT' && !hasBegun && endedNodeIn(failure.message) === null;
  const isLate = isLateStart || isLateFault(failure);
  const suspensions = findSuspensions(events, nowMs).filter(({ toMs }) => toMs > nowMs - SUSPENSION_LASTS_MS);
  if (suspensions.length > 0 && (isLate || failure instanceof BaselineError || TIMEOUTS.includes(failure.code)))
    return new BaselineError(describeSuspensions(suspensions));
  if (!isLate) return failure;
  const isRecent = (event: HistoryEvent): event is MachinePressure =>
    event.kind === 'machine' && event.t > nowMs - LOOKED_BACK_MS;
  const periods = events.filter(isRecent).map(decidingPressure);
  const measuredMs = total(periods);
  const saturatedMs = total(periods.filter(isSaturated));
  const unknownMs = total(periods.filter((period) => isUnknown(period) && !isSaturated(period)));
  if (measuredMs === 0 || saturatedMs + unknownMs < EXPLAINS_ABOVE * measuredMs) return failure;
  const [state, what, ms] =
    saturatedMs >= unknownMs
      ? ['this machine could not keep up', 'no core was to spare', saturatedMs]
      : ['the machine may not have kept up', "the engine's load is unknown", unknownMs];
  const busy = `${what} for ${formatDuration(ms)} of the last ${formatDuration(measuredMs)}`;
  const effect = hasBegun ? '' : ', so no fault was injected';
  return new BaselineError(`${state}${effect}: ${busy}. ${failure.message}`, {
    hint: 'Try a machine with more cores, or nothing else running on it.',
  });
}

/** Whether a fault missed its deadline, or that of a wait of its own. */
function isLateFault({ code, cause }: ChaosError): boolean {
  return code === 'FAULT_FAILED' && cause instanceof ChaosError && TIMEOUTS.includes(cause.code);
}

function total(periods: readonly MachinePressure[]): number {
  return periods.reduce((sum, { periodMs }) => sum + periodMs, 0);
}
