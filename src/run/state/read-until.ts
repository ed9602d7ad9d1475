import type { StateReading } from '../../cluster/state/reading.js';
import { sleep } from '../../core/wait.js';
import { stateOf } from '../../targets/shared/state.js';
import type { FoundProject } from '../../targets/shared/target.js';
import type { RunState } from '../run-state.js';

const AGAIN_MS = 2000;

/** Returns the first reading that is final, or else the last one before the deadline. */
export async function readUntil(
  project: FoundProject,
  { clock, signal, waitMs }: Pick<RunState, 'clock'> & { signal?: AbortSignal; waitMs: number },
  isFinal: (state: StateReading) => boolean,
): Promise<StateReading> {
  const deadlineMs = clock.now() + waitMs;
  for (;;) {
    const state = await stateOf(project);
    if (isFinal(state) || clock.now() >= deadlineMs) return state;
    await sleep(AGAIN_MS, signal);
  }
}
