import { existsSync } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { packageVersion } from '../../core/paths.js';
import { UsageError } from '../../core/errors.js';
import type { HistoryEvent } from '../../history/events.js';
import { readHistory } from '../../history/read.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { writeReports } from './reports.js';
import { maskScenario } from '../../scenario/file/mask.js';
import { parseDirectoryName } from './directory.js';
import { applyRetraction } from '../../verdict/report/retracted.js';
import { upgradeRun } from './upgrade-run.js';

interface Rejudged {
  result: RunResult;
  events: HistoryEvent[];
}

/** Judges a stored history again and rewrites run.json and all reports. @throws as rejudge */
export async function rewriteReports(directory: string): Promise<Rejudged> {
  const { result, events } = await rejudge(directory);
  await writeReports({ file: (name) => join(directory, name) }, result, events);
  return { result, events };
}

/** Judges a stored history again. @throws UsageError RUN_DIRECTORY_INVALID */
export async function rejudge(directory: string): Promise<Rejudged> {
  const file = (name: string) => {
    const path = join(directory, name);
    if (existsSync(path)) return path;
    throw new UsageError(`${directory} is not a run directory: it has no ${name}`, {
      code: 'RUN_DIRECTORY_INVALID',
      hint: 'Use the directory that `patroni-chaos run` prints at the end, e.g. reports/leader-kill/latest.',
    });
  };
  const history = await readHistory(file('history.ndjson'));
  const loaded = await loadScenarioFile(file('scenario.yaml'), { hasRun: true });
  const { events, ofResult } = upgradeRun(loaded.source, history);
  // The copy of an earlier release still has its secrets.
  const scenario = maskScenario(loaded.scenario);
  const named = parseDirectoryName(basename(await realpath(directory)));
  const began = events.some(({ kind }) => kind === 'run-start');
  return {
    result: applyRetraction({
      ...judge(scenario, events, packageVersion()),
      ...ofResult,
      ...(began ? {} : { ...named, ...(await storedStart(directory)) }),
    }),
    events,
  };
}

/** The seed and the start of a run that ended before it had a stack are not in its history. A killed run has no run.json. */
async function storedStart(directory: string): Promise<Partial<Pick<RunResult, 'seed' | 'startedAt'>>> {
  try {
    const { seed, startedAt } = JSON.parse(await readFile(join(directory, 'run.json'), 'utf8')) as Partial<RunResult>;
    return typeof seed === 'number' && typeof startedAt === 'string' ? { seed, startedAt } : {};
  } catch {
    return {};
  }
}
