import type { RouteHost } from '../../../core/route-endpoint.js';
import type { RouteTarget } from '../dial.js';

/** Where and how a test connects: as the application's user, to any session, with short time-outs. */
export function routeTarget(hosts: readonly RouteHost[], others: Partial<RouteTarget> = {}): RouteTarget {
  return {
    hosts,
    targetSessionAttrs: 'any',
    isBalanced: false,
    user: 'app',
    password: undefined,
    database: 'app',
    applicationName: 'test',
    connectTimeoutMs: 1000,
    statementTimeoutMs: 1000,
    ...others,
  };
}
