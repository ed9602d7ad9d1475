import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { shownPath } from '../../core/shown-path.js';
import { runIndex } from '../../verdict/report/run-index/run-index.js';
import { headlineOf } from '../../verdict/report/run-index/totals.js';
import { joinGroups, toLines } from '../../verdict/report/document/terminal.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import { drawSeries } from '../../verdict/report/trend/section.js';
import { holdsCampaign } from '../../run/output/find-campaigns.js';
import { findRuns, isRun } from '../../run/output/find-runs.js';
import { unlinkRemovedRounds } from '../../run/output/links.js';
import { writeIndex } from '../../run/output/write-index.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { rejudgeCommand } from './replay.js';
import { terminalWidth, useColor } from './screen.js';
import { CHANGE_FILE } from '../../run/output/find-changes.js';

/**
 * For one run directory: judges its history again and rewrites its reports. For one campaign or change: shows it and
 * rewrites its reports. For folders of runs: writes `index.html` and `index.md` with the trend of their campaigns; the worst
 * result decides the exit code.
 * @throws UsageError RUN_DIRECTORY_INVALID if there is no run.
 */
export async function reportCommand(folders: readonly string[], { out }: { out?: string }): Promise<CommandResult> {
  const [only] = folders;
  if (folders.length === 1 && only !== undefined && out === undefined && isRun(only)) return rejudgeCommand(only);
  if (folders.length === 1 && only !== undefined && out === undefined && holdsCampaign(only))
    return (await import('../campaign/report.js')).reportCampaignCommand(only);
  if (folders.length === 1 && only !== undefined && out === undefined && existsSync(join(only, CHANGE_FILE)))
    return (await import('./against.js')).reportChangeCommand(only);
  const place = out ?? commonFolder(folders);
  const found = await findRuns(folders, place);
  await writeIndex(place, found);
  // Nothing is written outside the index's own folder.
  for (const folder of folders) if (commonFolder([folder, place]) === resolve(place)) await unlinkRemovedRounds(folder);
  const index = runIndex(found);
  const screen = { width: terminalWidth(process.stdout), color: useColor(process.stdout) };
  const trends = index.series.map((series, position, all) => toLines(drawSeries(series, position, all), screen));
  const page = join(shownPath(place), 'index.html');
  return {
    exitCode: exitCodeOfVerdict(index),
    stdout: joinGroups(
      trends.length === 0 ? [[headlineOf(index), page]] : [wrap(headlineOf(index), screen.width), ...trends, [page]],
    ),
  };
}

/** The deepest folder that contains all of the folders. */
export function commonFolder(folders: readonly string[]): string {
  const [first = [], ...others] = folders.map((folder) => resolve(folder).split(sep));
  const differs = first.findIndex((part, index) => others.some((other) => other[index] !== part));
  return (differs === -1 ? first : first.slice(0, differs)).join(sep) || sep;
}
