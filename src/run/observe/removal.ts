import { EnvironmentError } from '../../core/errors.js';
import { CONTAINER_REMOVED, describeRemoval, findRemoval } from '../../verdict/measure/harness/removal.js';
import type { RunState } from '../run-state.js';

/** Ends the run as soon as a node's container is removed from outside: no heal can bring that node back. */
export function watchRemovals({ recorder, crash }: Pick<RunState, 'recorder' | 'crash'>): void {
  recorder.subscribe((event) => {
    const removal = event.kind === 'container' && event.action === 'destroy' && findRemoval(recorder.events);
    if (!removal) return;
    const hint = 'Run it again. Do not use `docker rm` or `docker container prune` while a run goes on.';
    crash(new EnvironmentError(describeRemoval(removal), { code: CONTAINER_REMOVED, hint }));
  });
}
