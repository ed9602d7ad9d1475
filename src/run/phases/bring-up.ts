import { separateProbe } from '../load/client-ports.js';
import { targetsOf } from '../load/targets.js';
import type { ReadyStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';
import { obtainStack } from '../stack/obtain-stack.js';
import type { RunningStack } from '../stack/start-stack.js';
import type { Admitted } from './admit.js';

/** Starts or takes the cluster, and makes it ready for the load. `onRunning` gets it before it is ready. */
export async function bringUp(
  run: RunState,
  { target, parts }: Admitted,
  onRunning: (stack: RunningStack) => void,
): Promise<ReadyStack> {
  const stack = await obtainStack(run, onRunning);
  const { cluster } = stack;
  target.onCluster?.(cluster);
  const targets = await separateProbe(run, cluster, targetsOf(cluster, run.options.scenario.stack.routes));
  const ready = { ...stack, targets, remotes: target.remotesOf(cluster) };
  for (const part of parts) await part.stackReady?.(ready);
  return ready;
}
