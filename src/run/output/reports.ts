import { existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { locatePackage } from '../../core/paths.js';
import { shownPath } from '../../core/shown-path.js';
import { writeWhole, orRefuse, write } from '../../core/output.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { renderJson } from '../../verdict/report/json.js';
import { renderJUnit } from '../../verdict/report/junit.js';
import type { ResultContext } from '../../verdict/report/result/context.js';
import { renderHtml, renderMarkdown } from '../../verdict/report/run-document.js';
import { findReport, type RunDirectory } from './directory.js';
import { findRound } from './find-round.js';
import { commandsOf } from './reproduce.js';

/**
 * Writes the reports next to the history. `report` can rebuild all of them from the run directory. A run of a campaign
 * passes its own command to reproduce it.
 */
export async function writeReports(
  directory: Pick<RunDirectory, 'file'>,
  result: RunResult,
  events: readonly HistoryEvent[],
  reproduce?: string,
): Promise<void> {
  await writeWhole(directory.file('run.json'), renderJson(result));
  const folder = dirname(directory.file('run.json'));
  const context = await describeContext(result, folder);
  await write(
    directory.file('junit.xml'),
    renderJUnit([result], [{ ...context, report: shownPath(directory.file('report.html')) }]),
  );
  const options = { reproduce: reproduce ?? context.reproduce, retry: context.retry, parent: await findRound(folder) };
  await write(directory.file('report.md'), renderMarkdown(result, events, options));
  const beside = await filesBeside(directory);
  await writeWhole(directory.file('report.html'), renderHtml(result, events, { ...options, beside }));
}

/**
 * Writes all runs of a sequence to one JUnit file, for a CI that reads a single file.
 * @throws EnvironmentError when it cannot be written.
 */
export async function writeJUnit(
  file: string,
  runs: readonly { result: RunResult; directory: string }[],
): Promise<void> {
  await orRefuse(file, () => mkdir(dirname(file), { recursive: true }));
  const contexts = await Promise.all(runs.map(({ result, directory }) => describeContext(result, directory)));
  await write(
    file,
    renderJUnit(
      runs.map(({ result }) => result),
      contexts,
    ),
  );
}

/** The paths and commands of a stored run's result, for the working directory. */
export async function describeContext(result: RunResult, directory: string): Promise<ResultContext> {
  const commands = await commandsOf(result, join(directory, 'scenario.yaml'));
  const report = findReport(directory);
  return { ...commands, report: report && shownPath(report), packageFolder: locatePackage() };
}

/** The files that the HTML report can link to. */
async function filesBeside(directory: Pick<RunDirectory, 'file'>): Promise<string[]> {
  const logs = existsSync(directory.file('logs')) ? await readdir(directory.file('logs')) : [];
  const files = ['history.ndjson', 'run.json', 'scenario.yaml', 'report.md', 'junit.xml'];
  return [...files, ...logs.sort().map((log) => `logs/${log}`)].filter((name) => existsSync(directory.file(name)));
}
