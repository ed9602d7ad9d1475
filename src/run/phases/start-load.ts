import type { Actions } from '../../scenario/steps/actions.js';
import { allowanceForData } from '../data/database.js';
import { observeAndLoad } from '../load/observe-and-load.js';
import { areWritesDown, findMeasuredUntilMs } from '../load/outlast-rto.js';
import { awaitRoutes } from '../load/route-proof.js';
import { awaitFirstRead, awaitFirstWrite } from '../load/steady.js';
import type { LoadedStack, ReadyStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';
import type { ConditionContext } from '../steps/conditions.js';
import { VerdictFollower } from '../steps/follow-verdict.js';
import type { HaCycleContext } from '../steps/ha-cycle.js';
import { startActions } from '../steps/start-actions.js';
import { followStuckNode } from '../steps/stuck-node.js';
import type { RunTarget } from '../target/target.js';
import type { Admitted } from './admit.js';

/** A route without an acknowledged write for this long is down, even under the slowest load. */
const SILENT_MS = 3000;

/** A run whose cluster is observed and under load. */
export interface UnderLoad extends Admitted, Pick<Awaited<ReturnType<typeof observeAndLoad>>, 'workload' | 'loop'> {
  stack: LoadedStack;
  actions: Actions;
  /** What every wait for a state of the cluster needs. */
  waits: ConditionContext & Required<Pick<ConditionContext, 'stuckNode'>>;
}

/** Starts the observers and the load, and waits until every route has served it. */
export async function startLoad(run: RunState, { target, parts }: Admitted, ready: ReadyStack): Promise<UnderLoad> {
  const { clock, record, signal, recorder, view } = run;
  const { scenario } = run.options;
  const { injector, workload, loop } = await observeAndLoad(run, ready);
  const stack = { ...ready, injector };
  const actions = startActions(run, stack, target.readNewLeader);
  const waits = {
    clock,
    record,
    signal,
    allowanceMs: () => allowanceForData(recorder.events),
    timeouts: { failover: scenario.failoverTimeout?.ms, recovered: scenario.recoveryTimeout?.ms },
    stuckNode: followStuckNode(scenario, recorder, clock),
    isDecided: followVerdict(run, target, loop),
  };
  await awaitFirstWrite(view, signal);
  await awaitFirstRead(run);
  await awaitRoutes(scenario.stack.routes, view, 'firstWrite', waits);
  for (const part of parts) await part.loadStarted?.(stack);
  return { target, parts, stack, workload, loop, actions, waits };
}

function followVerdict(run: RunState, target: RunTarget, timers: HaCycleContext): ConditionContext['isDecided'] {
  const { clock, recorder, view } = run;
  const { scenario } = run.options;
  const follower = new VerdictFollower(scenario, recorder, clock, timers);
  recorder.subscribe(follower.follow);
  const isMeasuring = (): boolean =>
    areWritesDown(view, clock.now() - SILENT_MS, view.safeRoutes) &&
    clock.now() < findMeasuredUntilMs(scenario, view, view.safeRoutes);
  return async (what) => target.mayEndWait(what, isMeasuring) && follower.isDecided();
}
