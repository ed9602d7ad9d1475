import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, test, type TestContext } from 'vitest';
import { InterruptedError } from './core/errors.js';
import { withLinksInto } from './commands/library/attachment.js';
import type { ClusterOptions, TestCluster } from './commands/library/cluster.js';
import { explain } from './commands/library/explain.js';
import { reserveSlot } from './commands/library/cluster-slot.js';
import type { RunScenarioOptions } from './commands/library/options.js';
import { parseOptions } from './commands/library/parse-options.js';
import { runRequest } from './commands/library/prepare-and-run.js';
import { startCluster } from './commands/library/start-cluster.js';
import type { RunOutcome } from './commands/library/outcome.js';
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

/**
 * Registers a test case that runs a scenario on a real stack. It fails, with the run's summary, on every verdict but
 * `pass` (inconclusive is none), and carries the report as attachment. When the test times out or the run of vitest is
 * cancelled, faults are healed and the stack is taken down before the next test begins.
 * @param scenario A name, the path of a YAML file, or the scenario itself (see `defineScenario`).
 * @param inspect Further assertions on a run that passed.
 */
export function scenarioTest(
  scenario: string | ScenarioInput,
  options: ScenarioTestOptions = {},
  inspect?: (outcome: RunOutcome) => Promise<void> | void,
): void {
  const { title = nameOf(scenario), timeoutMs = TIMEOUT_MS, ...run } = options;
  waitForSlot();
  test(title, { timeout: timeoutMs }, async (context) => {
    const outcome = await runInTest(scenario, run, context);
    await attach(outcome, context);
    await requirePass(outcome);
    await inspect?.(outcome);
  });
}

/**
 * A fixture for `test.extend` that gives each test a cluster of its own, and removes it however the test ends. The
 * bring-up counts toward the test's timeout. A test that calls `finish` gets the report attached, and decides what the
 * verdict means. Any other test fails on every verdict but `pass`.
 */
export function clusterFixture(
  options: Omit<ClusterOptions, 'signal'> = {},
): (context: TestContext, use: (cluster: TestCluster) => Promise<void>) => Promise<void> {
  waitForSlot();
  // Vitest reads the dependencies of a fixture from this destructuring.
  return async ({ task, signal, annotate, onTestFinished }, use) => {
    const starting = startCluster({ title: task.name, ...options, signal });
    // Vitest does not tear down a fixture whose test timed out during its set-up.
    onTestFinished(() => starting.then(({ stop }) => stop(), nothing), CLEAN_UP_MS);
    const cluster = await starting;
    const ended = { byTest: false };
    const stop = () => {
      ended.byTest = true;
      return cluster.stop();
    };
    const finish = async () => {
      ended.byTest = true;
      const outcome = await cluster.finish();
      // Vitest takes no attachment from a hook, or after a timeout.
      if (task.result?.state === 'run') await attach(outcome, { annotate });
      return outcome;
    };
    await annotate(`report: ${join(cluster.directory, 'report.html')}`, 'patroni-chaos');
    await use({ ...cluster, finish, stop, [Symbol.asyncDispose]: stop });
    if (!ended.byTest && task.result?.state === 'pass') await requirePass(await cluster.finish());
  };
}

/** Waits in a hook, so that the other files' clusters do not use up a test's timeout. The wait has its own deadline. */
function waitForSlot(): void {
  beforeAll(() => reserveSlot(), Number.POSITIVE_INFINITY);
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

async function attach({ result, directory }: RunOutcome, { annotate }: Pick<TestContext, 'annotate'>): Promise<void> {
  await annotate(`${result.verdict}: ${result.headline}`, 'patroni-chaos');
  const own = await mkdtemp(join(tmpdir(), 'patroni-chaos-'));
  try {
    const path = join(own, 'report.html');
    const page = await readFile(join(directory, 'report.html'), 'utf8');
    await writeFile(path, withLinksInto(directory, page));
    // Short: vitest makes the attachment's file name of it. It takes a copy.
    await annotate(`${result.scenario} report`, 'patroni-chaos', { path, contentType: 'text/html' });
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}

/** The summary says it all: a stack trace into this package would only bury it. */
async function requirePass(outcome: RunOutcome): Promise<void> {
  if (outcome.result.verdict === 'pass' && !outcome.failure) return;
  const error = new Error(await explain(outcome), { cause: outcome.failure ?? undefined });
  error.stack = `${error.name}: ${error.message}`;
  throw error;
}

/** The caller that awaits the run learns how it ended; here only that it ended matters. */
const nothing = () => undefined;
