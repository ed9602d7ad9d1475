import { routerModelOf } from '../../cluster/components/router-models.js';
import { formatBound } from '../../core/units.js';
import type { Predictions } from './predictions.js';
import type { Bound, PredictionInput, TimerInput } from './bound.js';

/** From the fault until the router has dropped a leader that is silent. Undefined: no session waits for that. */
export function leaderDropOf({ config, mode, isFrozen = false }: TimerInput): Bound | undefined {
  // Beside a frozen Patroni, PostgreSQL goes on. Its commits hang only when their standby has left it.
  const hangs = mode === 'gone' || mode === 'isolated' || (mode === 'frozen' && config.patroni.synchronousMode);
  return hangs ? routerModelOf(config).untilDropped?.(config, isFrozen || mode === 'frozen') : undefined;
}

/**
 * Sessions hang at a silent leader until the router drops it, however soon another node leads. That runs beside the
 * failover, so the later of the two ends the outage.
 */
export function withLeaderDrop(predictions: Predictions, input: PredictionInput, attemptMs: number): Predictions {
  const drop = leaderDropOf(input);
  if (!drop) return predictions;
  const { phases, outage } = predictions;
  const routingMs = drop.maxMs - phases.detection.minMs - phases.election.minMs;
  const hangsMs = input.mode === 'frozen' ? routingMs : drop.maxMs;
  const rule = `the silent leader is dropped up to ${formatBound(drop.maxMs)} after the fault (${drop.rule})`;
  return {
    ...predictions,
    phases: routingMs > phases.routing.maxMs ? { ...phases, routing: { minMs: 0, maxMs: routingMs, rule } } : phases,
    electedMs: outage.maxMs,
    outage: { ...outage, maxMs: Math.max(outage.maxMs, hangsMs + attemptMs) },
  };
}
