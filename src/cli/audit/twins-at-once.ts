import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Stack } from '../../deployment/input/input.js';
import { countStacks, type Capacity } from '../../infra/docker/capacity.js';

/**
 * How many twins the engine carries. One that waits for its key to expire needs little of a core. With TLS and
 * several proxies it needs most of one, since each health check is a handshake.
 */
export function twinsAtOnce(stack: Pick<Stack, 'tls' | 'programs'>, capacity: Capacity): number {
  const isHeavy = Boolean(stack.tls) && wayOf(stack).proxies.length > 1;
  return countStacks(capacity, (cores) => (isHeavy ? cores : cores + 1));
}
