import { routerModelOf } from '../../cluster/components/router-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import { routeOf } from '../../history/route.js';

/**
 * The one policy for routes on which only a client's own timeout ends its wait at a silent host. The load has the timeout
 * of `--client-timeout`, or else the one that docs/reference/drivers.md recommends. Ours never fails a run: if it is too
 * long for the limit, the result is a question.
 */

/** For any statement, unless its commit can wait for a standby. */
export const RECOMMENDED_ANSWER_MS = 5000;
/** Beyond the time that Patroni takes to replace a silent standby. */
const MARGIN_MS = 1000;
const LATE_MS = 500;

/** How long a client should wait for the answer to a write. */
export function recommendWriteTimeoutMs({ synchronousMode, ttlMs, loopWaitMs }: EffectiveConfig['patroni']): number {
  return synchronousMode ? ttlMs + loopWaitMs + MARGIN_MS : RECOMMENDED_ANSWER_MS;
}

/**
 * Whether only a client's own timeout ends its session at a silent host: it has a list of hosts, a virtual IP or a
 * Service, and no proxy on another host. A timeout would hide a proxy that leaves sessions at a silent server, so the clients of such a
 * one have none. `isVirtual`: the user's own cluster has a virtual IP at the route's address.
 */
export function needsOwnTimeout(
  config: Pick<EffectiveConfig, 'route' | 'haproxy' | 'vip'>,
  hosts: number,
  isVirtual = false,
): boolean {
  const { untilDropped, movesAddress, whyHangs } = routerModelOf(config);
  if (whyHangs !== undefined && !config.haproxy) return true;
  const hasProxy = isVirtual ? routeOf(config).service !== undefined : untilDropped !== undefined;
  const canLosePeer = hosts > 1 || isVirtual || movesAddress === true || config.vip !== undefined;
  return canLosePeer && (!hasProxy || config.haproxy?.onMarkedDown === 'shutdown-sessions');
}

/** Whether a wait that this timeout ends can miss the limit. A timeout fires a little late. */
export function outlastsLimit(timeoutMs: number, limitMs: number): boolean {
  return timeoutMs + LATE_MS > limitMs;
}
