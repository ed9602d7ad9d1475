import type Docker from 'dockerode';
import type { EnvironmentError } from '../../core/errors.js';
import { createRemovalError } from '../../core/removal.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { found } from './engine-errors.js';

/**
 * Whether the engine says that a container is gone or going. It is asked to explain another failure, which stands if
 * the engine does not answer.
 */
export async function isRemoved(container: Docker.Container): Promise<boolean> {
  try {
    const state = await within(found(container.inspect()), 'the state of a container', timeout('answer'));
    return state === null || state.State.Status === 'removing';
  } catch {
    return false;
  }
}

/** Returns the error for the first of these nodes whose container was removed. */
export async function findRemovedNode(
  docker: Docker,
  nodes: readonly { name: string; ref: { id: string } }[],
): Promise<EnvironmentError | undefined> {
  const removed = await Promise.all(nodes.map(({ ref }) => isRemoved(docker.getContainer(ref.id))));
  const node = nodes[removed.indexOf(true)];
  return node && createRemovalError(node.name);
}
