import { withoutApplyDelay } from '../config/apply-delay.js';
import { changeBeforeLoad, requestOf } from '../steps/change.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { StackRequest } from './stack-pool.js';
import { awaitCaughtUp, awaitWhole, type ConditionContext } from '../steps/conditions.js';
import { startStack, type RunningStack } from './start-stack.js';
import { runStartOf } from '../output/run-start.js';
import { createTables, emptyConsumers, resetTables } from '../load/tables.js';
import { targetsOf, type Targets } from '../load/targets.js';
import { resetRouters, settleRouters } from '../../cluster/components/routers.js';
import { EnvironmentError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { reconfigure } from '../config/reconfigure.js';
import { eachSite } from '../../cluster/components/sites.js';
import { stamp, type RunState } from '../run-state.js';
import { createLogSaver } from './save-log.js';
import { openSuperuserSession } from '../load/superuser-session.js';
import { requireNoSubscriber } from '../../scenario/workload/subscribers.js';
import { retry } from '../../core/wait.js';

/**
 * Returns a shared stack, renewed if it was used, or a stack of its own, which is released last. `onRunning` gets it
 * before it is prepared for the load.
 */
export async function obtainStack(
  run: RunState,
  onRunning: (stack: RunningStack) => void,
): Promise<RunningStack & { used: boolean }> {
  const { engine, stacks, scenario, settings, attach, liveSteps } = run.options;
  const request = { ...(await requestOf(run.options)), signal: run.signal, saveLog: createLogSaver(run) };
  // A stack that lacks a node serves no further run, and this one cannot be replaced.
  if (attach && scenario.expect.rejoin === 'never') request.fresh = true;
  const hasOtherClients = attach === true || liveSteps !== undefined;
  const stack = stacks ? await stacks.get(request) : { ...(await startDedicatedStack(run, request)), used: false };
  onRunning(stack);
  run.record({ ...runStartOf(run.options, stack, run.startedAt), ...stamp(run, 'runner') });
  if (!stack.used) await changeBeforeLoad(run, stack.cluster);
  const targets = targetsOf(stack.cluster, scenario.stack.routes);
  // The subscriber that a stack has of its own is meant to get the tables.
  if (attach && targets.consumers.length === 0) await requireSafeTables(targets);
  await withoutApplyDelay(settings, targets, async (hasDelay) => {
    if (stack.used) await renewStack(requireDocker(engine), stack.cluster, { settings, targets, hasOtherClients }, run);
    else await createTables(targets);
    if (hasDelay && !stack.used) await awaitCaughtUp({ ...targets, consumers: [] }, run);
  });
  // Patroni promotes no replica before it has named the synchronous standbys, which takes two HA cycles.
  if (!stack.used && settings.synchronousMode !== false) await awaitWhole(stack.cluster, run.signal);
  return stack;
}

/** The user may have made publications on the stack of `up`. @throws as requireNoSubscriber */
async function requireSafeTables(targets: Targets): Promise<void> {
  const sessions = Object.keys(targets.direct).map((node) => openSuperuserSession(targets, node));
  try {
    await requireNoSubscriber({
      database: Object.values(targets.direct)[0]?.database ?? '',
      schemas: ['patroni_chaos'],
      query: async (text) =>
        (await Promise.all(sessions.map((one) => retry('the publications and slots', () => one.query(text))))).flat(),
      describeChoice: 'Publish only your own tables or schemas, or run without --attach.',
    });
  } finally {
    await Promise.all(sessions.map((session) => session.close()));
  }
}

function startDedicatedStack(run: RunState, { topology, settings, saveLog }: StackRequest): Promise<RunningStack> {
  const { engine, images, seed, keep, project, scenario } = run.options;
  const firstLeader = scenario.stack.project?.leader;
  const options = { engine, images, topology, settings, keep, seed, project, signal: run.signal, crash: run.crash };
  return startStack({ ...options, firstLeader, saveLog }, run.cleanup, (items) =>
    run.record({ kind: 'leftovers', ...stamp(run, 'engine'), items }),
  );
}

/**
 * Makes a used stack like a new one: proxies reset, all replicas streaming, an empty ledger on every member. With
 * `hasOtherClients`, their sessions are left alone, so the proxies must have their settings already.
 * @throws EnvironmentError `STACK_UNFIT`
 */
async function renewStack(
  engine: Engine,
  cluster: Cluster,
  { settings, targets, hasOtherClients }: { settings: StackSettings; targets: Targets; hasOtherClients: boolean },
  context: ConditionContext,
): Promise<void> {
  const { signal } = context;
  if (!hasOtherClients) await resetRouters(engine, cluster, settings, signal);
  await awaitWhole(cluster, signal);
  await Promise.all(eachSite(cluster).map((site) => reconfigure(site, settings, signal)));
  // If synchronous mode was just switched on, Patroni has yet to name a standby.
  await awaitWhole(cluster, signal);
  // The previous run may have restarted a proxy, or moved the leader.
  await settleRouters(cluster, signal);
  await resetTables(targets, hasOtherClients);
  if (await awaitCaughtUp(targets, context)) return emptyConsumers(targets);
  throw new EnvironmentError('the replicas did not replay the new tables in time', { code: 'STACK_UNFIT' });
}
