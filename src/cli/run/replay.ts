import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packageVersion } from '../../core/paths.js';
import { UsageError } from '../../core/errors.js';
import type { HistoryEvent } from '../../history/events.js';
import { readHistory } from '../../history/read.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/judge/run-result.js';
import { renderJson } from '../../verdict/report/json.js';
import { renderBriefSummary, renderSummary } from '../../verdict/report/summary.js';
import { writeReports } from '../../run/output/reports.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import type { CommandResult } from '../scenarios/list.js';
import { summaryOptions } from './summary-options.js';

interface Rejudged {
  result: RunResult;
  events: HistoryEvent[];
}

/** Judges a stored history again and prints the result; writes nothing. @throws UsageError RUN_DIRECTORY_INVALID. */
export async function replayCommand(directory: string, { json = false, verbose = false } = {}): Promise<CommandResult> {
  const { result, events } = await rejudge(directory);
  const exitCode = exitCodeOfVerdict(result);
  if (json) return { exitCode, stdout: renderJson(result) };
  const render = verbose ? renderSummary : renderBriefSummary;
  return { exitCode, stdout: render(result, events, await summaryOptions(result, directory)) };
}

/** Judges a stored history again and rewrites run.json and all reports. @throws UsageError RUN_DIRECTORY_INVALID. */
export async function rejudgeCommand(directory: string): Promise<CommandResult> {
  const { result, events } = await rejudge(directory);
  await writeReports({ file: (name) => join(directory, name) }, result, events);
  return { exitCode: exitCodeOfVerdict(result), stdout: `${join(directory, 'report.html')}\n` };
}

async function rejudge(directory: string): Promise<Rejudged> {
  const file = (name: string) => {
    const path = join(directory, name);
    if (existsSync(path)) return path;
    throw new UsageError(`${directory} is not a run directory: it has no ${name}`, {
      code: 'RUN_DIRECTORY_INVALID',
      hint: 'Use the directory that `patroni-chaos run` prints at the end, e.g. reports/leader-kill/latest.',
    });
  };
  const events = await readHistory(file('history.ndjson'));
  const { scenario } = await loadScenarioFile(file('scenario.yaml'), { hasRun: true });
  const began = events.some(({ kind }) => kind === 'run-start');
  return {
    result: { ...judge(scenario, events, packageVersion()), ...(began ? {} : await storedStart(directory)) },
    events,
  };
}

/** Only run.json has the seed and the start of a run that ended before it had a stack. A killed run has no run.json. */
async function storedStart(directory: string): Promise<Partial<Pick<RunResult, 'seed' | 'startedAt'>>> {
  try {
    const { seed, startedAt } = JSON.parse(await readFile(join(directory, 'run.json'), 'utf8')) as Partial<RunResult>;
    return typeof seed === 'number' && typeof startedAt === 'string' ? { seed, startedAt } : {};
  } catch {
    return {};
  }
}
