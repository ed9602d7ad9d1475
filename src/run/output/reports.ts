import { existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stampVersion } from '../../core/harness-version.js';
import { packageVersion } from '../../core/paths.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../../verdict/judge/run-result.js';
import { renderJson } from '../../verdict/report/json.js';
import { renderJUnit } from '../../verdict/report/junit.js';
import { renderHtml, renderMarkdown } from '../../verdict/report/run-document.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import type { Found } from '../../verdict/report/run-index/run-index.js';
import type { RunDirectory } from './directory.js';
import { reproduceCommand } from './reproduce.js';
import { orRefuse, write } from './write-file.js';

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
  await write(directory.file('run.json'), renderJson(result));
  await write(directory.file('junit.xml'), renderJUnit([result]));
  const options = { reproduce: reproduce ?? (await reproduceCommand(result, directory.file('scenario.yaml'))) };
  await write(directory.file('report.md'), renderMarkdown(result, events, options));
  const beside = await filesBeside(directory);
  await write(directory.file('report.html'), renderHtml(result, events, { ...options, beside }));
}

/**
 * Writes all runs of a sequence to one JUnit file, for a CI that reads a single file.
 * @throws EnvironmentError when it cannot be written.
 */
export async function writeJUnit(file: string, results: readonly RunResult[]): Promise<void> {
  await orRefuse(file, () => mkdir(dirname(file), { recursive: true }));
  await write(file, renderJUnit(results));
}

/**
 * Writes `index.html` and `index.md` of many runs. Their paths are relative to that folder. @throws EnvironmentError
 */
export async function writeIndex(folder: string, found: readonly Found[]): Promise<void> {
  await orRefuse(folder, () => mkdir(folder, { recursive: true }));
  const results = found.flatMap((one) => ('result' in one ? one.result : []));
  const page = indexPage(found, stampVersion(packageVersion(), results));
  await write(join(folder, 'index.html'), toHtml(page));
  await write(join(folder, 'index.md'), toMarkdown(page));
}

/** The files that the HTML report can link to. */
async function filesBeside(directory: Pick<RunDirectory, 'file'>): Promise<string[]> {
  const logs = existsSync(directory.file('logs')) ? await readdir(directory.file('logs')) : [];
  const files = ['history.ndjson', 'run.json', 'scenario.yaml', 'report.md', 'junit.xml'];
  return [...files, ...logs.sort().map((log) => `logs/${log}`)].filter((name) => existsSync(directory.file(name)));
}
