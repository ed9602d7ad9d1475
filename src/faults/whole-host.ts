import { z } from 'zod';
import type { Cluster, StackNode } from '../components/cluster.js';
import { hostOf } from '../components/shared-hosts.js';
import { isSameRef } from '../remote/remote.js';
import type { Injection } from './fault.js';

export const wholeHost = z
  .boolean()
  .optional()
  .describe("Also hits the programs that share the target's host: in stack.layout, or in your own cluster.");

/** The part of a step that says how far it reaches. */
interface Reach {
  wholeHost?: boolean | undefined;
}

/** How a fault is done where a container or a host carries several programs. */
export interface Ways {
  /** To the node's container or host, and so to all that runs there. */
  onHost: (node: StackNode) => Injection;
  /** To the node's program alone. Absent for a fault that cannot tell the programs apart. */
  onProgram?: ((node: StackNode) => Injection) | undefined;
  /** Patroni is hit alone, too. Otherwise a Patroni node stands for its host. */
  isPatroniAlone?: true;
}

/** The nodes that a step hits: its targets, and with `wholeHost` the other programs of their hosts after them. */
export function nodesHit(targets: readonly StackNode[], step: Reach, { topology, nodes }: Cluster): StackNode[] {
  if (!step.wholeHost) return [...targets];
  const hosts = targets.flatMap(({ name }) => hostOf(topology.services, name) ?? []);
  const beside = nodes.filter(({ name }) => hosts.some((host) => host === hostOf(topology.services, name)));
  return [...new Set([...targets, ...beside])];
}

/** The other nodes in the container or on the host of this one. A twin has none: each program has a container. */
export function nodesBeside(node: StackNode, { nodes }: Pick<Cluster, 'nodes'>): StackNode[] {
  return nodes.filter((other) => other !== node && isSameRef(other.ref, node.ref));
}

/**
 * The injections of a step. A fault on a host is done once, and names the other programs there, for which the injector
 * records it too. A member of the DCS or a proxy that shares its host is hit alone, unless the step says `wholeHost`.
 */
export function injectionsOn(targets: readonly StackNode[], step: object, cluster: Cluster, ways: Ways): Injection[] {
  const reach: Reach = step;
  const injections: Injection[] = [];
  for (const node of nodesHit(targets, reach, cluster)) {
    if (injections.some(({ alsoHits }) => alsoHits?.includes(node))) continue;
    const beside = nodesBeside(node, cluster);
    const mayBeAlone = !reach.wholeHost && (node.role !== 'patroni' || ways.isPatroniAlone);
    if (beside.length === 0) injections.push(ways.onHost(node));
    else if (mayBeAlone && ways.onProgram) injections.push(ways.onProgram(node));
    else injections.push({ ...ways.onHost(node), alsoHits: beside });
  }
  return injections;
}
