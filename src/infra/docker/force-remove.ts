import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { found, statusOf } from './engine-errors.js';

const NOT_FOUND = 404;
/** Another process is removing it. */
const CONFLICT = 409;

/**
 * Removes a container at once, with its anonymous volumes. One that is already gone is no error. Waits for one that
 * another process is removing.
 */
export async function forceRemove(container: Docker.Container): Promise<void> {
  try {
    // Unlike Docker, Podman would first wait for a graceful stop: 10 s, or the grace period of the service.
    await container.kill();
  } catch {
    // It is not running. Any other trouble shows in the removal.
  }
  try {
    await container.remove({ force: true, v: true });
  } catch (error) {
    if (statusOf(error) === NOT_FOUND) return;
    if (statusOf(error) !== CONFLICT) throw error;
    await waitFor(() => isGone(container), { what: `the removal of ${container.id}`, timeoutMs: timeout('tearDown') });
  }
}

async function isGone(container: Docker.Container): Promise<Seen<null>> {
  const still = await found(container.inspect());
  return still ? { done: false, saw: still.State.Status } : { done: true, value: null };
}
