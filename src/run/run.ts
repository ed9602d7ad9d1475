import { clockFrom, newClockOrigin, wallNow, type Clock, type ClockOrigin } from '../core/clock.js';
import { asChaosError, type ChaosError } from '../core/errors.js';
import { seededRandom } from '../core/random.js';
import type { AcceptedConnections } from '../core/accepted-connections.js';
import { Cleanup } from '../core/cleanup.js';
import { sleep } from '../core/wait.js';
import { poolModesIn } from '../components/router-models.js';
import { requireCapabilities } from '../faults/capabilities.js';
import { Injector } from '../faults/injector.js';
import { PollRate } from '../history/poll-rate.js';
import type { HistoryEvent, RunPhase } from '../history/events.js';
import { Recorder } from '../history/recorder.js';
import type { RunResult } from '../judge/run-result.js';
import type { Scenario } from '../scenario/schema.js';
import { isFault, singleSteps } from '../scenario/steps.js';
import { measureEngineClock } from '../docker/engine-clock.js';
import { engineAnswers, type Engine } from '../docker/engine.js';
import type { StackImages } from '../images/images.js';
import type { ResolvedStack } from '../topology/resolve-stack.js';
import { requireVersions } from '../topology/versions.js';
import type { Workload } from '../workload/workload.js';
import { startLoads } from './loads.js';
import { abortReason } from './abort-reason.js';
import { recordBootstrap } from './bootstrap.js';
import { withoutApplyDelay } from './apply-delay.js';
import { awaitCaughtUp, awaitCondition, awaitWhole, recovery, type ConditionContext } from './conditions.js';
import { observeMachine } from './observe/machine.js';
import { explainByMachine } from './busy-machine.js';
import { createRunDirectory, type RunDirectory } from './directory.js';
import { effectiveConfig } from './effective.js';
import { readAllLedgers } from './final-read.js';
import { confirmPassThrough } from './pass-through-settings.js';
import { awaitLoopPhase } from './ha-cycle.js';
import { residueInNodes } from './residue-and-orphans.js';
import { startObservers } from './observers.js';
import { startStack, type UserProject, type RunningStack } from './start-stack.js';
import { requireFit } from './use-project.js';
import type { StackPool } from './stack-pool.js';
import { hasUsersProxy } from '../scenario/users-proxy.js';
import { awaitReads, awaitRoutes, safeRoutes } from './route-proof.js';
import { awaitBaseline, awaitFirstWrite, awaitSteadyLoad } from './steady.js';
import { runStartOf } from './run-start.js';
import { runRounds } from './run-steps.js';
import { followStuckNode } from './stuck-node.js';
import { createTables } from './tables.js';
import { targetsOf, workloadOf, type Targets } from './targets.js';
import { ClusterView } from './view.js';
import { renewStack } from './renew-stack.js';
import { writeScenario } from './write-file.js';

export interface RunOptions extends ResolvedStack, UserProject {
  scenario: Scenario;
  engine: Engine;
  images: StackImages;
  seed: number;
  /** Parent of the run directories. */
  out: string;
  /** An existing directory to use instead of a new one below `out`. */
  directory?: RunDirectory | undefined;
  /** Keep the stack running after the run. */
  keep: boolean;
  /** The pool whose stack the run shares with others. Without a pool the run has a stack of its own. */
  stacks?: StackPool | undefined;
  /** Wait from an HA cycle of the leader to the faults, as a share (0 to 1) of loop_wait. Random in campaigns. */
  loopShare?: number | undefined;
  /** The command that repeats the run; `run` with its options by default. */
  reproduce?: string | undefined;
  /** Aborted with the reason when the user stops the run. */
  signal: AbortSignal;
  /** Called with every event as it is recorded. */
  onEvent?: (event: HistoryEvent) => void;
}

export interface RunOutcome {
  result: RunResult;
  events: readonly HistoryEvent[];
  directory: string;
  /** The error that ended the run early; null if it was completed. */
  failure: ChaosError | null;
}

/**
 * Runs one scenario from bring-up to report. In any case the faults are healed, the stack is taken down (or kept on
 * request), and the history is judged and written. Throws only errors that prevent even that.
 */
export async function runScenario(options: RunOptions): Promise<RunOutcome> {
  const startedAt = wallNow();
  const origin = newClockOrigin();
  const directory =
    options.directory ?? createRunDirectory(options.out, options.scenario.name, options.seed, startedAt);
  // Written first: after a kill -9 a history without its scenario could not be judged.
  await writeScenario(directory, options.scenario);
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  const recorder = new Recorder(directory.file('history.ndjson'), (error) => stop.abort(error));
  if (options.onEvent) recorder.subscribe(options.onEvent);
  const run = new Run(options, directory, recorder, origin, signal, (error) => stop.abort(error), startedAt);
  // Loaded while the stack goes down, when this thread has nothing else to do.
  const loadJudge = () => Promise.all([import('../judge/judge.js'), import('./reports.js')]);
  const failure = await run.carryOut(() => void loadJudge().catch(() => undefined));
  await recorder.close();
  const [{ judge }, { writeReports }] = await loadJudge();
  // A run that ended before it had a stack has neither in its history.
  const known = { startedAt: startedAt.toISOString(), seed: options.seed };
  const result = { ...judge(options.scenario, recorder.events), ...known };
  // A full disk must not hide the verdict.
  const unwritten = await writeReports(directory, result, recorder.events, options.reproduce)
    .then(() => directory.markLatest())
    .then(() => null, asChaosError);
  return { result, events: recorder.events, directory: directory.path, failure: failure ?? unwritten };
}

/** The state that the phases of one run share. */
class Run {
  private readonly cleanup = new Cleanup();
  private readonly clock: Clock;
  private readonly pollRate: PollRate;
  private readonly view = new ClusterView();

  constructor(
    private readonly options: RunOptions,
    private readonly directory: RunDirectory,
    private readonly recorder: Recorder,
    private readonly origin: ClockOrigin,
    private readonly signal: AbortSignal,
    private readonly crash: (error: Error) => void,
    private readonly startedAt: Date,
  ) {
    this.clock = clockFrom(origin);
    recorder.subscribe(this.view.follow);
    this.pollRate = new PollRate(this.clock);
    recorder.subscribe(this.pollRate.follow);
  }

  /** Returns the error that ended the run early, or null. Errors of the clean-up never replace it. */
  async carryOut(onTearDown: () => void): Promise<ChaosError | null> {
    let failure: ChaosError | null = null;
    const machine = observeMachine(this.clock, this.recorder.record);
    this.cleanup.add('the machine', () => machine.stop());
    try {
      await this.phases();
    } catch (error) {
      const thrown = asChaosError(this.signal.aborted ? this.signal.reason : error);
      failure = explainByMachine(thrown, this.recorder.events, this.clock.now());
      const reason = abortReason(failure);
      this.recorder.record({
        kind: 'aborted',
        ...this.now('runner'),
        reason,
        code: failure.code,
        message: failure.message,
      });
    }
    this.enter('tear-down');
    onTearDown();
    // Undo needs an engine that answers. Without one, the journal and the sweep at the next start remain.
    if (failure?.code === 'ENGINE_LOST') await engineAnswers(this.options.engine).catch(() => undefined);
    const items = await this.cleanup.close();
    if (items.length > 0) this.recorder.record({ kind: 'leftovers', ...this.now('runner'), isUnfinished: true, items });
    return failure;
  }

  /** The flow of every run. */
  private async phases(): Promise<void> {
    const { scenario, settings } = this.options;
    requireVersions(this.options);
    await requireFit(scenario);
    await requireCapabilities(this.options, singleSteps(scenario.steps).filter(isFault));
    const stack = await this.obtainStack();
    const { cluster } = stack;
    const targets = targetsOf(cluster, scenario.stack.routes);
    const { injector, workload, loop } = await this.observeAndLoad(stack, targets);
    const context = { ...this.conditions(), stuckNode: followStuckNode(scenario, this.recorder, this.clock) };

    await awaitFirstWrite(this.view, this.signal);
    await awaitRoutes(scenario.stack.routes, this.view, 'firstWrite', context);
    await awaitSteadyLoad({
      forMs: scenario.steady.ms,
      writesPerSecond: scenario.load.writesPerSecond,
      answered: () => this.view.answered,
      begin: () => this.enter('steady'),
      signal: this.signal,
    });
    const loopOffsetMs = await awaitLoopPhase(this.view.leader, this.options.loopShare, loop);

    const readBefore = this.view.lastRead;
    this.enter('faults', loopOffsetMs);
    const whole = () => recovery(cluster, { view: this.view, clock: this.clock }, context.stuckNode);
    const awaitRecovered = () =>
      withoutApplyDelay(settings, targets, () => awaitCondition('recovered', 'recovered', whole(), context));
    await runRounds(scenario, { ...context, injector, view: this.view, awaitRecovered });

    this.enter('recover');
    await injector.heal('all');
    const isWhole = await awaitRecovered();
    if (isWhole && hasUsersProxy(scenario.stack)) await awaitReads(readBefore, this.view, context);
    await awaitRoutes(safeRoutes(scenario.stack, cluster.topology), this.view, 'routes', context);
    await sleep(scenario.after.ms, this.signal);

    this.enter('drain');
    await workload.drain();
    await withoutApplyDelay(settings, targets, () => awaitCaughtUp(targets, context));

    this.enter('final-read');
    await readAllLedgers(targets, this.clock, this.recorder.record, settings.passThrough?.postgresql);
    const items = await residueInNodes(this.options.engine, injector.undone);
    this.recorder.record({ kind: 'leftovers', ...this.now('runner'), items });
  }

  /** Returns a shared stack, renewed if it was used, or a stack of its own, which is released last. */
  private async obtainStack(): Promise<RunningStack> {
    this.enter('bring-up');
    const { engine, stacks, scenario, topology, settings, seed } = this.options;
    const request = { topology, settings, seed, fresh: scenario.stack.fresh };
    const stack = stacks ? await stacks.get(request) : { ...(await this.startDedicatedStack()), used: false };
    this.recorder.record({ ...runStartOf(this.options, stack, this.startedAt), ...this.now('runner') });
    const targets = targetsOf(stack.cluster, scenario.stack.routes);
    await withoutApplyDelay(settings, targets, async (hasDelay) => {
      if (stack.used) await renewStack(engine, stack.cluster, { settings, targets }, this.conditions());
      else await createTables(targets);
      if (hasDelay && !stack.used) await awaitCaughtUp({ ...targets, consumers: [] }, this.conditions());
    });
    // Patroni promotes no replica before it has named the synchronous standbys, which takes two HA cycles.
    if (!stack.used && settings.synchronousMode !== false) await awaitWhole(stack.cluster, this.signal);
    return stack;
  }

  private startDedicatedStack(): Promise<RunningStack> {
    const { engine, images, topology, settings, seed, keep, project } = this.options;
    const options = { engine, images, topology, settings, keep, seed, project, signal: this.signal };
    return startStack(options, this.cleanup, (items) =>
      this.recorder.record({ kind: 'leftovers', ...this.now('engine'), items }),
    );
  }

  private async observeAndLoad(stack: RunningStack, targets: Targets) {
    const { engine, scenario, seed, settings } = this.options;
    const { cluster, journal } = stack;
    const { record } = this.recorder;
    const engineClock = await measureEngineClock(engine);
    const config = await effectiveConfig(cluster, scenario, settings);
    const free = settings.passThrough
      ? { free: await confirmPassThrough(cluster, targets.direct, settings.passThrough) }
      : {};
    record({ kind: 'config', ...this.now('patroni-rest'), ...config, ...free });
    await recordBootstrap(cluster, targets.direct, this.clock, record);
    const logsDir = this.directory.file('logs');
    const hooks = {
      pollRate: this.pollRate,
      engineLost: this.crash,
      reportAccepted: (report: AcceptedConnections) => workload?.reportAccepted(report),
      routes: scenario.stack.routes,
    };
    let workload: Workload | null = null;
    const observers = await startObservers(engine, cluster, logsDir, this.clock, engineClock, record, hooks);
    this.cleanup.add('the observers', async () => {
      const failures = await observers.close();
      if (failures.length > 0) throw new Error(failures.join('; '));
    });
    // On the user's own project nothing tells.
    const poolsTransactions =
      poolModesIn(config).some((mode) => mode !== 'session') || scenario.stack.project !== undefined;
    const client = workloadOf(scenario.load, targets, { seed, poolsTransactions });
    // Routes are compared by what their clients see, the wait for a silent host included.
    const listInTurn = (scenario.stack.routes ?? []).length > 1;
    const load = { ...client, listInTurn, sparesProxy: hasUsersProxy(scenario.stack), engineClock, clock: this.origin };
    const running = await startLoads(load, {
      docker: engine.docker,
      cluster,
      scenario,
      origin: this.origin,
      record,
      onCrash: this.crash,
      pollRate: this.pollRate,
    });
    workload = running;
    this.cleanup.add('the workload', () => running.kill());
    const context = { docker: engine.docker, cluster, clock: this.clock, engineClock, signal: this.signal };
    const resolve = { random: seededRandom(seed), oldLeader: () => this.view.oldLeader };
    const injector = new Injector({ ...context, ...resolve }, journal, record, () => this.awaitBaseline());
    this.cleanup.add('the faults', () => injector.heal('all'));
    return { injector, workload: running, loop: { ...context, loopWaitMs: config.patroni.loopWaitMs } };
  }

  private awaitBaseline(): Promise<void> {
    const { recorder, view, clock, signal } = this;
    const { writesPerSecond } = this.options.scenario.load;
    return awaitBaseline({
      events: recorder.events,
      leader: view.leader,
      writesPerSecond,
      now: () => clock.now(),
      signal,
    });
  }

  private enter(phase: RunPhase, loopOffsetMs?: number): void {
    const offset = loopOffsetMs === undefined ? {} : { loopOffsetMs };
    this.recorder.record({ kind: 'phase', ...this.now('runner'), phase, ...offset });
  }

  private conditions(): ConditionContext {
    return { clock: this.clock, record: this.recorder.record, signal: this.signal };
  }

  private now(src: string) {
    return { t: this.clock.now(), unc: 0, src };
  }
}
