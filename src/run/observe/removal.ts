import { createRemovalError } from '../../core/removal.js';
import { findRemoval } from '../../verdict/measure/harness/removal.js';
import type { RunState } from '../run-state.js';

/** Ends the run as soon as a node's container is removed from outside: no heal can bring that node back. */
export function watchRemovals({ recorder, crash }: Pick<RunState, 'recorder' | 'crash'>): void {
  recorder.subscribe((event) => {
    const removal = event.kind === 'container' && event.action === 'destroy' && findRemoval(recorder.events);
    if (removal) crash(createRemovalError(removal.node));
  });
}
