import { routerModelOf } from '../../cluster/components/router-models.js';
import type { EffectiveConfig } from '../../history/events.js';

/** The timeouts that docs/reference/drivers.md recommends, and the routes on which the load has them. */

/** For any statement, unless its commit can wait for a standby. */
export const RECOMMENDED_ANSWER_MS = 5000;
/** Beyond the time that Patroni takes to replace a silent standby. */
const MARGIN_MS = 1000;

/** How long a client should wait for the answer to a write. */
export function recommendWriteTimeoutMs({ synchronousMode, ttlMs, loopWaitMs }: EffectiveConfig['patroni']): number {
  return synchronousMode ? ttlMs + loopWaitMs + MARGIN_MS : RECOMMENDED_ANSWER_MS;
}

/**
 * Whether only a client's own timeout ends its session at a silent host: it has a list of hosts, and nothing in front of
 * them. A timeout would hide a proxy that leaves sessions at a silent server, so the clients of such a one have none.
 */
export function needsOwnTimeout(config: EffectiveConfig, hosts: number): boolean {
  return hosts > 1 && (!routerModelOf(config).untilDropped || config.haproxy?.onMarkedDown === 'shutdown-sessions');
}
