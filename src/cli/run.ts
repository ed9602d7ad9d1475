import { join } from 'node:path';
import { asChaosError, type ChaosError, ExitCode, messageOf, UsageError } from '../core/errors.js';
import { raiseOwnPriority } from '../core/priority.js';
import { freshSeed } from '../core/random.js';
import { shownPath } from '../core/shown-path.js';
import type { HistoryEvent } from '../history/events.js';
import type { RunResult, Verdict } from '../judge/run-result.js';
import { renderJson } from '../report/json.js';
import { clip } from '../report/terminal/text.js';
import { formatChanges } from '../report/changes.js';
import { formatWriteOutages } from '../report/format.js';
import type { Scenario } from '../scenario/schema.js';
import type { LivePlan } from '../report/live.js';
import { livePlan, suitePlace } from './live-plan.js';
import { reproduceCommand } from '../run/reproduce.js';
import { runScenario, type RunOptions, type RunOutcome } from '../run/run.js';
import { findScenario } from '../scenario/find.js';
import { loadStackFile } from '../scenario/stack-file.js';
import { choicesIn, loadToRun, type Choices } from '../scenario/to-run.js';
import { packagesOfRun } from '../images/packages.js';
import { imageNeeds, resolveStack, type ResolvedStack } from '../topology/resolve-stack.js';
import { refuseProjectOptions, type ComposeOptions } from './compose-project.js';
import { interruptible } from './interrupt.js';
import { exitCodeOfVerdict } from './exit-code.js';
import type { CommandResult } from './list.js';
import { prepareEngine, type ReadyEngine } from './prepare-engine.js';
import { selectScenarios } from './select.js';
import { openScreen, terminalWidth } from './screen.js';
import { isSpread, refuseSourceElsewhere, type SpreadOptions } from './spread-options.js';
import { summaryOptions } from './summary-options.js';

// The judge, the reports and the queue are loaded where they are used, so that the stack begins to come up sooner.

export interface RunCommandOptions extends Choices, ComposeOptions, SpreadOptions {
  out: string;
  seed?: number | undefined;
  keep: boolean;
  all?: boolean;
  tag?: string | undefined;
  only?: string | undefined;
  shard?: string | undefined;
  /** The scenarios that the options above select, if that was looked up before. */
  selected?: readonly string[];
  /** Stop after the first run that does not pass. */
  bail?: boolean;
  /** JUnit file for all runs together. */
  junit?: string | undefined;
  json: boolean;
  /** Ends the runs early, in good order. For commands that call `runAll` several times; default: Ctrl-C. */
  signal?: AbortSignal | undefined;
}

/** A scenario with the stack that it needs. */
export interface Prepared extends ResolvedStack {
  scenario: Scenario;
  /** The scenario's file. */
  file: string;
}

/** The part of a run that is kept during later runs. Its events would fill the memory. */
export interface Done {
  result: RunResult;
  failure: ChaosError | null;
  directory: string;
  /** Empty if it is not printed, and for a run of a worker. */
  summary: string;
}

/**
 * Runs scenarios one after another, after reading and checking all of them.
 * @throws UsageError for a bad scenario, EnvironmentError if no run could start.
 */
export async function runCommand(names: readonly string[], options: RunCommandOptions): Promise<CommandResult> {
  const { all = false, tag, only, shard, json } = options;
  const selected = await selectScenarios({ names, all, tag, only, shard });
  const done: Done[] = [];
  let exitCode: ExitCode;
  try {
    exitCode = exitCodeOf(await runAll(names, { ...options, selected }, done));
  } catch (error) {
    if (done.length === 0) throw error;
    // What was measured before is printed all the same.
    ({ exitCode } = asChaosError(error));
    process.stderr.write(`error: ${messageOf(error)}\n`);
  }
  if (json) {
    const results = done.map(({ result }) => result);
    return { exitCode, stdout: jsonOf(results, selected.length) };
  }
  const index = done.length > 1 ? [`index  ${join(shownPath(options.out), 'index.html')}\n`] : [];
  const summaries = done.map(({ summary }) => summary).filter((summary) => summary !== '');
  return { exitCode, stdout: [...summaries, ...verdictLines(done), ...index].join('\n') };
}

/**
 * The runs of `runCommand`, added to `done` one by one, for commands that make something else of them.
 * @throws as runCommand; InterruptedError if Ctrl-C came before the last run had begun.
 */
export async function runAll(names: readonly string[], options: RunCommandOptions, done: Done[] = []): Promise<Done[]> {
  const notify = (text: string) => void process.stderr.write(`${text}\n`);
  refuseProjectOptions(options);
  // The routes of a compose project are known later.
  let prepared = await prepareAll(names, options.compose === undefined ? options : { ...options, routes: undefined });
  notifyOfChanges(prepared, notify);
  // Written after every run: an unwritable file is noticed at once, and no result is lost.
  const writeTogether = async () => {
    if (options.junit !== undefined) await writeJUnitOf(done, options.junit);
    if (prepared.length > 1 && done.length > 0) await writeIndexOf(done, options.out);
  };
  await writeTogether();
  const signal = options.signal ?? interruptible(notify);
  const onRunEnd = async (one: Done) => {
    done.push(one);
    await writeTogether();
  };
  if (isSpread(options)) {
    const { runByWorkers } = await import('./run-workers.js');
    await runByWorkers(prepared, options, { signal, notify, onRunEnd });
    return done;
  }
  raiseOwnPriority();
  const shared = await prepareEngine(options, imageNeeds(prepared), { log: notify, signal });
  const { project } = shared;
  try {
    if (project) {
      prepared = await prepareAll(names, { ...options, userStack: project.stack });
      notifyOfChanges(prepared, notify);
    }
    await runEach(prepared, options, { ...shared, signal }, onRunEnd);
  } finally {
    await project?.close();
  }
  return done;
}

async function runEach(
  prepared: readonly Prepared[],
  options: RunCommandOptions,
  { project, ...shared }: ReadyEngine & Pick<RunOptions, 'signal'>,
  onRunEnd: (done: Done) => Promise<void>,
): Promise<void> {
  const scenarios = prepared.map(({ scenario }) => scenario);
  const verdicts: Verdict[] = [];
  for (const [index, one] of prepared.entries()) {
    shared.signal.throwIfAborted();
    const plan = await livePlan(one.scenario, options.out, await suitePlace(scenarios, index, verdicts, options.out));
    const outcome = await runOne(one, plan, options, { ...shared, project: await project?.find() });
    const { result, failure, directory } = outcome;
    const summary = options.json ? '' : await summaryOf(outcome, one.file, options);
    verdicts.push(result.verdict);
    await onRunEnd({ result, failure, directory, summary });
    if (options.bail && result.verdict !== 'pass') break;
  }
}

/** Says what differs from the user's own configuration, each line once. */
export function notifyOfChanges(prepared: readonly Pick<Prepared, 'scenario'>[], notify: (text: string) => void): void {
  const stacks = prepared.map(({ scenario }) => scenario.stack);
  const all = stacks.flatMap(({ changes = [] }) => changes);
  const changes = [...new Map(all.map((change) => [JSON.stringify(change), change])).values()];
  const isUntouched = stacks.some(({ project }) => project !== undefined);
  if (changes.length > 0) notify(formatChanges(changes, isUntouched));
}

async function writeJUnitOf(done: readonly Done[], file: string): Promise<void> {
  const { writeJUnit } = await import('../run/reports.js');
  const results = done.map(({ result }) => result);
  await writeJUnit(file, results);
}

async function writeIndexOf(done: readonly Done[], out: string): Promise<void> {
  const [{ writeIndex }, { foundRun }] = await Promise.all([
    import('../run/reports.js'),
    import('../run/find-runs.js'),
  ]);
  const runs = done.map(({ result, directory }) => foundRun(result, directory, out));
  await writeIndex(out, runs);
}

/**
 * Reads and checks the scenarios. Of those chosen by a tag or a pattern, leaves out what makes no sense on the user's
 * own stack.
 * @throws UsageError for a bad one, or if none is left
 */
export async function prepareAll(names: readonly string[], options: RunCommandOptions): Promise<Prepared[]> {
  const { all = false, tag, only, shard } = options;
  const prepared: Prepared[] = [];
  let unfit: UsageError | undefined;
  // A bad stack file fits no scenario.
  if (options.stack !== undefined) await loadStackFile(options.stack);
  const selected = options.selected ?? (await selectScenarios({ names, all, tag, only, shard }));
  for (const name of selected) {
    try {
      prepared.push(await prepare(name, options));
    } catch (error) {
      if (options.stack === undefined || names.includes(name) || !(error instanceof UsageError)) throw error;
      unfit ??= error;
      process.stderr.write(`left out, since it does not fit ${options.stack}: ${error.message}\n`);
    }
  }
  if (prepared.length === 0 && unfit) throw unfit;
  for (const { scenario } of prepared) refuseSourceElsewhere(options, scenario.stack.patroniSource);
  return prepared;
}

async function prepare(name: string, options: Choices): Promise<Prepared> {
  const file = await findScenario(name);
  const scenario = await loadToRun(file, choicesIn(options));
  return { scenario, file, ...(await resolveStack(scenario.stack)) };
}

async function runOne(
  prepared: Prepared,
  plan: LivePlan,
  options: RunCommandOptions,
  shared: Pick<RunOptions, 'engine' | 'images' | 'signal' | 'project'>,
): Promise<RunOutcome> {
  const { scenario } = prepared;
  const screen = openScreen(plan);
  const place = plan.suite ? `[${plan.suite.number}/${plan.suite.of}] ` : '';
  screen.line(`${place}${scenario.name}: ${scenario.title}`);
  try {
    const { out, keep, seed = freshSeed() } = options;
    const onEvent = (event: HistoryEvent) => screen.event(event);
    const { profile, replication, file: stackFile, project } = scenario.stack;
    const own = { stackFile, projectOptions: project?.options };
    const chosen = { profile, replication, ...own, ...packagesOfRun(scenario.stack), chosenRoutes: options.routes };
    const reproduce = await reproduceCommand({ scenario: scenario.name, seed, ...chosen }, prepared.file);
    const outcome = await runScenario({ ...prepared, ...shared, seed, out, keep, reproduce, onEvent });
    // Printed in full, with the last log lines of the node that did not come up; the summary has only one sentence.
    if (outcome.failure) screen.line(`error: ${outcome.failure.message}`);
    return outcome;
  } finally {
    screen.close();
  }
}

/** The worst outcome decides: an error of the harness, then a failed check, then inconclusive. */
export function exitCodeOf(outcomes: readonly { result: RunResult; failure: ChaosError | null }[]): ExitCode {
  const codes = outcomes.map(({ result, failure }) => failure?.exitCode ?? exitCodeOfVerdict(result));
  const order = [ExitCode.interrupted, ExitCode.usage, ExitCode.environment, ExitCode.violated, ExitCode.inconclusive];
  return order.find((code) => codes.includes(code)) ?? ExitCode.pass;
}

async function summaryOf(outcome: RunOutcome, file: string, { keep, routes }: RunCommandOptions): Promise<string> {
  const { result, events, directory, failure } = outcome;
  const { renderSummary } = await import('../report/summary.js');
  const summary = renderSummary(result, events, await summaryOptions(result, directory, file, routes));
  const kept = keep ? '\nThe stack is left running; `npx patroni-chaos down` removes it.\n' : '';
  return `\n${summary}${kept}${failure?.hint === undefined ? '' : `\n${failure.hint}\n`}`;
}

function verdictLines(outcomes: readonly Done[]): string[] {
  if (outcomes.length < 2 && outcomes.every(({ summary }) => summary !== '')) return [];
  const longest = Math.max(...outcomes.map(({ result }) => result.scenario.length));
  const width = terminalWidth(process.stdout);
  const lines = outcomes.map(({ result }) => {
    const outage = `writes down ${formatWriteOutages(result)}`;
    const text = `${result.verdict.padEnd(13)} ${result.scenario.padEnd(longest)}  ${outage}`;
    return clip(result.cause === null ? text : `${text}  ${result.cause}`, width);
  });
  return [`${lines.join('\n')}\n`];
}

/** One result, or a list where several were asked for, however many of them ran. */
function jsonOf(results: readonly RunResult[], asked: number): string {
  const [only] = results;
  return asked === 1 && only ? renderJson(only) : `${JSON.stringify(results, null, 2)}\n`;
}
