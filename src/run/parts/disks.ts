import { timeout } from '../../core/timeouts.js';
import { DISK_PROGRAM, keeperOf } from '../../infra/docker/disk-keeper.js';
import { execute } from '../../infra/docker/exec.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { RunPart } from './part.js';

/** Flushes the set-up to the disks. In production it is old, so a power loss must not take the tables themselves. */
export const flushDisks: RunPart = ({ options: { engine, topology }, signal }) => {
  if (!topology.disks) return null;
  return {
    stackReady: async ({ cluster }) => {
      const limits = { timeoutMs: timeout('recovered'), signal };
      await execute(requireDocker(engine).docker, keeperOf(cluster.runId), [DISK_PROGRAM, 'flush'], {
        ...limits,
        isPublic: true,
      });
    },
  };
};
