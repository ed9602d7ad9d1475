import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import type { Engine } from './engine.js';
import { found } from './engine-errors.js';
import { ownerState, parseRunLabel, PROJECT, PROJECT_LABEL, RUN_LABEL } from './labels.js';

/** How long a container of a service may take to end, in ms: a worker takes its stack down. */
export const GRACE_MS = 2 * timeout('tearDown');

/** A container of a service, as the engine describes it; dockerode does not type it. */
export interface SwarmTask {
  ServiceID: string;
  NodeID: string;
  CreatedAt: string;
  /** `Timestamp` is that of its last change. */
  Status: { State: string; Timestamp: string; Err?: string };
}

/**
 * Removes a service of a Swarm, and waits until its containers have ended. One that is already gone is no error.
 * @throws EnvironmentError `WAIT_TIMEOUT` if one does not end; a node that is down for example.
 */
export async function removeService(docker: Docker, id: string): Promise<void> {
  await found(docker.getService(id).remove());
  const look = async () => {
    const left = ((await docker.listTasks()) as SwarmTask[]).filter(({ ServiceID }) => ServiceID === id);
    return left.length === 0
      ? { done: true as const, value: undefined }
      : { done: false as const, saw: left.map(({ NodeID, Status }) => `${NodeID}: ${Status.State}`).join(', ') };
  };
  await waitFor(look, { what: 'the workers to end', timeoutMs: 2 * GRACE_MS, intervalMs: 500 });
}

/**
 * Removes the services of runs whose process is dead, from the Swarm that this engine manages. `all` also removes those
 * of other hosts. Returns how many.
 */
export async function sweepServices(
  { docker, swarmAddress }: Pick<Engine, 'docker' | 'swarmAddress'>,
  { all }: { all: boolean } = { all: false },
): Promise<number> {
  if (swarmAddress === null) return 0;
  const ours = await docker.listServices({ filters: { label: [`${PROJECT_LABEL}=${PROJECT}`] } });
  const dead = ours.filter(({ Spec }) => {
    const owner = parseRunLabel(Spec?.Labels?.[RUN_LABEL] ?? '');
    const state = owner === null ? 'unknown' : ownerState(owner);
    return state === 'dead' || (all && state === 'unknown');
  });
  for (const { ID } of dead) await removeService(docker, ID);
  return dead.length;
}
