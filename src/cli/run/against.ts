import { existsSync } from 'node:fs';
import { mkdir, realpath, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { DEFAULT_OF_CHANGE, parseMaxRegression } from '../../commands/campaign/regression.js';
import { describeChange } from '../../commands/change/page.js';
import { planChange } from '../../commands/change/plan.js';
import { drawAnswer, formatChange, renderChangeJUnit, type ShownChange } from '../../commands/change/report.js';
import { judgeChange, type ChangeResult } from '../../commands/change/result.js';
import { findBase } from '../../commands/change/revision.js';
import { ChangeRuns } from '../../commands/change/runs.js';
import { prepareSide } from '../../commands/change/side.js';
import { readChange, storeChange } from '../../commands/change/store.js';
import type { StackOptions } from '../../commands/request/parts.js';
import type { Request } from '../../commands/request/request.js';
import { requireConfig } from '../../commands/request/require-config.js';
import { ExitCode, firstLine, UsageError, type ChaosError } from '../../core/errors.js';
import { orRefuse, write, writeWhole } from '../../core/output.js';
import { packageVersion } from '../../core/paths.js';
import { INDEX_STAMP, requireReplaceable } from '../../core/replaceable.js';
import type { JobListener } from '../../run/jobs/job.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import { createCommandDirectory } from '../../run/output/directory.js';
import { findRuns } from '../../run/output/find-runs.js';
import { refuseForeignIndex } from '../../run/output/index-files.js';
import { writeIndex } from '../../run/output/write-index.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { endWith, errorOf, failureOf } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { checkReleases, checkWithPrograms, validateCommand } from '../scenarios/validate.js';
import { log, logWhatFilesSay, progressOf } from './run-progress.js';
import { prepareSelection, runOnMachine, type Selected } from './run-selection.js';
import type { RunCommandOptions } from './run.js';

const SUMMARY_FILE = 'change.md';

/** Judges a change of the user's files. @throws UsageError for a bad base, scenario or configuration */
export async function runAgainst(
  against: string,
  selection: Selected,
  request: Request,
  options: RunCommandOptions,
): Promise<CommandResult> {
  const { stack } = request;
  const { out, junit, maxRegression } = options;
  if (!stack.config) throw new UsageError('expected --against with --config: it compares two versions of those files');
  const most = maxRegression === undefined ? DEFAULT_OF_CHANGE : parseMaxRegression(maxRegression);
  await removeSummary(out);
  requireConfig(stack.config);
  const base = await findBase(against, stack.config);
  const check = checkWithPrograms(stack, log, log);
  const now = await prepareSide(() => prepareSelection(selection, request, { ...options, check }));
  const outputs = [out, join(out, 'changes'), junit ?? []].flat();
  const plan = await planChange(base, now, { stack, outputs, maxRegression });
  const isUntouched = plan.isUntouched && (await hasUsableReleases(now.jobs, stack));
  const hasIndex = now.jobs.length > 1;
  if (hasIndex) refuseForeignIndex(out);

  const startedAt = new Date().toISOString();
  const directory = createCommandDirectory(join(out, 'changes'), { startedAt, seed: now.jobs[0]?.seed ?? 0 });
  const runs = new ChangeRuns(plan, most, directory);
  const save = (error?: string): Promise<ShownChange> => {
    const found = { ...plan.facts, ...(isUntouched ? { failures: [], unrun: [] } : runs.judge()), error };
    const stamp = { schemaVersion: 1, kind: 'change', harnessVersion: packageVersion(), startedAt } as const;
    return writeChange(directory, { ...stamp, verdict: judgeChange(found), isUntouched, ...found }, options);
  };
  let failure: ChaosError | null = null;
  if (!isUntouched) {
    await logWhatFilesSay(now.jobs, { chosenRoutes: options.routes, isBrief: true });
    // Written now and after every run, so that a command that is killed leaves no pass behind.
    await save();
    failure = await failureOf(runBothSides(runs, request, options, save));
  }
  const error = errorOf(failure);
  const shown = await save(error && firstLine(error));
  if (hasIndex) await writeIndex(out, await findRuns([directory], out));
  return endChange(shown, failure, options.json);
}

/** Shows a stored change, and rewrites its page. @throws as readChange */
export async function reportChangeCommand(directory: string): Promise<CommandResult> {
  const real = await realpath(directory);
  return endChange(await storeChange(real, await readChange(real)), null, false);
}

/** A job that shows this file must not get that of an earlier command. */
async function removeSummary(out: string): Promise<void> {
  const file = join(out, SUMMARY_FILE);
  requireReplaceable(file, 'index', '--out');
  if (existsSync(file)) await orRefuse(file, () => rm(file));
}

/** Without a run, nothing else finds that a chosen release cannot run a scenario. @throws as checkReleases */
async function hasUsableReleases(jobs: readonly FileJob[], stack: StackOptions): Promise<boolean> {
  const hasChosen = ({ scenario }: FileJob): boolean =>
    !scenario.userOptions?.hasReleasesOfFiles && (stack.suite ?? scenario.stack.versions) !== undefined;
  const chosen = jobs.find(hasChosen)?.scenario;
  if (!chosen) return true;
  for (const warning of await checkReleases(chosen.name, chosen.stack)) log(warning);
  return (await validateCommand({ ...stack, files: jobs.map(({ file }) => file) })).exitCode === ExitCode.pass;
}

/** Runs each failure once on each side, and once more where the difference may not be the change's. */
async function runBothSides(
  runs: ChangeRuns,
  { execution }: Request,
  { verbose }: RunCommandOptions,
  save: () => Promise<unknown>,
): Promise<void> {
  const context = { signal: interruptible(log), log };
  const listen = (jobs: readonly FileJob[], how: Request['execution']): JobListener<FileJob> => {
    const progress = progressOf(jobs, how, verbose, (job) => runs.nameJob(job));
    return {
      ...progress,
      onEnd: async (job, outcome) => {
        await progress.onEnd(job, outcome);
        const { events: _events, ...kept } = outcome;
        runs.add(job, kept);
        await save();
      },
    };
  };
  await runOnMachine(runs.listJobs(), execution, listen, context);
  // An executor throws for an interruption only if jobs were left.
  context.signal.throwIfAborted();
  const { jobs, isMachineBusy } = runs.listRepeats();
  if (jobs.length === 0) return;
  log('The difference is near the limit, or no timer explains it. So both sides run once more.');
  await runOnMachine(jobs, isMachineBusy ? { workers: 1, ...execution } : execution, listen, context);
  context.signal.throwIfAborted();
}

async function writeChange(
  directory: string,
  change: ChangeResult,
  { out, junit }: RunCommandOptions,
): Promise<ShownChange> {
  const shown = await storeChange(directory, change);
  await writeWhole(join(out, SUMMARY_FILE), INDEX_STAMP + toMarkdown(describeChange(shown, out)));
  if (junit !== undefined) {
    await orRefuse(junit, () => mkdir(dirname(junit), { recursive: true }));
    await write(junit, renderChangeJUnit(shown));
  }
  return shown;
}

function endChange(shown: ShownChange, failure: ChaosError | null, json: boolean): CommandResult {
  const report = resolve(shown.report);
  const document = { ...shown.change, headline: drawAnswer(shown).headline, directory: dirname(report), report };
  const summary = (screen: Parameters<typeof formatChange>[1]): string => formatChange(shown, screen);
  return endWith({ exitCode: exitCodeOfVerdict(shown.change), failure, document, summary }, json);
}
