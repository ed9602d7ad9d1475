import { recordedDcs } from '../../cluster/components/dcs-models.js';
import type { DurationRange } from '../../core/units.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { FailureSettings } from '../../scenario/faults/failure-mode.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { FaultStep } from '../../scenario/file/schema.js';
import type { FailureMode, PredictionInput, TimerInput } from './bound.js';
import { DETECTION_TIMERS, listOutageTimers, ROUTE_TIMERS, SERVING_TIMERS } from './failures.js';
import { sumShortest, sumTimers } from './timers.js';

export type { FailureMode, PredictionInput } from './bound.js';

/** The limits that follow from the settings. Each is a sum of timers, and a margin for the work between them. */

/** For the answers to a router's checks, and for an attempt to connect that is under way. */
const ROUTE_MARGIN_MS = 2000;
/** That, and a second for the answers of the DCS and of the members. */
const MARGIN_MS = ROUTE_MARGIN_MS + 1000;

export interface Predictions extends PredictionInput {
  /** T1 → T8. `maxMs` is Infinity where the new leader waits for the old one, and it is not known when that is back. */
  outage: DurationRange;
}

/**
 * The failure mode of a fault; null where no rule predicts its outage, so `writeOutage: predicted` cannot be judged.
 */
export function failureModeOf(step: FaultStep, settings: FailureSettings): FailureMode | null {
  return traitsOf(step).failureMode(settings);
}

/** The range of `writeOutage: predicted`. The timers count from the fault, and the outage from the last write. */
export function predict(input: PredictionInput): Predictions {
  const names = listOutageTimers(input);
  const servedMs = predictServing(input);
  const sparedMs = Math.min(servedMs.minMs, predictDetection(input).maxMs);
  const outage = {
    // A PostgreSQL that restarts in place may be back before the router has dropped it.
    minMs: input.mode === 'crash-in-place' ? 0 : Math.max(0, sumShortest(input, names) - servedMs.maxMs),
    maxMs: sumTimers(input, ...names) - sparedMs + MARGIN_MS + input.writePacingMs,
  };
  return { ...input, outage };
}

/** For how long after the fault the old leader goes on taking writes. */
function predictServing(input: PredictionInput): DurationRange {
  const name = SERVING_TIMERS[input.mode];
  if (!name) return input.servedMs ?? { minMs: 0, maxMs: 0 };
  return { minMs: -sumTimers(input, name), maxMs: -sumShortest(input, [name]) };
}

/** T0 → T3. */
export function predictDetection(input: TimerInput): DurationRange {
  const names = DETECTION_TIMERS[input.mode];
  return { minMs: sumShortest(input, names), maxMs: sumTimers(input, ...names) };
}

/**
 * The limit of `writeOutage: promised` where a leader or its synchronous standby has to be replaced. The DCS may have lost
 * its own leader too, and the leader may need a cycle to name another standby.
 */
export function predictPromisedMs(given: TimerInput): number {
  const input = { ...given, mode: 'gone', dcsLeaderLostMs: 0 } as const;
  return sumTimers(input, ...listOutageTimers(input), 'leader-loop') + MARGIN_MS;
}

/** The longest that the route takes to lead to a node that has become ready after such a failure. */
export function predictRoutingMs(config: EffectiveConfig, mode: FailureMode = 'gone'): number {
  return sumTimers({ config, mode, dcs: recordedDcs() }, ...ROUTE_TIMERS) + ROUTE_MARGIN_MS;
}

/** The predicted outage as reports have it; null where there is no upper bound. */
export function boundedOutage(predictions: Predictions | null): DurationRange | null {
  return predictions && Number.isFinite(predictions.outage.maxMs) ? predictions.outage : null;
}
