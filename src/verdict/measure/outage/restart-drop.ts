import { routerModelOf } from '../../../cluster/components/router-models.js';
import { findPatroniDowntimeMs } from '../../../cluster/topology/twin/unit.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { createTerm } from '../../model/timers.js';
import type { Analysis } from '../analysis.js';
import { isLeftToSupervisor } from '../cluster/supervisor.js';
import type { Facts } from '../events/facts.js';
import { predictionInput } from '../failover/prediction-input.js';
import { recordWait, type OutageRecord } from './record.js';

/** Patroni needs at least this long to answer again after its start. */
const START_MS = 2000;

/**
 * Whether enough of a router's checks fall into the restart of the leader's Patroni to drop it is luck. Returns the
 * outage that follows if they do, as a record in which nothing was measured.
 */
export function listRestartDrops({ config }: Facts, analysis: Analysis): OutageRecord[] {
  const { injections, leadership, limits, scenario } = analysis;
  const kill = injections.find((one) => isLeftToSupervisor(one) && one.node === leadership.before);
  if (!limits.writeOutage?.isWorstCase || !config || !kill) return [];
  const downMs = findPatroniDowntimeMs(scenario.stack.layout);
  // After a later restart, the failover has its own timers.
  if (downMs >= config.patroni.ttlMs) return [];
  const router = routerModelOf(config);
  if (!router.polling?.(config)) return [];
  const checks = createTerm('router-checks', predictionInput(analysis, config, 'orphaned'));
  const longestMs = (one: EffectiveConfig): number => {
    const droppedMs = downMs + START_MS - router.untilGivenUp(one, 'refused').minMs;
    return droppedMs < 0 ? 0 : droppedMs + checks.longestMs(one);
  };
  const timer = { ...checks, of: `${checks.of} during Patroni's restart`, longestMs, unusedMs: longestMs(config) };
  const never = recordWait(routeOf(config).name, { fromMs: kill.beganMs, toMs: kill.beganMs }, []);
  return timer.unusedMs > 0 ? [{ ...never, timers: [timer], leastMs: 0 }] : [];
}
