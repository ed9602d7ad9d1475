import type Docker from 'dockerode';
import { found, statusOf } from './engine-errors.js';

/** "has active endpoints". */
const FORBIDDEN = 403;
/** Another process is removing it. */
const CONFLICT = 409;

/** Why a network stays, and what to do about it. */
export const NETWORK_IN_USE =
  'Docker says that its network is in use. If `docker network inspect` shows no container, restart Docker (moby#42119)';

/**
 * Removes a network. Returns false if the engine refuses because the network is in use. That is no error: the user may
 * have attached a container, or the engine has miscounted its endpoints, which only its restart corrects (moby#42119).
 * Such a network disturbs no other run, and each sweep tries again.
 */
export async function removeNetwork(docker: Docker, id: string): Promise<boolean> {
  try {
    await found(docker.getNetwork(id).remove());
    return true;
  } catch (error) {
    if (statusOf(error) === FORBIDDEN) return false;
    if (statusOf(error) === CONFLICT) return true;
    throw error;
  }
}
