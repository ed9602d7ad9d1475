import { withoutApplyDelay } from '../config/apply-delay.js';
import { readAllLedgers } from '../load/final-read.js';
import { stamp, type RunState } from '../run-state.js';
import { awaitPreemption } from '../steps/await-preemption.js';
import { listLastingParameters } from '../steps/change.js';
import { awaitCaughtUp } from '../steps/conditions.js';
import type { UnderLoad } from './start-load.js';

/** Stops the load, and lets the replicas catch up. Returns the nodes that are not waited for. */
export async function drain(run: RunState, { stack, workload, waits }: UnderLoad, isWhole: boolean): Promise<string[]> {
  await workload.drain();
  // These have had all the time of the recovery.
  const down = isWhole ? [] : [...run.view.silentNodes, ...(await listFailing(run))];
  await withoutApplyDelay(run.options.settings, stack.targets, () => awaitCaughtUp(stack.targets, waits, down));
  return down;
}

async function listFailing({ options, recorder }: RunState): Promise<string[]> {
  const { listFailingReplicas } = await import('../../verdict/checks/failed-already.js');
  return listFailingReplicas(options.scenario, recorder.events);
}

/** Records the ledger of every node, and what the faults have left behind. */
export async function readFinalState(
  run: RunState,
  { target, parts, stack }: UnderLoad,
  down: string[],
): Promise<void> {
  await readAllLedgers(stack.targets, run.clock, run.record, listLastingParameters(run.options), down);
  for (const part of parts) await part.afterFinalRead?.(stack);
  const items = await stack.injector.leftovers();
  run.record({ kind: 'leftovers', ...stamp(run, 'runner'), items });
  if (target.outlivesRun) await awaitPreemption(run, stack.cluster);
}
