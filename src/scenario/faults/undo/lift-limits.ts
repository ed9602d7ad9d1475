import { containerOf } from '../../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from './define-undo.js';

/** The body of POST /containers/(id)/update of the engine. */
export type ContainerLimits =
  | { CpuPeriod: number; CpuQuota: number }
  | { NanoCpus: number }
  | { Memory: number; MemorySwap: number };

export interface LiftLimits {
  undo: 'lift-limits';
  /** The limits from before the fault, or equivalent ones where there were none. */
  update: ContainerLimits;
}

/** Sets the CPU or memory limits of a container as they were before. */
export const liftLimits = defineUndo<LiftLimits>({
  name: 'lift-limits',
  order: 'any-time',
  undo: async (remotes, record) => {
    if ((await remotes.remoteOf(record.ref).state()).isGone) return 'the container is gone';
    await containerOf(remotes, record).container.update(record.update);
    return 'its limits are those from before';
  },
  leftover: nothingLeft,
});
