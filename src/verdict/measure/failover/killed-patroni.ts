import { downtimeMs, racesKey, sparesPostgres } from '../../../cluster/topology/twin/unit.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { FailureMode } from '../../model/predictions.js';
import type { Analysis } from '../analysis.js';
import { whyPostgresEnds } from '../cluster/supervisor.js';
import type { Injection } from '../events/injections.js';

/** What a kill of Patroni amounts to if it is not started again before its key expires; otherwise null. */
export function findModeOfKill(
  kill: Injection,
  keyLostMs: number | undefined,
  { scenario, facts }: Pick<Analysis, 'scenario' | 'facts'>,
  timers: EffectiveConfig['patroni'],
): FailureMode | null {
  if (!kill.step || traitsOf(kill.step).killsOnce !== 'patroni') return null;
  const unit = scenario.stack.layout?.nodes[kill.node]?.unit;
  // Without a unit, only the run shows for how long Patroni was away.
  const downMs = unit ? downtimeMs(unit) : (keyLostMs ?? 0) - kill.beganMs;
  if (!racesKey(downMs, timers)) return null;
  const isSpared = unit ? sparesPostgres(unit) : whyPostgresEnds(facts, kill) === undefined;
  return isSpared ? 'orphaned' : 'gone';
}
