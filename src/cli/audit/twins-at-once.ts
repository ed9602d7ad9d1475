import { availableParallelism } from 'node:os';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Stack } from '../../commands/audit/input.js';

const MOST = 6;

/**
 * How many twins this machine carries. One that waits for its key to expire needs little of a core. With TLS and
 * several proxies it needs most of one, since each health check is a handshake.
 */
export function twinsAtOnce(stack: Pick<Stack, 'tls' | 'programs'>, cores = availableParallelism()): number {
  const isHeavy = Boolean(stack.tls) && wayOf(stack).proxies.length > 1;
  return Math.min(MOST, isHeavy ? cores : cores + 1);
}
