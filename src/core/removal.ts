import { EnvironmentError } from './errors.js';

export const CONTAINER_REMOVED = 'CONTAINER_REMOVED';

/** `owner`: a node's name, or "the client shop". */
export function describeRemoval(owner: string): string {
  return `something outside this run removed the container of ${owner}`;
}

export function createRemovalError(owner: string): EnvironmentError {
  const hint = 'Run it again. Do not use `docker rm` or `docker container prune` while a run goes on.';
  return new EnvironmentError(describeRemoval(owner), { code: CONTAINER_REMOVED, hint });
}

/** Returns the removal that has caused an error, or else that error. */
export function preferRemoval(error: unknown): unknown {
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if (cause instanceof EnvironmentError && cause.code === CONTAINER_REMOVED) return cause;
  return error;
}
