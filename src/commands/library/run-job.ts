import { resolve } from 'node:path';
import { wallNow } from '../../core/clock.js';
import { freshSeed } from '../../core/random.js';
import type { Job, JobContext } from '../../run/jobs/job.js';
import { createPool, LocalExecutor } from '../../run/jobs/local.js';
import { createRunDirectory, type RunDirectory } from '../../run/output/directory.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';
import { prepareEngine } from '../../run/stack/prepare-engine.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Request } from '../request/request.js';
import { reserveSlot } from './cluster-slot.js';
import { stateDirectory } from '../../core/paths.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { readHost } from '../../infra/setup/host.js';
import { withLock } from '../../core/machine-lock.js';
import { setupSteps } from '../../infra/setup/setup.js';
import { firstError, StepFlow, type StepLogger } from '../../infra/setup/setup-flow.js';
import type { RunScenarioOptions } from './options.js';
import type { RunOutcome } from './outcome.js';
import { startReaper } from './reaper.js';
import { askToGiveWay, type SharedPool } from './shared-pool.js';

/** The options that are no part of a request. */
export type CallOptions = Pick<RunScenarioOptions, 'out' | 'seed' | 'signal' | 'onEvent' | 'log' | 'install'> & {
  shared?: SharedPool | undefined;
};

/** Makes a job. On a user's cluster it is called again with that cluster's stack. */
export type JobFactory = (place: Pick<Job, 'out' | 'seed'>, userStack?: Scenario['stack']) => Promise<Job>;

interface ReadyOptions {
  /** Whether to allow installing packages and starting an engine. Images are pulled and built in any case. */
  install: boolean;
  log: (line: string) => void;
  signal: AbortSignal;
}

const ignore = (): void => undefined;

/** Checks a job, waits for a free slot, provides the engine and the images, and runs the job. */
export async function runJob(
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
  const reapers: (() => void)[] = [];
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
    const createDirectory = (): RunDirectory => {
      const created = createRunDirectory(job.out, job.scenario.name, job.seed, wallNow());
      // On hosts, the guard heals.
      if (ready.engine)
        reapers.push(
          startReaper({ isAttached: execution.attach, attachTo: execution.attachTo, directory: created.path }),
        );
      return created;
    };
    const { result, events, directory, failure } = await executor.run({ ...job, createDirectory }, () => view);
    return { result, events, directory, failure };
  } finally {
    for (const dismiss of reapers) dismiss();
    await Promise.resolve(shared ? undefined : executor?.close()).finally(release);
  }
}

/**
 * Makes sure that the engine and the images are there.
 * @throws EnvironmentError for the first thing that is missing and may not or cannot be installed, with a hint.
 */
async function makeReady({ install, log, signal }: ReadyOptions): Promise<void> {
  // Set-up would start an installed engine. A test suite that did not ask for that gets an error instead.
  if (!install) await connectEngine();
  const host = readHost();
  const steps = setupSteps({ ...host, mayInstall: install && host.mayInstall }, stateDirectory(), signal);
  const loggerOf = (name: string): StepLogger => ({
    info: (line) => log(`${name}: ${line}`),
    debug: (line) => log(line),
  });
  const onWait = () => log('another set-up is running; waiting for it');
  const results = await withLock('setup', onWait, () => new StepFlow(steps, { dry: false }).runAll(loggerOf));
  const failed = firstError(results);
  if (failed) throw failed;
}
