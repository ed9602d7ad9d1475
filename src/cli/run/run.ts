import { resolve } from 'node:path';
import { withExecutor } from '../../commands/campaign/executor.js';
import { asChaosError, UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import type { JobOutcome } from '../../run/jobs/job.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { OtherStackError } from '../../run/stack/attach-stack.js';
import { fileOfScenario } from '../../scenario/file/files.js';
import { adaptToCaller, addCallerEvents } from './caller-events.js';
import { prepareJobs, type FileJob } from '../../run/jobs/prepare.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import type { RunOutcome } from '../../run/run.js';
import { selectScenarios, type Selection } from '../../scenario/file/select.js';
import { parseRequest, type Request, type RequestOptions } from '../../commands/request/request.js';
import { endWith } from '../ending.js';
import { interruptible } from '../interrupt.js';
import { exitCodeOf } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { log, logWhatFilesSay, progressOf } from './run-progress.js';
import type { Done } from './print-runs.js';
import { terminalWidth, useColor } from './screen.js';
import { summaryOptions } from './summary-options.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { findReport } from '../../run/output/directory.js';
import type { NodeNames } from '../../core/node-names.js';
import type { Choices } from '../../scenario/file/to-run.js';
import { ACCEPTANCE } from '../../scenario/file/acceptance-schema.js';

export interface RunCommandOptions extends RequestOptions, Partial<Omit<Selection, 'names'>> {
  out: string;
  seed?: number | undefined;
  /** JUnit file for all runs together. */
  junit?: string | undefined;
  verbose?: boolean;
  /** Stdout gets a JSON line for each event that a test waits for, and stderr gets the summary. */
  events?: boolean;
  json: boolean;
}

/**
 * Runs scenarios, after reading and checking all of them.
 * @throws UsageError for a bad scenario, EnvironmentError if no run could start.
 */
export async function runCommand(names: readonly string[], options: RunCommandOptions): Promise<CommandResult> {
  const request = parseRequest(options);
  const { target, stack } = request;
  if (options.keep && options.reuseStacks)
    throw new UsageError('expected --keep without --reuse-stacks: which stack would be kept?');
  if (options.events && !options.attach)
    throw new UsageError('expected --events with --attach: your test needs the cluster of `patroni-chaos up`');
  const selected = await selectScenarios({ all: false, ...options, names });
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
  // Loaded here, so that the stack begins to come up sooner.
  const { formatRuns } = await import('./print-runs.js');
  const summary = () =>
    formatRuns(done, { ...screen, out, verbose, unrun: Math.max(0, selection.selected.length - done.length) });
  // A list where several were asked for, however many of them ran.
  const document = selected.length === 1 ? results[0] : results;
  const ending = endWith({ exitCode: exitCodeOf(done), failure: failure ?? null, document, summary }, options.json);
  if (!options.events) return ending;
  process.stderr.write(ending.stdout);
  return { ...ending, stdout: '' };
}

/** Takes the failures that do not apply to the user's cluster out of the acceptance test, and says why. */
async function leaveOut(
  selection: Parameters<typeof prepareJobs>[0],
  { userStack, listLeftOut }: Choices,
): Promise<void> {
  const reasons = (userStack && (await listLeftOut?.(userStack))) ?? new Map<string, string>();
  const leftOut = selection.selected.filter((name) => reasons.has(name) && !selection.names.includes(name));
  for (const name of leftOut) log(`${name} is left out. ${reasons.get(name)}`);
  selection.selected = selection.selected.filter((name) => !leftOut.includes(name));
}

/** Adds the outcomes to `done` one by one, and narrows `selection` to what applies. */
async function runSelected(
  selection: Parameters<typeof prepareJobs>[0],
  request: Request,
  options: RunCommandOptions,
  done: Done[],
): Promise<void> {
  const choices = {
    ...(await resolveChoices(request.stack, { log, attach: options.attach, attachTo: options.attachTo })),
    out: options.out,
    seed: options.seed,
  };
  const isAcceptanceTest = options.tag === ACCEPTANCE;
  if (isAcceptanceTest) await leaveOut(selection, choices);
  const checked = await prepareJobs(selection, { ...choices, awaitsCluster: request.target !== undefined }, log);
  const beforeRun = { chosenRoutes: options.routes, isBrief: true };
  // Before the engine is prepared, which can take minutes. A running cluster's files are read only later.
  if (!request.target) await logWhatFilesSay(checked, beforeRun);
  const overview = { junit: options.junit, indexIn: checked.length > 1 ? options.out : undefined };
  // Written now and after every run: an unwritable file is noticed at once, and no result is lost.
  await writeOverview(done, overview);
  await withExecutor(request, { jobs: checked, signal: interruptible(log), log }, async (executor) => {
    const { userStack } = executor;
    // Nothing resumes a run, and the command that repeats it has to work as it is printed.
    if (userStack?.project && request.target) userStack.project.options = request.target.options;
    if (isAcceptanceTest && userStack) await leaveOut(selection, { ...choices, userStack });
    const prepared = userStack ? await prepareJobs(selection, { ...choices, userStack }, log) : checked;
    const jobs = options.events ? prepared.map(adaptToCaller) : prepared;
    if (userStack) await logWhatFilesSay(jobs, beforeRun);
    const listener = progressOf(jobs, request.execution, options.verbose);
    const progress = options.events ? addCallerEvents(listener) : listener;
    await executor.runAll(jobs, {
      ...progress,
      onEnd: async (job, outcome) => {
        await progress.onEnd(job, outcome);
        const { events, keptCluster, ...kept } = outcome;
        const shown =
          events && !options.json ? await prepareSummary({ ...kept, events }, job.file, options) : undefined;
        const access = keptCluster
          ? await describeAccess(keptCluster, kept.result.nodeNames)
          : await suggestUp(kept, job, options);
        if (options.json) process.stderr.write(access);
        done.push({ ...kept, shown, access });
        await writeOverview(done, overview);
      },
    });
  });
}

async function prepareSummary(
  outcome: RunOutcome,
  file: string,
  { routes, verbose }: RunCommandOptions,
): Promise<Done['shown']> {
  const { result, events, directory, failure } = outcome;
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
async function describeAccess(cluster: NonNullable<RunOutcome['keptCluster']>, nodeNames: NodeNames): Promise<string> {
  const { describeKeptStack } = await import('../machine/up-text.js');
  return describeKeptStack(cluster, nodeNames).catch(
    () => '\nThe test cluster was kept; `patroni-chaos down` removes it.\n',
  );
}
