import type { TimeoutName } from '../../core/timeouts.js';
import type { Seen } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { awaitCondition, type ConditionContext } from '../steps/conditions.js';
import type { ClusterView } from '../observe/view.js';

/** The routes of a scenario without those that are known not to come back by themselves, as the topology says. */
export function safeRoutes(
  { routes = [] }: Pick<Scenario['stack'], 'routes'>,
  topology: Pick<Topology, 'routes'>,
): string[] {
  return routes.filter((name, index) => index === 0 || topology.routes[name]?.hazard === undefined);
}

/** Waits until each route beside that of the load, the first one, has acknowledged a write from now on. */
export async function awaitRoutes(
  routes: readonly string[] = [],
  view: Pick<ClusterView, 'lastOnRoute'>,
  limit: TimeoutName,
  context: ConditionContext,
): Promise<void> {
  const [sinceMs, extraRoutes] = [context.clock.now(), routes.slice(1)];
  if (extraRoutes.length > 0)
    await awaitCondition('routes', limit, () => writtenOn(extraRoutes, view, sinceMs), context);
}

/** The condition: each of these routes has acknowledged a write since `sinceMs`. */
export function writtenOn(
  names: readonly string[],
  { lastOnRoute }: Pick<ClusterView, 'lastOnRoute'>,
  sinceMs: number,
): Seen<string> {
  const without = names.filter((name) => (lastOnRoute.get(name)?.t ?? Number.NEGATIVE_INFINITY) < sinceMs);
  return without.length === 0
    ? { done: true, value: `${names.length} extra routes take writes` }
    : { done: false, saw: `no acknowledged write on ${without.join(', ')}` };
}

type LastRead = ClusterView['lastRead'];

/**
 * Waits until reads are answered as they were `before` the faults. A proxy with slow checks lets a replica in seconds
 * after it streams, and may drop the promoted node meanwhile. A load that ended then would never see reads come back.
 */
export async function awaitReads(before: LastRead, view: ClusterView, context: ConditionContext): Promise<void> {
  const sinceMs = context.clock.now();
  if (before.any !== undefined)
    await awaitCondition('reads', 'routes', () => readAgain(before, view.lastRead, sinceMs), context);
}

/** The condition: a read was answered since `sinceMs`; by a replica, if one had answered `before`. */
export function readAgain(before: LastRead, now: LastRead, sinceMs: number): Seen<string> {
  const [node, atMs] = before.replica === undefined ? ['node', now.any] : ['replica', now.replica];
  return atMs !== undefined && atMs >= sinceMs
    ? { done: true, value: `a ${node} answers reads` }
    : { done: false, saw: `no ${node} has answered a read` };
}
