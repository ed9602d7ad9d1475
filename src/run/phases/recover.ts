import { nameWait } from '../../core/open-waits.js';
import { sleep } from '../../core/wait.js';
import { hasUsersProxy } from '../../scenario/file/users-proxy.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import { awaitLateOutage } from '../load/late-outage.js';
import { awaitAnswers } from '../load/outlast-rto.js';
import { awaitReads, awaitRoutes, safeRoutes } from '../load/route-proof.js';
import type { ClusterView } from '../observe/view.js';
import type { RunState } from '../run-state.js';
import { awaitCondition, recovery } from '../steps/conditions.js';
import type { UnderLoad } from './start-load.js';

/**
 * Heals all faults, and waits for the cluster, its routes and its clients. Returns whether the cluster is whole.
 * @param readBefore The last read before the faults.
 */
export async function recover(run: RunState, loaded: UnderLoad, readBefore: ClusterView['lastRead']): Promise<boolean> {
  const { clock, view, signal } = run;
  const { scenario } = run.options;
  const { target, parts, stack, workload, actions, waits } = loaded;
  const patient = { ...waits, view, listUnanswered: workload.listUnanswered };
  await actions.heal('all');
  let isWhole = await awaitRecovered(run, loaded);
  const wholeMs = clock.now();
  const hasReplica = waits.stuckNode() === null || Object.keys(stack.targets.direct).length > 2;
  if (isWhole && hasReplica && hasUsersProxy(scenario.stack)) await awaitReads(readBefore, view, waits);
  await awaitRoutes(safeRoutes(scenario.stack, stack.cluster.topology), view, 'routes', waits);
  await sleep(scenario.after.ms, signal);
  if (isWhole && (await awaitLateOutage(scenario, patient, wholeMs))) isWhole = await awaitRecovered(run, loaded);
  if (isWhole) await nameWait({ what: 'answers to all sessions' }, () => awaitAnswers(scenario, patient));
  await target.readNewLeader?.();
  const settledMs = clock.now();
  for (const part of parts) await part.beforeDrain?.(stack);
  // The clients may have taken long to stop.
  if (isWhole && (await awaitLateOutage(scenario, patient, settledMs))) isWhole = await awaitRecovered(run, loaded);
  return isWhole;
}

/** Waits until the cluster is whole. Returns false if it was not in time. */
export function awaitRecovered({ options, view, clock }: RunState, { stack, waits }: UnderLoad): Promise<boolean> {
  return withoutApplyDelay(options.settings, stack.targets, () =>
    awaitCondition('recovered', 'recovered', recovery(stack.cluster, { view, clock }, waits.stuckNode), waits),
  );
}
