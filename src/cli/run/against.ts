import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseMaxRegression, type MaxRegression } from '../../commands/campaign/regression.js';
import { findBase } from '../../commands/change/base.js';
import { DEFAULT_OF_CHANGE } from '../../commands/change/compare.js';
import { isClusterUntouched, listEditedFiles } from '../../commands/change/edits.js';
import {
  formatChange,
  renderChangeJUnit,
  renderChangeMarkdown,
  type ShownChange,
} from '../../commands/change/report.js';
import { NO_DELTA, type ChangeResult } from '../../commands/change/result.js';
import { ChangeRuns } from '../../commands/change/runs.js';
import type { Request } from '../../commands/request/request.js';
import { UsageError, type ChaosError } from '../../core/errors.js';
import { orRefuse, write, writeWhole } from '../../core/output.js';
import { packageVersion } from '../../core/paths.js';
import { INDEX_STAMP, requireReplaceable } from '../../core/replaceable.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { JobListener } from '../../run/jobs/job.js';
import { writeOverview } from '../../run/jobs/overview.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import { describeContext } from '../../run/output/reports.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';
import { endWith, failureOf } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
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
  const { config: paths } = request.stack;
  if (!paths) throw new UsageError('expected --against with --config: it compares two versions of those files');
  const most = options.maxRegression === undefined ? DEFAULT_OF_CHANGE : parseMaxRegression(options.maxRegression);
  const summaryFile = join(options.out, SUMMARY_FILE);
  requireReplaceable(summaryFile, 'index', '--out');
  // A job that shows this file must not get that of an earlier command.
  await rm(summaryFile, { force: true });
  const base = await findBase(against, paths);
  const edited = listEditedFiles(base, paths, [options.out, options.junit ?? []].flat());
  const common = { schemaVersion: 1, kind: 'change', harnessVersion: packageVersion(), against } as const;
  if (await isClusterUntouched(base, paths, edited)) {
    const change = { ...common, ...NO_DELTA, verdict: 'pass', isUntouched: true, failures: [], unrun: [] } as const;
    return endChange(change, [], options, null);
  }

  const prepared = await prepareSelection(selection, request, options);
  await logWhatFilesSay(prepared.jobs, { chosenRoutes: options.routes, isBrief: true });
  const runs = await ChangeRuns.prepare(base, prepared, request.stack, edited);
  const indexIn = prepared.jobs.length > 1 ? options.out : undefined;
  await writeOverview([], { indexIn });
  const failure = await failureOf(runBothSides(runs, request, options, most));
  const { failures, counted, unrun } = runs.judge(most);
  if (failure && failures.length === 0) throw failure;
  await writeOverview(counted, { indexIn });
  const verdict = foldVerdicts([...failures.map((one) => one.verdict), unrun.length > 0 ? 'inconclusive' : 'pass']);
  const change = { ...common, ...runs.delta, verdict, isUntouched: false, whyNoBase: runs.whyNoBase, failures, unrun };
  const shown = counted.map(async ({ result, directory }) => ({
    result,
    context: await describeContext(result, directory),
  }));
  return endChange(change, await Promise.all(shown), options, failure);
}

/** Runs each failure once on each side, and once more where the difference may not be the change's. */
async function runBothSides(
  runs: ChangeRuns,
  { execution }: Request,
  { verbose }: RunCommandOptions,
  most: MaxRegression,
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
      },
    };
  };
  await runOnMachine(runs.listJobs(), execution, listen, context);
  const { jobs, isMachineBusy } = runs.listRepeats(most);
  if (jobs.length === 0) return;
  log('The difference is near the limit, or no timer explains it. So both sides run once more.');
  await runOnMachine(jobs, isMachineBusy ? { workers: 1, ...execution } : execution, listen, context);
}

async function endChange(
  change: ChangeResult,
  runs: ShownChange['runs'],
  { out, junit, json, config = [], set = [] }: RunCommandOptions,
  failure: ChaosError | null,
): Promise<CommandResult> {
  const words = [...config.flatMap((path) => ['--config', path]), ...set.flatMap((pair) => ['--set', pair])];
  const formatCommand = (scenario: string): string =>
    `patroni-chaos run ${[scenario, ...words, '--against', change.against].map(shellQuoted).join(' ')}`;
  const shown = { change, runs, formatCommand, index: shownPath(join(out, 'index.html')) };
  await orRefuse(out, () => mkdir(out, { recursive: true }));
  await writeWhole(join(out, SUMMARY_FILE), INDEX_STAMP + renderChangeMarkdown(shown));
  if (junit !== undefined) {
    await orRefuse(junit, () => mkdir(join(junit, '..'), { recursive: true }));
    await write(junit, renderChangeJUnit(shown));
  }
  const summary = (screen: Parameters<typeof formatChange>[1]): string => formatChange(shown, screen);
  return endWith({ exitCode: exitCodeOfVerdict(change), failure, document: change, summary }, json);
}
