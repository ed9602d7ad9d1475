import { z } from 'zod';
import { ChaosError, EnvironmentError, ExitCode, InterruptedError, UsageError } from '../../core/errors.js';
import { formatDuration } from '../../core/units.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunState } from '../../run/run-state.js';
import type { ReadyStack } from '../../run/parts/part.js';
import { CommitLoop } from '../../scenario/faults/commits/lose-each.js';
import { checkScenario, type StackContext } from '../../scenario/file/check.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { clusterScenario } from './cluster-scenario.js';
import type { ClusterOptions, StepInput, TestCluster } from './cluster.js';
import { connectionStringsOf } from './connection-strings.js';
import { MeasuredFunctions } from './measured-functions.js';
import type { RunOutcome } from './outcome.js';
import { isAttached, parseMethodOptions } from './parse-options.js';
import { prepareAndRun } from './prepare-and-run.js';
import { readError } from './read-error.js';
import type { SharedPool } from './shared-pool.js';
import type { SpelledCluster } from './spelling.js';
import { StepQueue } from './step-queue.js';
import { collectFailures, type ReportErrors } from './test-failures.js';

/** A stack that is already running has warm caches, and its user is waiting. */
const ON_WARM_STACK = { steady: '500ms', after: '500ms' };

/** A run that waits for its steps. */
interface WaitingRun {
  run: RunState;
  stack: ReadyStack;
  context: StackContext;
  queue: StepQueue;
  functions: MeasuredFunctions;
  running: Promise<RunOutcome>;
  reportErrors: ReportErrors;
}

/**
 * Starts a real cluster for your own code, and resolves when it takes writes. End it with `finish` or `stop`, or
 * declare it with `await using`.
 * @throws ChaosError as `runScenario` does, and when the cluster does not come up. Nothing is left running then.
 */
export async function startCluster<
  Word extends string = string,
  Time extends string = string,
  Bound extends string = string,
>(options: SpelledCluster<ClusterOptions, Time, Word, Bound> = {}): Promise<TestCluster> {
  return (await openCluster(options)).cluster;
}

/** A cluster, with what a fixture has to know of its run. */
export interface OpenCluster {
  cluster: TestCluster;
  reportErrors: ReportErrors;
  hasOpenStep: () => boolean;
  /** Ends all measurements. The run's outcome tells if it has ended meanwhile. */
  stopMeasuring: () => Promise<unknown>;
}

/** As `startCluster`. With `shared`, the stack is that of the pool, and stays there. */
export async function openCluster(options: ClusterOptions, shared?: SharedPool): Promise<OpenCluster> {
  if (shared && options.keep)
    throw new UsageError('a shared cluster cannot be kept: start one with `patroni-chaos up`, and attach to it');
  const isWarm = isAttached(options) || shared?.pool?.hasStack === true;
  const { scenario, request } = await clusterScenario(isWarm ? { ...ON_WARM_STACK, ...options } : options);
  const profile = await loadProfile(scenario.stack.profile);
  const context = { topology: await topologyOf(scenario.stack), profile };
  return new Promise((resolve, reject) => {
    const liveSteps = (run: RunState, stack: ReadyStack): StepQueue => {
      const queue = new StepQueue(run, context);
      const reportErrors = collectFailures(run, running);
      const functions = new MeasuredFunctions(run, stack, queue);
      const cluster = clusterOf({ run, stack, context, queue, functions, running, reportErrors });
      const stopMeasuring = () => Promise.race([functions.stop(), running]);
      resolve({ cluster, reportErrors, hasOpenStep: () => queue.hasOpenStep, stopMeasuring });
      return queue;
    };
    const running = prepareAndRun(
      async (place) => ({ scenario, ...(await resolveStack(scenario.stack)), ...place, liveSteps }),
      request,
      { ...options, shared },
    );
    running.then(throwEnded).catch(reject);
  });
}

function clusterOf(waiting: WaitingRun): TestCluster {
  const { run, stack, queue, functions, running, reportErrors } = waiting;
  const whileRunning = <T>(work: Promise<T>): Promise<T> => Promise.race([work, running.then(throwEnded)]);
  const completed = (step: Promise<HistoryEvent[]>) => whileRunning(step).then(requireReached);
  const step = async (input: StepInput, options?: unknown): Promise<void> => {
    refuseOptions('step', options);
    await completed(queue.add(input));
  };
  let isFinishing = false;
  const stop = async () => {
    // `return cluster.finish()` leaves the scope of `await using` before the run is over.
    if (!isFinishing) run.crash(new InterruptedError('its caller'));
    await reportErrors([]);
  };
  const waitForFailover = async (options?: unknown): Promise<string> => {
    refuseOptions('waitForFailover', options);
    await step({ wait: 'until-failover' });
    await whileRunning(awaitRouted(run));
    return run.view.lastLeader ?? '';
  };
  const members: Omit<TestCluster, keyof ReturnType<typeof connectionStringsOf>> = {
    directory: run.directory.path,
    leader: () => run.view.leader,
    step,
    measure: async (code, options) => {
      const measured = await whileRunning(functions.start(code, options));
      return { stop: () => whileRunning(functions.stop([measured])) };
    },
    switchover: async (options) => {
      const { candidate } = parseMethodOptions('switchover', { candidate: z.string().optional() }, options);
      await step({ fault: 'operation', operation: 'switchover', target: 'leader', candidate });
      return waitForFailover();
    },
    inject: async (fault, options?: unknown) => {
      refuseOptions('inject', options);
      const events = await completed(queue.add(fault));
      return listNodesHit(events);
    },
    loseEachCommitAnswer: async (code, options) => {
      parseMethodOptions('loseEachCommitAnswer', { reset: z.function().optional() }, options);
      const loop = new CommitLoop({ run: code, reset: options?.reset });
      const [ended] = await Promise.allSettled([completed(queue.runLoop(loop))]);
      if (loop.thrown) throw loop.thrown.error;
      if (ended.status === 'rejected') throw ended.reason;
      return loop.lost;
    },
    waitForFailover,
    heal: async (id = 'all') => {
      await completed(id === 'all' ? queue.healAll() : queue.add({ heal: id }));
    },
    waitForRecovery: async (options?: unknown) => {
      refuseOptions('waitForRecovery', options);
      await step({ wait: 'until-recovered' });
    },
    finish: async (test) => {
      const { error } = parseMethodOptions('finish', { error: z.unknown().optional() }, test);
      if (!isFinishing) queue.close(() => functions.stop());
      isFinishing = true;
      const errors = error === undefined || error === null ? [] : [readError(error)];
      return requireFittingExpect(await reportErrors(errors), waiting);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  return Object.assign(connectionStringsOf(stack.targets, run.directory.path), members);
}

/** For a method without options. As a callback of `then` or `map` it gets other arguments, which are no mistake. */
function refuseOptions(method: string, given: unknown): void {
  if (typeof given === 'object' && given !== null && !Array.isArray(given)) parseMethodOptions(method, {}, given);
}

/** The nodes of the injections that began in these events and were not passed over. An armed one takes effect later. */
function listNodesHit(events: readonly HistoryEvent[]): string[] {
  const stages = events.filter((event) => event.kind === 'fault');
  const passedOver = new Set(stages.filter(({ isPassedOver }) => isPassedOver).map(({ injection }) => injection));
  const begun = stages.filter(({ stage, injection }) => stage === 'injecting' && !passedOver.has(injection));
  return begun.map(({ node }) => node);
}

function requireFittingExpect(outcome: RunOutcome, { run, context }: WaitingRun): RunOutcome {
  // An expectation that does not fit may never have been judged.
  const issues = outcome.result.verdict === 'pass' ? checkScenario(run.options.scenario, context) : [];
  if (issues.length === 0) return outcome;
  const lines = issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
  throw new UsageError(lines.join('\n'), { code: 'SCENARIO_INVALID' });
}

function throwEnded({ failure }: RunOutcome): never {
  throw failure ?? new UsageError('the cluster is gone: finish() was called before', { code: 'CLUSTER_FINISHED' });
}

/** A scenario leaves a missed outcome to the judge. The caller's next line relies on it, so here it also throws. */
function requireReached(events: HistoryEvent[]): HistoryEvent[] {
  const stages = events.filter((event) => event.kind === 'step');
  // An earlier step in the background may have ended meanwhile.
  const own = new Set(stages.filter(({ stage }) => stage === 'began').map(({ action }) => action));
  const wrong = stages.find((stage) => own.has(stage.action) && stage.missed !== undefined);
  if (wrong) {
    const message = `${wrong.label}: expected ${wrong.missed}, got ${wrong.outcome}`;
    throw new ChaosError(message, { code: 'STEP_MISSED', exitCode: ExitCode.violated });
  }
  const missed = events.filter((event) => event.kind === 'waited').find(({ reached }) => !reached);
  if (!missed) return events;
  const message = `waited ${formatDuration(missed.t - missed.fromMs)} for "${missed.what}", last saw: ${missed.saw}`;
  throw new EnvironmentError(message, { code: 'WAIT_TIMEOUT' });
}

/**
 * Waits until no proxy sends new sessions to the old leader. HAProxy takes the new one in before it drops the old one,
 * so a test's next query could reach either. A proxy that keeps the old leader is the test's to find, and no error here.
 */
export async function awaitRouted({ view, signal }: Pick<RunState, 'view' | 'signal'>): Promise<void> {
  const what = 'the proxies to drop the old leader';
  const look = (): Seen<undefined> =>
    view.isRoutedToOldLeader ? { done: false, saw: 'it is up' } : { done: true, value: undefined };
  try {
    await waitFor(look, { what, timeoutMs: timeout('proxiesReady'), intervalMs: 50, signal });
  } catch (error) {
    if (!(error instanceof WaitTimeout)) throw error;
  }
}
