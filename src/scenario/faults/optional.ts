import type { StackNode } from '../../cluster/components/cluster.js';
import { patroniStatus } from '../../cluster/components/patroni/client.js';
import { messageOf } from '../../core/errors.js';
import type { Remotes } from '../../infra/remote/remotes.js';

/** How a fault begins its message where the process, session or traffic that it is about does not exist. */
export const NOTHING_TO_HIT = 'there is no';

/** The nodes that run and are not frozen. */
export async function awakeAmong(nodes: readonly StackNode[], { remoteOf }: Remotes): Promise<StackNode[]> {
  const states = await Promise.all(nodes.map(({ ref }) => remoteOf(ref).state()));
  return nodes.filter((_node, index) => states[index]?.is === 'up');
}

/**
 * Call it when an optional injection begins. The function that it returns tells whether the state of the node explains
 * that the injection has failed. Any other failure is an error of the harness, as in every step.
 */
export function excuseOf(node: StackNode): (error: unknown) => Promise<boolean> {
  const before = serves(node);
  return async (error) => messageOf(error).includes(`${NOTHING_TO_HIT} `) || !(await before) || !(await serves(node));
}

async function serves(node: StackNode): Promise<boolean> {
  if (node.role !== 'patroni') return true;
  const status = await patroniStatus(node).catch(() => null);
  return status?.state === 'running';
}
