import { afterEach, beforeAll, test as base, type TestAPI, type TestContext } from 'vitest';
import { wallNow } from './core/clock.js';
import { InterruptedError } from './core/errors.js';
import type { TestCluster } from './commands/library/cluster.js';
import { explain } from './commands/library/explain.js';
import { reserveSlot } from './commands/library/cluster-slot.js';
import type { RunScenarioOptions } from './commands/library/options.js';
import { isAttached, parseOptions } from './commands/library/parse-options.js';
import { runRequest } from './commands/library/prepare-and-run.js';
import { recordFailure } from './commands/library/record-failure.js';
import type { RunOutcome } from './commands/library/outcome.js';
import type { SpelledCluster, SpelledName, SpelledRun, SpelledScenario } from './commands/library/spelling.js';
import { attachReport } from './commands/library/vitest/attach-report.js';
import { nameTest } from './commands/library/vitest/name-test.js';
import { readError } from './commands/library/read-error.js';
import { NO_TIMEOUT, SharedCluster } from './commands/library/vitest/shared-cluster.js';
import { decorateTest } from './commands/library/vitest/decorate-test.js';
import { stopMeasuring, TestRun, type FixtureOptions } from './commands/library/vitest/test-run.js';
import type { ScenarioInput } from './scenario/file/schema.js';

/** What a test may have besides the options of a run; its signal is the test's own. */
export interface ScenarioTestOptions extends Omit<RunScenarioOptions, 'signal'> {
  /** The name of the test. Default: the name of the scenario. */
  title?: string | undefined;
  /** Bring-up, run and tear-down together, ms. Default: 10 minutes. */
  timeoutMs?: number | undefined;
}

const TIMEOUT_MS = 600_000;
/** What a run that was called off may take to heal and to take its stack down. */
const CLEAN_UP_MS = 120_000;

const clusterFixtures = new WeakSet();

/**
 * Registers a test case that runs a scenario on a real stack. It fails, with the run's summary, on every verdict but
 * `pass` (inconclusive is none), and carries the report as attachment. When the test times out or the run of vitest is
 * cancelled, faults are healed and the stack is taken down before the next test begins.
 * @param scenario A name, the path of a YAML file, or the scenario itself (see `defineScenario`).
 * @param inspect Further assertions on a run that passed.
 */
export function scenarioTest<
  Time extends string = string,
  Word extends string = string,
  Target extends string = string,
  Bound extends string = string,
  Name extends string = string,
>(
  scenario: SpelledName<Name> | SpelledScenario<Time, Word, Target, Bound>,
  options: SpelledRun<ScenarioTestOptions, Time, Word> = {},
  inspect?: (outcome: RunOutcome) => Promise<void> | void,
): void {
  const { title = nameOf(scenario), timeoutMs = TIMEOUT_MS, ...run } = options;
  waitForSlot(run);
  base(title, { timeout: timeoutMs }, async (context) => {
    let outcome = await runInTest(scenario, run, context);
    try {
      await requirePass(outcome);
      await inspect?.(outcome);
    } catch (error) {
      const errors = [readError(error, context.task.file.filepath)];
      if (isPass(outcome)) outcome = await recordFailure(outcome, errors, wallNow());
      throw error;
    } finally {
      await attachReport(outcome, context);
    }
  });
}

/**
 * A fixture for `test.extend` that gives each test a healthy cluster, a verdict and a folder of reports. With vitest's
 * scope `file` or `worker`, the tests take turns on one cluster. The bring-up counts toward the timeout of the test that
 * causes it. A test that reads the verdict of `finish` decides what it means. Any other test
 * fails on every verdict but `pass`.
 */
export function clusterFixture<
  Word extends string = string,
  Time extends string = string,
  Bound extends string = string,
>(options: SpelledCluster<FixtureOptions, Time, Word, Bound> = {}): ClusterFixture {
  addHooks(options);
  const fixture = createFixture(options, new SharedCluster(options));
  clusterFixtures.add(fixture);
  return fixture;
}

/**
 * Vitest's `test` with the fixture `cluster`, and with a timeout of 10 minutes. For options or a scope, replace that
 * fixture: `test.extend({ cluster: [clusterFixture({ rto: '30s' }), { scope: 'file' }] })`.
 */
export const test: ClusterTest = decorateTest(base.extend<{ cluster: TestCluster }>({ cluster: createFixture({}) }), {
  timeoutMs: TIMEOUT_MS,
  onDeclare: () => addHooks({}),
  isClusterFixture: (one) => clusterFixtures.has(one as object),
}) as ClusterTest;

type ClusterFixture = (context: object, use: (cluster: TestCluster) => Promise<void>) => Promise<void>;

/** Vitest's own types would take a fixture with its scope for the value of `cluster`. */
type ClusterTest = {
  extend: (fixtures: {
    cluster: ClusterFixture | [ClusterFixture, { scope: 'test' | 'file' | 'worker' }];
  }) => TestAPI<{ cluster: TestCluster }>;
} & TestAPI<{ cluster: TestCluster }>;

/** Without `shared`, the fixture can only have the scope `test`. */
function createFixture(options: FixtureOptions, shared?: SharedCluster): ClusterFixture {
  // Vitest reads the dependencies of a fixture from this destructuring. Only the scope `test` has a task.
  return async ({ task }: Partial<TestContext>, use) => {
    if (!task) return shared?.serve(use);
    const run = new TestRun(options, nameTest(task), task.context);
    // Vitest does not tear down a fixture whose test timed out during its set-up.
    task.context.onTestFinished(() => run.end(task), NO_TIMEOUT);
    const cluster = await run.cluster;
    run.announce(cluster);
    await use(cluster);
    await run.end(task);
  };
}

/** Call it while vitest collects a file. */
function addHooks(options: FixtureOptions): void {
  waitForSlot(options);
  afterEach(({ task }) => stopMeasuring(task), NO_TIMEOUT);
}

/**
 * Waits in a hook, so that the other files' clusters do not use up a test's timeout. The wait has its own deadline. The
 * stack of `up` serves one file at a time.
 */
function waitForSlot(options: Pick<RunScenarioOptions, 'attach'>): void {
  beforeAll(() => reserveSlot({}, isAttached(options)), NO_TIMEOUT);
}

function nameOf(scenario: string | ScenarioInput): string {
  return typeof scenario === 'string' ? scenario : scenario.name;
}

/** The run outlives a test that timed out, until it has cleaned up. */
async function runInTest(
  scenario: string | ScenarioInput,
  options: RunScenarioOptions,
  { signal, onTestFinished }: TestContext,
): Promise<RunOutcome> {
  const stop = new AbortController();
  signal.addEventListener('abort', () => stop.abort(new InterruptedError('vitest')), { once: true });
  const request = parseOptions(options, ['title', 'timeoutMs']);
  const running = runRequest(scenario, request, { ...options, signal: stop.signal });
  onTestFinished(() => running.then(nothing, nothing), CLEAN_UP_MS);
  return running;
}

function isPass({ result, failure }: RunOutcome): boolean {
  return result.verdict === 'pass' && !failure;
}

/** The summary says it all: a stack trace into this package would only bury it. */
async function requirePass(outcome: RunOutcome): Promise<void> {
  if (isPass(outcome)) return;
  const error = new Error(await explain(outcome), { cause: outcome.failure ?? undefined });
  error.stack = `${error.name}: ${error.message}`;
  throw error;
}

/** The caller that awaits the run learns how it ended; here only that it ended matters. */
const nothing = () => undefined;
