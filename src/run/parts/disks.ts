import { timeout } from '../../core/timeouts.js';
import { DISK_PROGRAM, keeperOf } from '../../infra/docker/disk-keeper.js';
import { execute } from '../../infra/docker/exec.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { RunState } from '../run-state.js';
import type { PartHooks } from './part.js';

/** Flushes the set-up to the disks. In production it is old, so a power loss must not take the tables themselves. */
export function flushDisks({ options: { engine }, signal }: RunState): PartHooks {
  return {
    stackReady: async ({ cluster }) => {
      const limits = { timeoutMs: timeout('recovered'), signal };
      await execute(requireDocker(engine).docker, keeperOf(cluster.runId), [DISK_PROGRAM, 'flush'], {
        ...limits,
        isPublic: true,
      });
    },
  };
}
