import { packageVersion } from '../core/paths.js';
import { clockFrom, newClockOrigin, wallNow, type Clock, type ClockOrigin } from '../core/clock.js';
import { asChaosError, type ChaosError, BaselineError, InterruptedError, NotPossibleError } from '../core/errors.js';
import { Cleanup } from '../core/cleanup.js';
import { preferRemoval } from '../core/removal.js';
import { sleep } from '../core/wait.js';
import type { Cluster } from '../cluster/components/cluster.js';
import { requireRoutesInReach } from '../cluster/components/vip/bridge-access.js';
import { requireCapabilities } from '../scenario/faults/capabilities.js';
import { PollRate } from '../history/poll-rate.js';
import type { HistoryEvent, RecordEvent, RunPhase, Aborted } from '../history/events.js';
import { Recorder } from '../history/recorder.js';
import type { RunResult } from '../verdict/explain/run-result.js';
import { isFault, singleSteps } from '../scenario/file/steps.js';
import { engineAnswers } from '../infra/docker/engine.js';
import { requireVersions } from '../cluster/topology/versions.js';
import { remotesOf } from '../infra/remote/remotes.js';
import { withoutApplyDelay } from './config/apply-delay.js';
import { awaitCaughtUp, awaitCondition, recovery, type ConditionContext } from './steps/conditions.js';
import { observeMachine } from './observe/machine.js';
import { explainByMachine } from './stack/busy-machine.js';
import { createRunDirectory, type RunDirectory } from './output/directory.js';
import { readAllLedgers } from './load/final-read.js';
import { awaitLoopPhase, followHaLoop, type HaCycleContext } from './steps/ha-cycle.js';
import { requireFit } from '../targets/shared/use-project.js';
import { requireHazard } from '../scenario/file/fixed-hazard.js';
import { requirePremise } from '../scenario/file/premise.js';
import { hasUsersProxy } from '../scenario/file/users-proxy.js';
import { awaitReads, awaitRoutes, safeRoutes } from './load/route-proof.js';
import { awaitFirstRead, awaitFirstWrite, runSteadyPhase } from './load/steady.js';
import { runRounds } from './steps/run-steps.js';
import { followStuckNode } from './steps/stuck-node.js';
import { separateProbe } from './load/client-ports.js';
import { targetsOf } from './load/targets.js';
import { ClusterView } from './observe/view.js';
import { writeScenario } from './output/write-scenario.js';
import { stamp, type RunState, type RunOptions } from './run-state.js';
import { explainFailedStart, watchPreparation } from './stack/failed-start.js';
import { obtainStack } from './stack/obtain-stack.js';
import { observeAndLoad } from './load/observe-and-load.js';
import { PARTS } from './parts/registry.js';
import { allowanceForData } from './data/database.js';
import { startActions } from './steps/start-actions.js';
import { requireCommandsAllowed, requireRoleForServices, requireServicesAllowed } from '../scenario/file/commands.js';
import { NoClusterError, weighNoCluster } from '../targets/stack/no-cluster.js';
import { protectState } from './state/protect.js';
import { keepApart } from './state/keep-apart.js';
import { listLastingParameters } from './steps/change.js';
import { followNewLeaders } from './state/new-leaders.js';
import { awaitPreemption } from './steps/await-preemption.js';
import { areWritesDown, awaitAnswers, findMeasuredUntilMs, outlastOutage, outlastRto } from './load/outlast-rto.js';
import { createAimer } from './steps/aim.js';
import { VerdictFollower } from './steps/follow-verdict.js';
import { maskScenario } from '../scenario/file/mask.js';
import { awaitLateOutage } from './load/late-outage.js';
import { rememberCluster } from './stack/kept-cluster.js';
import { maskMessage } from '../core/secrets/mask.js';

/** A route without an acknowledged write for this long is down, even under the slowest load. */
const SILENT_MS = 3000;

export interface RunOutcome {
  result: RunResult;
  events: readonly HistoryEvent[];
  directory: string;
  /** The error that ended the run early; null if it was completed. */
  failure: ChaosError | null;
  /** The stack that `keep` has left running. Absent if it never came up. */
  keptCluster?: Cluster;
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
  const loadJudge = () => Promise.all([import('../verdict/judge/judge.js'), import('./output/reports.js')]);
  const ended = await run.carryOut(() => void loadJudge().catch(() => undefined));
  await recorder.close();
  const [{ judge }, { writeReports }] = await loadJudge();
  // A run that ended before it had a stack has neither in its history.
  const known = { startedAt: startedAt.toISOString(), seed: options.seed };
  const result = { ...judge(maskScenario(options.scenario), recorder.events, packageVersion()), ...known };
  const failure = weighNoCluster(ended, result.verdict);
  // A full disk must not hide the verdict.
  const unwritten = await writeReports(directory, result, recorder.events, options.reproduce).then(
    () => null,
    asChaosError,
  );
  const kept = options.keep && run.cluster && { keptCluster: run.cluster };
  if (kept) {
    const command = options.reproduce ?? `a run of ${options.scenario.name}`;
    rememberCluster({ cluster: kept.keptCluster, startedAt: known.startedAt, command });
  }
  return { result, events: recorder.events, directory: directory.path, failure: failure ?? unwritten, ...kept };
}

class Run implements RunState {
  readonly record: RecordEvent;
  readonly cleanup = new Cleanup();
  readonly clock: Clock;
  readonly pollRate: PollRate;
  readonly view = new ClusterView();
  cluster: Cluster | undefined;
  /** Aborted when the cluster is ready for the load, or the run has failed. */
  private readonly started = new AbortController();

  constructor(
    readonly options: RunOptions,
    readonly directory: RunDirectory,
    readonly recorder: Recorder,
    readonly origin: ClockOrigin,
    readonly signal: AbortSignal,
    readonly crash: (error: Error) => void,
    readonly startedAt: Date,
  ) {
    this.record = recorder.record;
    this.clock = clockFrom(origin);
    recorder.subscribe(this.view.follow);
    this.pollRate = new PollRate(this.clock);
    recorder.subscribe(this.pollRate.follow);
  }

  /** Returns the error that ended the run early, or null. Errors of the clean-up never replace it. */
  async carryOut(onTearDown: () => void): Promise<ChaosError | null> {
    let failure: ChaosError | null = null;
    const machine = observeMachine(this.clock, this.record, this.options);
    this.cleanup.add('the machine', () => machine.stop());
    try {
      await this.phases();
    } catch (error) {
      const thrown = asChaosError(this.signal.aborted ? this.signal.reason : preferRemoval(error));
      this.started.abort();
      const explained = await explainFailedStart(this, thrown, this.cluster).catch(() => thrown);
      failure = explainByMachine(explained, this.recorder.events, this.clock.now());
      failure.message = maskMessage(failure.message);
      const reason = abortReason(failure, this.recorder.events);
      this.record({
        kind: 'aborted',
        ...stamp(this, 'runner'),
        reason,
        code: failure.code,
        message: failure.message,
        ...(failure instanceof NoClusterError && { noCluster: failure.noCluster }),
      });
    }
    this.enter('tear-down');
    onTearDown();
    // Undo needs an engine that answers. Without one, the journal and the sweep at the next start remain.
    const { engine } = this.options;
    if (engine && failure?.code === 'ENGINE_LOST') await engineAnswers(engine).catch(() => undefined);
    const items = await this.cleanup.close();
    if (items.length > 0) this.record({ kind: 'leftovers', ...stamp(this, 'runner'), isUnfinished: true, items });
    return failure;
  }

  /** The flow of every run. */
  private async phases(): Promise<void> {
    const { scenario, settings, engine, images, project } = this.options;
    requirePremise(scenario);
    requireVersions(this.options);
    requireHazard(scenario, settings.packages);
    requireServicesAllowed(scenario, this.options);
    if (project?.lacksRole) requireRoleForServices(scenario);
    await requireFit(scenario);
    const protection = project && (await protectState(this, project));
    const readNewLeader = project && protection && followNewLeaders(this, project, protection.before);
    await requireFit(scenario, project);
    requireCommandsAllowed(scenario, this.options.allowCommands);
    if (engine && !project) requireRoutesInReach(engine, this.options.topology, scenario.stack.routes);
    if (engine && images) await requireCapabilities({ engine, images }, singleSteps(scenario.steps).filter(isFault));
    const parts = PARTS.flatMap((part) => part(this) ?? []);
    for (const part of parts) await part.beforeStack?.();

    this.enter('bring-up');
    const stack = await obtainStack(this, (running) => {
      this.cluster = running.cluster;
      watchPreparation(this, running, this.started.signal);
    });
    const { cluster } = stack;
    protection?.restoreRoutesAtEnd(cluster);
    const targets = await separateProbe(this, cluster, targetsOf(cluster, scenario.stack.routes));
    const remotes = remotesOf(engine, { ...cluster, isOwnStack: !project }, project?.target.remoteOf);
    const ready = { ...stack, targets, remotes };
    for (const part of parts) await part.stackReady?.(ready);
    this.started.abort();
    const { injector, workload, loop } = await observeAndLoad(this, ready);
    const loaded = { ...ready, injector };
    const actions = startActions(this, loaded, readNewLeader);
    const { clock, record, signal } = this;
    const allowanceMs = () => allowanceForData(this.recorder.events);
    const context = {
      clock,
      record,
      signal,
      allowanceMs,
      timeouts: { failover: scenario.failoverTimeout?.ms, recovered: scenario.recoveryTimeout?.ms },
      stuckNode: followStuckNode(scenario, this.recorder, this.clock),
      isDecided: this.followVerdict(loop),
    };

    await awaitFirstWrite(this.view, this.signal);
    await awaitFirstRead(this);
    await awaitRoutes(scenario.stack.routes, this.view, 'firstWrite', context);
    for (const part of parts) await part.loadStarted?.(loaded);
    await runSteadyPhase(this, workload);
    // The run before this one had left a whole cluster when this run's clock began.
    if (project && this.options.stateListener?.hasRun) await keepApart(this, 0);
    for (const part of parts) await part.beforeFaults?.(loaded);
    const loopOffsetMs = await awaitLoopPhase(this.view.leader, this.options.loopShare, loop);

    const readBefore = this.view.lastRead;
    this.enter('faults', loopOffsetMs);
    const whole = () => recovery(cluster, { view: this.view, clock: this.clock }, context.stuckNode);
    const awaitRecovered = () =>
      withoutApplyDelay(settings, targets, () => awaitCondition('recovered', 'recovered', whole(), context));
    const awaitSettled = async (): Promise<boolean> => {
      await awaitPreemption(this, cluster);
      return awaitRecovered();
    };
    const patient = { ...context, view: this.view, listUnanswered: workload.listUnanswered };
    const steps = this.options.liveSteps?.(this, ready) ?? scenario.steps;
    await runRounds(
      { ...scenario, steps },
      {
        ...context,
        injector,
        actions,
        view: this.view,
        loop: followHaLoop(loop),
        awaitRecovered: awaitSettled,
        outlastRto: () => outlastRto(scenario, patient),
        aimer: createAimer(this.options, { ...loop, view: this.view, record }),
        outlastOutage: (isUntilFailover) =>
          outlastOutage(scenario, { ...patient, loop: followHaLoop(loop) }, isUntilFailover),
        readNewLeader,
      },
    );

    this.enter('recover');
    await actions.heal('all');
    let isWhole = await awaitRecovered();
    const wholeMs = clock.now();
    const hasReplica = context.stuckNode() === null || Object.keys(targets.direct).length > 2;
    if (isWhole && hasReplica && hasUsersProxy(scenario.stack)) await awaitReads(readBefore, this.view, context);
    await awaitRoutes(safeRoutes(scenario.stack, cluster.topology), this.view, 'routes', context);
    await sleep(scenario.after.ms, this.signal);
    if (isWhole && (await awaitLateOutage(scenario, patient, wholeMs))) isWhole = await awaitRecovered();
    if (isWhole) await awaitAnswers(scenario, patient);
    await readNewLeader?.();
    const settledMs = clock.now();
    for (const part of parts) await part.beforeDrain?.(loaded);
    // The clients may have taken long to stop.
    if (isWhole && (await awaitLateOutage(scenario, patient, settledMs))) isWhole = await awaitRecovered();

    this.enter('drain');
    await workload.drain();
    // These have had all the time of the recovery.
    const down = isWhole ? [] : [...this.view.silentNodes];
    await withoutApplyDelay(settings, targets, () => awaitCaughtUp(targets, context, down));

    this.enter('final-read');
    await readAllLedgers(targets, this.clock, this.record, listLastingParameters(this.options), down);
    for (const part of parts) await part.afterFinalRead?.(loaded);
    const items = await injector.leftovers();
    this.record({ kind: 'leftovers', ...stamp(this, 'runner'), items });
    // Another run may follow on this cluster.
    if (project ?? this.options.stacks) await awaitPreemption(this, cluster);
  }

  /** A user's cluster is always watched until it is whole. */
  private followVerdict(timers: HaCycleContext): ConditionContext['isDecided'] {
    const { scenario, project } = this.options;
    const follower = new VerdictFollower(scenario, this.recorder, this.clock, timers);
    this.recorder.subscribe(follower.follow);
    // A missed limit is still measured, but not at the cost of a user's cluster.
    const isMeasuring = (): boolean =>
      areWritesDown(this.view, this.clock.now() - SILENT_MS, this.view.safeRoutes) &&
      this.clock.now() < findMeasuredUntilMs(scenario, this.view, this.view.safeRoutes);
    return async (what) => (project ? what === 'failover' : !isMeasuring()) && follower.isDecided();
  }

  private enter(phase: RunPhase, loopOffsetMs?: number): void {
    const offset = loopOffsetMs === undefined ? {} : { loopOffsetMs };
    this.record({ kind: 'phase', ...stamp(this, 'runner'), phase, ...offset });
  }
}

/** Maps the error that broke off a run to the reason in its history. */
export function abortReason(failure: ChaosError, events: readonly Pick<HistoryEvent, 'kind'>[]): Aborted['reason'] {
  if (failure instanceof InterruptedError) return 'interrupted';
  if (failure instanceof BaselineError) return 'inconclusive';
  if (!(failure instanceof NotPossibleError)) return 'error';
  // "Skipped" would say that nothing was done to the cluster.
  return events.some(({ kind }) => kind === 'fault') ? 'inconclusive' : 'skipped';
}
