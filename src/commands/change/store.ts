import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { messageOf, UsageError } from '../../core/errors.js';
import { writeWhole } from '../../core/output.js';
import { shownPath } from '../../core/shown-path.js';
import { CHANGE_FILE, summarizeChange } from '../../run/output/find-changes.js';
import { writeLinkedPage } from '../../run/output/links.js';
import { describeContext } from '../../run/output/reports.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';
import { describeChange } from './page.js';
import { drawAnswer, type ShownChange } from './report.js';
import type { ChangeResult } from './result.js';

/** Writes change.json and report.html into the directory of a change. @throws EnvironmentError `REPORT_WRITE` */
export async function storeChange(directory: string, change: ChangeResult): Promise<ShownChange> {
  const runs = await Promise.all(change.failures.map(({ run }) => readRun(run)));
  const shown = { change, runs, report: shownPath(join(directory, 'report.html')) };
  // Relative paths let a copy of the folder open elsewhere.
  const stored = { ...moveRuns(change, (run) => relative(directory, run)), headline: drawAnswer(shown).headline };
  await writeWhole(join(directory, CHANGE_FILE), `${JSON.stringify(stored, undefined, 2)}\n`);
  await writeLinkedPage(join(directory, 'report.html'), toHtml(describeChange(shown, directory)));
  return shown;
}

/** @throws UsageError `RUN_DIRECTORY_INVALID` */
export async function readChange(directory: string): Promise<ChangeResult> {
  try {
    const stored: unknown = JSON.parse(await readFile(join(directory, CHANGE_FILE), 'utf8'));
    summarizeChange(stored);
    return moveRuns(stored as ChangeResult, (run) => resolve(directory, run));
  } catch (error) {
    const message = `${join(directory, CHANGE_FILE)} cannot be read: ${messageOf(error)}`;
    throw new UsageError(message, { code: 'RUN_DIRECTORY_INVALID', cause: error });
  }
}

function moveRuns(change: ChangeResult, move: (directory: string) => string): ChangeResult {
  const failures = change.failures.map((one) => ({
    ...one,
    run: move(one.run),
    runOfBase: one.runOfBase && move(one.runOfBase),
  }));
  return { ...change, failures };
}

async function readRun(directory: string): Promise<ShownChange['runs'][number]> {
  const file = join(directory, 'run.json');
  const parsed = existsSync(file) ? parseResult(await readFile(file, 'utf8')) : undefined;
  if (!parsed || 'why' in parsed) return undefined;
  return { result: parsed.result, context: await describeContext(parsed.result, directory) };
}
