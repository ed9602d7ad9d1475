import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Input } from '../../deployment/input/input.js';
import type { AuditResult } from '../result.js';

/** The way of the load, where the user has given neither a proxy nor an address. */
export function assumedWayOf({ stack, imported }: Input): AuditResult['assumedWay'] {
  const { movers, proxies, poolers } = wayOf(stack);
  if (stack.programs) return [movers, proxies, poolers].flat().length === 0 ? 'hosts' : undefined;
  const isImported = imported !== undefined || stack.layout !== undefined;
  return isImported && proxies.length === 0 ? 'haproxy' : undefined;
}
