import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readHistory } from '../../history/read.js';
import type { Execution } from '../../commands/request/parts.js';
import { prepareApplying, prepareAndShow, runOnMachine, type Selected } from './run-selection.js';
import { withExecutor } from '../../commands/campaign/executor.js';
import { asChaosError, UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import type { JobListener, JobOutcome } from '../../run/jobs/job.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { OtherStackError } from '../../run/stack/attach-stack.js';
import { fileOfScenario } from '../../scenario/file/files.js';
import { adaptToCaller, addCallerEvents } from './caller-events.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import type { RunOutcome } from '../../run/run.js';
import { selectScenarios, type Selection } from '../../scenario/file/select.js';
import { parseRequest, type Request, type RequestOptions } from '../../commands/request/request.js';
import { endWith } from '../ending.js';
import { interruptible } from '../interrupt.js';
import { exitCodeOf } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { log, logWhatFilesSay, progressOf } from './run-progress.js';
import type { Done } from './print-run.js';
import type { PrintOptions } from './print-runs.js';
import { terminalWidth, useColor } from './screen.js';
import { summaryOptions } from './summary-options.js';
import { findReport } from '../../run/output/directory.js';

export interface RunCommandOptions extends RequestOptions, Partial<Omit<Selection, 'names'>> {
  out: string;
  seed?: number | undefined;
  /** JUnit file for all runs together. */
  junit?: string | undefined;
  verbose?: boolean;
  /** Stdout gets a JSON line for each event that a test waits for, and stderr gets the summary. */
  events?: boolean;
  /** The git revision or the folder with the configuration before a change. */
  against?: string | undefined;
  maxRegression?: string | undefined;
  json: boolean;
}

/**
 * Runs scenarios, after reading and checking all of them.
 * @throws UsageError for a bad scenario, EnvironmentError if no run could start.
 */
export async function runCommand(names: readonly string[], options: RunCommandOptions): Promise<CommandResult> {
  const request = await parseRequest(options);
  const { target, stack } = request;
  if (options.keep && options.reuseStacks)
    throw new UsageError('expected --keep without --reuse-stacks: which stack would be kept?');
  if (options.events && !options.attach)
    throw new UsageError('expected --events with --attach: your test needs the cluster of `patroni-chaos up`');
  const selected = await selectScenarios({ all: false, ...options, names });
  if (options.against !== undefined)
    return (await import('./against.js')).runAgainst(options.against, { selected, names }, request, options);
  if (options.maxRegression !== undefined)
    throw new UsageError('expected --max-regression with --against: there is nothing to compare with');
  if (options.dryRun && target)
    return (await import('./dry-run.js')).dryRunCommand(selected, target, stack, options.json);
  const done: Done[] = [];
  const selection = { selected, names };
  const failure = await runSelected(selection, request, options, done).catch((error: unknown) => {
    if (done.length === 0) throw error;
    return asChaosError(error);
  });
  describeRepeats(done).forEach(log);
  const results = done.map(({ result, directory }) => ({
    ...result,
    directory: resolve(directory),
    report: findReport(resolve(directory)) ?? null,
  }));
  const { out, verbose } = options;
  const screen = { width: terminalWidth(process.stdout), color: useColor(process.stdout) };
  const unrun = Math.max(0, selection.selected.length - done.length);
  const summary = await loadSummary(done, { ...screen, out, verbose, unrun });
  // A list where several were asked for, however many of them ran.
  const document = selected.length === 1 ? results[0] : results;
  const ending = endWith({ exitCode: exitCodeOf(done), failure: failure ?? null, document, summary }, options.json);
  if (!options.events) return ending;
  process.stderr.write(ending.stdout);
  return { ...ending, stdout: '' };
}

/** The reports are loaded only now, so that the stack begins to come up sooner. */
async function loadSummary(done: readonly Done[], options: PrintOptions): Promise<() => string> {
  const [first] = done;
  if (done.length === 1 && first?.shown) {
    const { formatRun } = await import('./print-run.js');
    return () => formatRun(first, options.verbose) ?? '';
  }
  const { formatRuns } = await import('./print-runs.js');
  return () => formatRuns(done, options);
}

/** Adds the outcomes to `done` one by one, and narrows `selection` to what applies. */
async function runSelected(
  selection: Selected,
  request: Request,
  options: RunCommandOptions,
  done: Done[],
): Promise<void> {
  const beforeRun = { chosenRoutes: options.routes, isBrief: true };
  // Before the engine is prepared, which can take minutes. A running cluster's files are read only later.
  const { choices, jobs: checked } = await prepareAndShow(selection, request, options, async (jobs) => {
    if (!request.target) await logWhatFilesSay(jobs, beforeRun);
  });
  const overview = { junit: options.junit, indexIn: checked.length > 1 ? options.out : undefined };
  // Written now and after every run: an unwritable file is noticed at once, and no result is lost.
  await writeOverview(done, overview);
  const context = { signal: interruptible(log), log };
  const listen = (jobs: readonly FileJob[], execution: Execution): JobListener<FileJob> => {
    const listener = progressOf(jobs, execution, options.verbose);
    const progress = options.events ? addCallerEvents(listener) : listener;
    const places: number[] = [];
    return {
      ...progress,
      onEnd: async (job, outcome) => {
        await progress.onEnd(job, outcome);
        const { events, keptCluster, ...kept } = outcome;
        const shown = options.json ? undefined : await prepareSummary({ ...kept, events }, job.file, options);
        const access = keptCluster ? await describeAccess(keptCluster) : await suggestUp(kept, job, options);
        if (options.json) process.stderr.write(access);
        // In the order of the selection, whichever run ends first.
        const place = jobs.indexOf(job);
        done.splice(places.filter((other) => other < place).length, 0, { ...kept, shown, access });
        places.push(place);
        await writeOverview(done, overview);
      },
    };
  };
  const adapt = (jobs: FileJob[]): FileJob[] => (options.events ? jobs.map(adaptToCaller) : jobs);
  if (!request.target) return runOnMachine(adapt(checked), request.execution, listen, context);
  const { options: ofTarget } = request.target;
  await withExecutor(request, { jobs: checked, ...context }, async (executor) => {
    const { userStack } = executor;
    // Nothing resumes a run, and the command that repeats it has to work as it is printed.
    if (userStack?.project) userStack.project.options = ofTarget;
    const jobs = await prepareApplying(selection, { ...choices, userStack }, options.tag);
    await logWhatFilesSay(jobs, beforeRun);
    await executor.runAll(jobs, listen(jobs, request.execution));
  });
}

async function prepareSummary(
  outcome: JobOutcome & { events: RunOutcome['events'] | undefined },
  file: string,
  { routes, verbose }: RunCommandOptions,
): Promise<Done['shown']> {
  const { result, directory, failure } = outcome;
  const history = join(directory, 'history.ndjson');
  // A worker on another machine may have kept the history of a pass.
  if (!outcome.events && !existsSync(history)) return undefined;
  const events = outcome.events ?? (verbose || result.aborted ? await readHistory(history) : []);
  return {
    // Many histories would fill the memory, and a brief result asks only whether its run was aborted.
    events: verbose ? events : events.filter(({ kind }) => kind === 'aborted'),
    options: { ...(await summaryOptions(result, directory, file, routes)), hint: failure?.hint },
  };
}

/** The command that starts the cluster for a scenario that could not attach; empty after any other run. */
async function suggestUp(
  { failure }: JobOutcome,
  { scenario, file }: FileJob,
  options: RunCommandOptions,
): Promise<string> {
  if (!(failure instanceof OtherStackError)) return '';
  const { formatStackOptions } = await import('../machine/up-text.js');
  const needed = file === fileOfScenario(scenario.name) ? scenario.name : shownPath(file);
  const { config, stack, set, profile, replication, suite, versions, patroniSource, data, extension, locale } = options;
  const chosen = { config, stack, set, profile, replication, suite, versions, patroniSource, extension, locale };
  return `\nThis command starts the cluster that it needs:\n  patroni-chaos up ${formatStackOptions({ ...chosen, data: data ? [data].flat() : [], for: needed })}\n`;
}

/** An engine that has gone away must not hide the verdict. */
async function describeAccess(cluster: NonNullable<RunOutcome['keptCluster']>): Promise<string> {
  const { describeKeptStack } = await import('../machine/up-text.js');
  return describeKeptStack(cluster).catch(() => '\nThe test cluster was kept; `patroni-chaos down` removes it.\n');
}
