import { raiseOwnPriority } from '../../core/priority.js';
import type { ImageNeeds } from '../../infra/setup/stack-images.js';
import { prepareEngine, type ReadyEngine } from '../stack/prepare-engine.js';
import { runScenario, type RunOutcome } from '../run.js';
import { attachStack } from '../stack/attach-stack.js';
import { isFit, StackPool, type StackRequest } from '../stack/stack-pool.js';
import type { StartOptions } from '../stack/start-stack.js';
import type { Cleanup } from '../../core/cleanup.js';
import type { Executor, Job, JobContext, JobListener, JobOutcome } from './job.js';
import { inSharingOrder } from './order.js';
import { isExcusedByMachine } from './repeats.js';
import { hasData } from '../../scenario/file/data.js';
import type { NamedTarget } from '../../targets/shared/target.js';
import type { StateLog } from '../state/log.js';
import type { ServiceConsent } from '../../scenario/file/commands.js';
import { hasTag } from '../../verdict/checks/index.js';

export interface LocalOptions extends ServiceConsent {
  /** Jobs share a stack while it is fit. Otherwise each run has its own. */
  reuseStacks?: boolean | undefined;
  /** Jobs run on the stack that `up` left running. */
  attach?: boolean | undefined;
  /** The name of that stack. It is needed only if several are running. */
  attachTo?: string | undefined;
  /** Leave the stack of each run running. */
  keep?: boolean | undefined;
  /** Stop after the first job that does not pass. */
  bail?: boolean | undefined;
  /** Whether `sql` and `exec` steps may run; by default they may, except on a user's project. */
  allowCommands?: boolean | undefined;
}

export interface LocalOutcome extends JobOutcome, RunOutcome {
  /** Number of its shared stack, from 1; 0 if it shared none. */
  stack: number;
}

/** Runs jobs in this process, one at a time. Only this class decides about sharing stacks and repeating runs. */
export class LocalExecutor implements Executor {
  readonly userStack: Executor['userStack'];
  readonly findProject: Executor['findProject'];
  readonly state: StateLog | undefined;
  private stackGroup: Job['stackGroup'];

  constructor(
    private readonly context: ReadyEngine & JobContext,
    private readonly options: LocalOptions,
    private readonly stacks = createPool(context, options),
    private readonly carryOut = runScenario,
  ) {
    this.userStack = context.project?.stack;
    this.findProject = context.project?.find;
    this.state = context.project?.state;
  }

  async runAll<J extends Job>(jobs: readonly J[], { openView, onEnd }: JobListener<J, LocalOutcome>): Promise<void> {
    for (const job of this.sharesStacks ? inSharingOrder(jobs) : jobs) {
      const outcome = await this.run(job, openView);
      await onEnd(job, outcome);
      if (this.options.bail && outcome.result.verdict !== 'pass') return;
    }
  }

  /** Runs a job, and once more if the machine made it inconclusive. @throws as `runAll` */
  async run<J extends Job>(job: J, openView?: JobListener<J>['openView']): Promise<LocalOutcome> {
    const { project, signal, log } = this.context;
    const first = await this.runOnce(job, openView, false);
    // A repeat would break the user's own cluster more often than asked, or leave a second stack running.
    if (project || this.options.keep || signal.aborted || !isExcusedByMachine(first)) return first;
    if (job.isRepeatedByCaller) return first;
    // The caller's own steps cannot be taken again.
    if (job.liveSteps) return first;
    const repeatedAfter = first.result.cause ?? first.result.verdict;
    log(`${job.scenario.name} is repeated once: ${repeatedAfter}`);
    return { ...(await this.runOnce(job, openView, true)), repeatedAfter };
  }

  /** Takes down the shared stack. The next job gets a new one. */
  releaseStack(): Promise<void> {
    return this.stacks.replace();
  }

  /** Takes down the shared stack, and what was started of the user's project. */
  async close(): Promise<void> {
    await this.stacks.close();
    await this.context.project?.close?.();
  }

  private get sharesStacks(): boolean {
    return (this.options.reuseStacks === true || this.options.attach === true) && !this.context.project;
  }

  private async runOnce<J extends Job>(
    job: J,
    openView: JobListener<J>['openView'],
    isRepeat: boolean,
  ): Promise<LocalOutcome> {
    const { engine, images, signal } = this.context;
    signal.throwIfAborted();
    const project = await this.context.project?.findFor(job);
    const stacks = this.sharesStacks ? this.stacks : undefined;
    // A new stack would have to load it again.
    const keepsData = hasData(job.scenario.stack);
    if (job.stackGroup !== this.stackGroup && !keepsData) await stacks?.replace();
    this.stackGroup = job.stackGroup;
    const { keep = false, allowCommands, attach, app, isQueued } = this.options;
    const consent = { allowCommands, app, isQueued };
    const where = { engine, images, project, stacks, keep, attach, ...consent, stateListener: this.state };
    const directory = job.createDirectory?.(isRepeat);
    const view = await openView?.(job);
    try {
      const warn = (text: string): void => (view ? view.line(text) : this.context.log(text));
      const onEvent = view ? { onEvent: view.event } : {};
      const outcome = await this.carryOut({ ...job, ...where, ...onEvent, directory, signal, warn });
      // In full, with the last log lines of a node that did not come up; the summary has only the first line.
      const isInSummary = outcome.result.interrupted || outcome.result.noCluster !== undefined;
      if (outcome.failure && !isInSummary) view?.line(`error: ${outcome.failure.message}`);
      // The stack of `up` is only given back by this, so that other processes get their turn.
      if (attach || !servesNextRun(job, outcome)) await stacks?.replace();
      // A run that passes must not end with exit code 0 while clients are cut off.
      const cutOff = outcome.result.verdict === 'fail' ? null : (this.state?.findCutOff() ?? null);
      return { ...outcome, failure: outcome.failure ?? cutOff, stack: this.stacks.number };
    } finally {
      view?.close();
    }
  }
}

/** The pool of an executor with these options. */
export function createPool(
  { engine, images, signal, log }: ReadyEngine & JobContext,
  { attach, attachTo }: LocalOptions,
): StackPool {
  const start = attach
    ? (request: StartOptions & StackRequest, cleanup: Cleanup) =>
        attachStack({ ...request, name: attachTo }, cleanup, log)
    : undefined;
  return new StackPool({ engine, images, signal }, log, start);
}

function servesNextRun({ scenario, liveSteps }: Job, outcome: RunOutcome): boolean {
  // Tests that share a cluster count on its addresses and their tables, so it stays for as long as it is healthy.
  if (liveSteps) return isFit({ ...outcome, events: outcome.events.filter(({ kind }) => kind !== 'step') });
  // A cluster that failed this run may fail the next one for the same reason.
  // A new twin would be just as slow, and would need its bring-up and the runbook again.
  const isCostly = hasData(scenario.stack) || scenario.isBuiltIn === true;
  const hasFailed = outcome.result.verdict === 'fail' && !(isCostly && wasOnlySlow(outcome));
  return !hasFailed && isFit(outcome);
}

/** Whether all that failed is about time, and says nothing against the state of the cluster. */
function wasOnlySlow({ result }: RunOutcome): boolean {
  return result.checks.every(({ name, verdict }) => verdict !== 'fail' || hasTag(name, 'speed'));
}

/** Calls `use` with an executor whose engine has the images for `needs`. @throws as prepareEngine */
export async function withLocalExecutor<T>(
  { target, execution }: { target?: NamedTarget | undefined; execution: LocalOptions },
  { needs, ...context }: JobContext & { needs: readonly ImageNeeds[] },
  use: (executor: LocalExecutor) => Promise<T>,
): Promise<T> {
  raiseOwnPriority();
  const executor = new LocalExecutor({ ...context, ...(await prepareEngine(target, needs, context)) }, execution);
  try {
    return await use(executor);
  } finally {
    await executor.close();
  }
}
