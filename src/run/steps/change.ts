import { listCertainParameters } from '../config/pass-through-settings.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { BoundOperation } from '../../scenario/steps/actions.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import type { RunOptions, RunState } from '../run-state.js';
import type { StackRequest } from '../stack/stack-pool.js';
import type { PassThroughSettings } from '../../cluster/components/settings.js';

/** The code of the error of a change before the load. */
export const CHANGE_FAILED = 'CHANGE_FAILED';

/** Whether a step makes the scenario's change. Otherwise it is made before the load. */
function changesUnderLoad({ steps }: Scenario): boolean {
  return steps.some((step) => 'change' in step);
}

/**
 * The parameters that the members must still have at the end of a run. Those that its change sets are compared with
 * their new values at `verify-settings` instead.
 */
export function listLastingParameters({
  scenario,
  settings: { passThrough },
  topology,
}: Pick<RunOptions, 'scenario' | 'settings' | 'topology'>): PassThroughSettings['postgresql'] {
  const { before, after } = (changesUnderLoad(scenario) && scenario.change) || {};
  const all = Object.entries(passThrough ? listCertainParameters(passThrough.postgresql, passThrough, topology) : {});
  return Object.fromEntries(all.filter(([name]) => before?.postgresql?.[name] === after?.postgresql?.[name]));
}

/** The stack to bring up. One with a change starts without it, and is shared by the runs that have the same change. */
export async function requestOf({ scenario, topology, settings, seed }: RunOptions): Promise<StackRequest> {
  const { change, stack } = scenario;
  if (!change) return { topology, settings, seed, fresh: stack.fresh };
  const after = await resolveStack(change.after);
  return {
    ...(await resolveStack(change.before)),
    seed,
    fresh: stack.fresh || changesUnderLoad(scenario),
    change: JSON.stringify([change.operations, after.topology.composeFile, after.settings]),
  };
}

/** The operations of the scenario's change, ready to run on this cluster. @throws UsageError without a change. */
export async function operationsOf(run: RunState, cluster: Cluster): Promise<BoundOperation[]> {
  const { options } = run;
  const { change } = options.scenario;
  if (!change || options.project) throw new UsageError('expected a scenario with a `change`, on a stack of its own');
  // A stored runbook is a scenario that `run` takes. Only such a scenario loads the code for it.
  const { prepareOperations } = await import('../rehearsal/rehearse.js');
  return prepareOperations(run, cluster, change);
}

/** Makes the change on a new stack, unless a step does. @throws EnvironmentError `CHANGE_FAILED` */
export async function changeBeforeLoad(run: RunState, cluster: Cluster): Promise<void> {
  const { scenario } = run.options;
  if (!scenario.change || changesUnderLoad(scenario)) return;
  for (const operation of await operationsOf(run, cluster)) {
    await operation.carryOut().catch((cause: unknown) => {
      const message = `the change failed at ${operation.label}: ${messageOf(cause)}`;
      throw new EnvironmentError(message, { code: CHANGE_FAILED, cause });
    });
  }
}
