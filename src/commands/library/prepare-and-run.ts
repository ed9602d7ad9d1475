import { resolve } from 'node:path';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { asChaosError, ChaosError, InterruptedError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import type { Job, JobContext } from '../../run/jobs/job.js';
import { createPool, LocalExecutor } from '../../run/jobs/local.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';
import { prepareEngine } from '../../run/stack/prepare-engine.js';
import type { Scenario, ScenarioInput } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import type { Request } from '../request/request.js';
import { reserveSlot } from './cluster-slot.js';
import { makeReady } from './make-ready.js';
import type { RunScenarioOptions } from './options.js';
import { askToGiveWay, type SharedPool } from './shared-pool.js';
import type { RunOutcome } from './outcome.js';

/** The options that are no part of a request. */
type CallOptions = Pick<RunScenarioOptions, 'out' | 'seed' | 'signal' | 'onEvent' | 'log' | 'install'> & {
  shared?: SharedPool | undefined;
};

/** Makes a job. On a user's cluster it is called again with that cluster's stack. */
type JobFactory = (place: Pick<Job, 'out' | 'seed'>, userStack?: Scenario['stack']) => Promise<Job>;

const ignore = (): void => undefined;

/** Runs a scenario with the choices of a request. @throws as runScenario */
export function runRequest(
  source: string | ScenarioInput,
  request: Request,
  options: CallOptions,
): Promise<RunOutcome> {
  const makeJob: JobFactory = async (place, userStack) => {
    // The routes of a user's cluster are known only with its stack.
    const routes = request.target && !userStack ? undefined : request.stack.routes;
    const choices = { ...request.stack, routes, userStack, checksVersions: true };
    if (typeof source === 'string') return prepareJob(source, { ...choices, ...place });
    const scenario = await loadToRun(source, choices);
    return { scenario, ...(await resolveStack(scenario.stack)), ...place };
  };
  return prepareAndRun(makeJob, request, options);
}

/** Checks a job, provides the engine and the images, and runs it. @throws as runScenario */
export async function prepareAndRun(makeJob: JobFactory, request: Request, options: CallOptions): Promise<RunOutcome> {
  const { signal, log = ignore } = options;
  const interrupted = new AbortController();
  const interrupt = () => {
    const reason: unknown = signal?.reason;
    interrupted.abort(reason instanceof ChaosError ? reason : new InterruptedError('its caller'));
  };
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt);
  try {
    return await runJob(makeJob, request, options, { log, signal: interrupted.signal });
  } catch (error) {
    throw asChaosError(error);
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}

async function runJob(
  makeJob: JobFactory,
  { target, execution }: Request,
  options: CallOptions,
  context: JobContext,
): Promise<RunOutcome> {
  const { out = 'reports', seed = freshSeed(), install = false, onEvent = ignore, shared } = options;
  const place = { out: resolve(out), seed };
  const checked = await makeJob(place);
  context.signal.throwIfAborted();
  if (execution.attach) await askToGiveWay(shared);
  const release = await reserveSlot(context, execution.attach);
  let executor: LocalExecutor | undefined;
  try {
    const isRunning = execution.attach === true || shared?.pool?.hasStack === true;
    if ((!target && !isRunning) || install) await makeReady({ install, ...context });
    // Not withLocalExecutor, which would raise the priority of the caller's process.
    const ready = await prepareEngine(target, runImageNeeds([checked]), context);
    const pool = shared && (shared.pool ??= createPool({ ...context, ...ready }, execution));
    executor = new LocalExecutor({ ...context, ...ready }, { ...execution, reuseStacks: shared !== undefined }, pool);
    const { userStack } = executor;
    if (userStack?.project && target) userStack.project.options = target.options;
    const job = userStack ? await makeJob(place, userStack) : checked;
    const view = { event: onEvent, line: ignore, close: ignore };
    const { result, events, directory, failure } = await executor.run(job, () => view);
    return { result, events, directory, failure };
  } finally {
    await Promise.resolve(shared ? undefined : executor?.close()).finally(release);
  }
}
