import { describeRun } from '../../../verdict/report/several-runs.js';
import { readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { TestContext } from 'vitest';
import { InterruptedError } from '../../../core/errors.js';
import type { HistoryEvent } from '../../../history/events.js';
import { describeLostAnswer } from '../../../history/lost-answer.js';
import { linkLatest } from '../../../run/output/directory.js';
import type { ClusterOptions, TestCluster } from '../cluster.js';
import { createPlainError, explainBriefly } from '../explain.js';
import type { RunOutcome } from '../outcome.js';
import type { SharedPool } from '../shared-pool.js';
import { isAttached } from '../parse-options.js';
import { readError } from '../read-error.js';
import { openCluster, type OpenCluster } from '../start-cluster.js';
import { attachReport } from './attach-report.js';
import { nameScenario, type TestName } from './name-test.js';

export type FixtureOptions = Omit<ClusterOptions, 'signal'>;

/** The runs that each test has begun. */
const runsOfTest = new WeakMap<object, TestRun[]>();

/**
 * Ends the measurements of a test. Call it in `afterEach`: vitest tears down a fixture that depends on the cluster, such
 * as a pool, after those hooks and before the cluster.
 */
export async function stopMeasuring(task: TestContext['task']): Promise<void> {
  const runs = runsOfTest.get(task) ?? [];
  runsOfTest.delete(task);
  await Promise.all(runs.map((run) => run.stopMeasuring()));
}

/** The run of one test of a fixture, from its start to the test's verdict. */
export class TestRun {
  /** Resolves when the test's code may begin. */
  readonly cluster: Promise<TestCluster>;
  private readonly opening: Promise<OpenCluster>;
  private readonly interruption = new AbortController();
  /** Vitest keeps the errors of a test's earlier tries. */
  private readonly earlierErrors: number;
  /** The test has read the verdict, or has stopped the run without one. */
  private isJudgedByTest = false;
  private isAnnounced = false;
  private hasTimedOut = false;
  private open: OpenCluster | undefined;
  private ending: Promise<void> | undefined;

  /** `context` is absent where vitest gives none. With `shared`, the stack outlives the test. */
  constructor(
    private readonly options: FixtureOptions,
    test: TestName,
    private readonly context?: TestContext,
    shared?: SharedPool,
  ) {
    const { signal } = this.interruption;
    const name = nameScenario(test, options.name);
    this.earlierErrors = context?.task.result?.errors?.length ?? 0;
    const onEvent = (event: HistoryEvent): void => {
      printLostAnswers(event, test);
      options.onEvent?.(event);
    };
    this.opening = openCluster({ title: test.title, ...options, name, signal, onEvent }, shared);
    this.cluster = this.opening.then((open) => {
      this.open = open;
      return this.handOver(open.cluster);
    }, throwNotStarted);
    if (context) runsOfTest.set(context.task, [...(runsOfTest.get(context.task) ?? []), this]);
    context?.signal.addEventListener('abort', () => {
      this.hasTimedOut = (context.signal.reason as Error | undefined)?.name !== 'TestRunAbortError';
      // A test that timed out is judged like any failed one, and other tests still need a shared stack to come up.
      if (!this.hasTimedOut || !(this.open || (shared && !isAttached(options))))
        this.interruption.abort(new InterruptedError('vitest'));
    });
  }

  /** Tells the test where its report will be, once. Vitest waits for the annotation by itself. */
  announce({ directory }: TestCluster): void {
    if (this.isAnnounced) return;
    this.isAnnounced = true;
    this.runningTest?.annotate(`report: ${join(directory, 'report.html')}`, 'patroni-chaos').catch(() => undefined);
  }

  /** Leaves a test that has timed out in a step to `end`, which does not wait for that step. */
  async stopMeasuring(): Promise<void> {
    if (!this.ending && !(this.hasTimedOut && this.open?.hasOpenStep())) await this.open?.stopMeasuring();
  }

  /** Ends the run, and writes the test's errors into its reports. @throws if the run fails a test that has passed. */
  end(task: TestContext['task']): Promise<void> {
    if (this.ending) return this.ending.catch(() => undefined);
    const isSkipped = task.result?.state === 'skip';
    return (this.ending = isSkipped ? this.removeRun() : this.judge(task));
  }

  /** Ends a run that belongs to no test. */
  discard(): Promise<void> {
    return (this.ending ??= this.removeRun());
  }

  private handOver(cluster: TestCluster): TestCluster {
    const stop = (): Promise<void> => {
      this.isJudgedByTest = true;
      return cluster.stop();
    };
    const finish: TestCluster['finish'] = async (test) => {
      const outcome = await cluster.finish(test);
      if (this.runningTest) await attachReport(outcome, this.runningTest);
      return watchVerdict(outcome, () => (this.isJudgedByTest = true));
    };
    // A spread would drop a `host` that only throws.
    const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(cluster)) as TestCluster;
    return Object.assign(copy, { finish, stop, [Symbol.asyncDispose]: stop });
  }

  /** Vitest takes no annotation once the test has ended or timed out. */
  private get runningTest(): TestContext | undefined {
    return this.context?.task.result?.state === 'run' ? this.context : undefined;
  }

  private async judge({ result, file, name }: TestContext['task']): Promise<void> {
    const errors = (result?.errors ?? []).slice(this.earlierErrors).map((error) => readError(error, file.filepath));
    const open = await this.opening.catch(() => undefined);
    if (!open) return;
    const reported = open.reportErrors(result?.state === 'fail' ? errors : []);
    // The step that the test timed out in may last for much longer.
    const ending = this.hasTimedOut && open.hasOpenStep() ? open.cluster.stop() : open.cluster.finish();
    const [ended] = await Promise.allSettled([ending]);
    const outcome = await reported;
    const { testErrors } = outcome.result;
    this.linkName(outcome.directory);
    if (result?.state === 'fail') {
      if (testErrors) return;
      throw createPlainError(`No assertion has failed. The test was cut short, and ${await explainBriefly(outcome)}`);
    }
    const uncaught = testErrors?.find(({ isUncaught }) => isUncaught);
    if (uncaught)
      throw createPlainError(`${PASSED} an uncaught error would have ended the application: ${uncaught.message}`);
    if (this.isJudgedByTest) return;
    if (ended.status === 'rejected')
      throw createPlainError(`${PASSED} its \`expect\` does not fit its steps.`, ended.reason);
    if (outcome.result.verdict !== 'pass' || outcome.failure)
      throw createPlainError(`${PASSED} ${await explainBriefly(outcome)}`);
    // The test has ended, so vitest takes no annotation any more.
    process.stderr.write(`${name}: ${describeRun(outcome.result)}\n`);
  }

  /** A fixture with a name has `<name>/latest`, which leads to the run of its last test. */
  private linkName(directory: string): void {
    if (this.options.name === undefined) return;
    const folder = join(dirname(dirname(directory)), this.options.name);
    linkLatest(folder, relative(folder, directory));
  }

  private async removeRun(): Promise<void> {
    const open = await this.opening.catch(() => undefined);
    if (!open) return;
    await open.cluster.finish().catch(() => undefined);
    const { directory } = open.cluster;
    for (const path of [directory, join(dirname(directory), 'latest')]) rmSync(path, { recursive: true, force: true });
    if (readdirSync(dirname(directory)).length === 0) rmdirSync(dirname(directory));
  }
}

const PASSED = "The test's own assertions passed, but";

/** Returns the outcome with a verdict that calls `onRead`. A test that never looks at it cannot have expected a failure. */
function watchVerdict(outcome: RunOutcome, onRead: () => void): RunOutcome {
  const result = {
    ...outcome.result,
    get verdict() {
      onRead();
      return outcome.result.verdict;
    },
  };
  return { ...outcome, result };
}

function throwNotStarted(error: unknown): never {
  throw createPlainError("The test's own code has not run, since it got no cluster.", error);
}

/** Also for a test that passes, since the fault may have hit another commit than its author meant. */
function printLostAnswers(event: HistoryEvent, { title }: TestName): void {
  if (event.kind !== 'fault') return;
  for (const lost of event.lostAnswers ?? []) {
    const attempt = lost.attempt === undefined ? '' : `, attempt ${lost.attempt}`;
    process.stderr.write(`${title}${attempt}: lost the answer to ${describeLostAnswer(lost)}\n`);
  }
}
