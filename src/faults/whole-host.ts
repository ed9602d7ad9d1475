import { z } from 'zod';
import type { Cluster, StackNode } from '../components/cluster.js';

export const wholeHost = z
  .boolean()
  .optional()
  .describe("Also hits the programs that share the target's host in stack.layout.");

/** The nodes that a step hits: its targets, and with `wholeHost` the other programs of their hosts after them. */
export function nodesHit(
  targets: readonly StackNode[],
  step: { wholeHost?: boolean | undefined },
  cluster: Cluster,
): StackNode[] {
  const hosts = step.wholeHost ? (cluster.topology.twin?.sharedHosts ?? []) : [];
  const names = hosts.filter((programs) => targets.some(({ name }) => programs.includes(name))).flat();
  return [...new Set([...targets, ...cluster.nodes.filter(({ name }) => names.includes(name))])];
}
