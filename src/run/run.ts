import { packageVersion } from '../core/paths.js';
import { clockFrom, newClockOrigin, wallNow, type Clock, type ClockOrigin } from '../core/clock.js';
import { asChaosError, type ChaosError, BaselineError, InterruptedError, NotPossibleError } from '../core/errors.js';
import { Cleanup } from '../core/cleanup.js';
import { preferRemoval } from '../core/removal.js';
import type { Cluster } from '../cluster/components/cluster.js';
import { PollRate } from '../history/poll-rate.js';
import type { HistoryEvent, RecordEvent, RunPhase, Aborted } from '../history/events.js';
import { Recorder } from '../history/recorder.js';
import type { RunResult } from '../verdict/explain/run-result.js';
import { engineAnswers } from '../infra/docker/engine.js';
import { announceWaits } from './observe/announce-waits.js';
import { observeMachine } from './observe/machine.js';
import { explainByMachine } from './stack/busy-machine.js';
import { createRunDirectory, type RunDirectory } from './output/directory.js';
import { ClusterView } from './observe/view.js';
import { admit } from './phases/admit.js';
import { bringUp } from './phases/bring-up.js';
import { holdSteady, injectFaults } from './phases/faults.js';
import { drain, readFinalState } from './phases/finish.js';
import { recover } from './phases/recover.js';
import { startLoad } from './phases/start-load.js';
import { writeScenario } from './output/write-scenario.js';
import { stamp, type RunState, type RunOptions } from './run-state.js';
import { explainFailedStart, watchPreparation } from './stack/failed-start.js';
import { NoClusterError, weighNoCluster } from '../targets/stack/no-cluster.js';
import { maskScenario } from '../scenario/file/mask.js';
import { rememberCluster } from './stack/kept-cluster.js';
import { maskMessage } from '../core/secrets/mask.js';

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
  const ended = await announceWaits(run, () => run.carryOut(() => void loadJudge().catch(() => undefined)));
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
    const admitted = await admit(this);

    this.enter('bring-up');
    const ready = await bringUp(this, admitted, (running) => {
      this.cluster = running.cluster;
      watchPreparation(this, running, this.started.signal);
    });
    this.started.abort();
    const loaded = await startLoad(this, admitted, ready);
    const loopOffsetMs = await holdSteady(this, loaded);
    const readBefore = this.view.lastRead;

    this.enter('faults', loopOffsetMs);
    await injectFaults(this, loaded);

    this.enter('recover');
    const isWhole = await recover(this, loaded, readBefore);

    this.enter('drain');
    const down = await drain(this, loaded, isWhole);

    this.enter('final-read');
    await readFinalState(this, loaded, down);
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
