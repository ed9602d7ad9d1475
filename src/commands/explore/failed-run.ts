import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { UsageError } from '../../core/errors.js';
import { readUserText } from '../../core/user-text.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { tellingCheck } from '../../verdict/checks/verdict.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';
import { asWritten, withoutDefaults, type Written } from './written.js';
import { parseScenario } from '../../scenario/file/load.js';
import { refuseMasked, restoreOriginals } from '../../scenario/file/stored.js';
import { readKeptScenario } from './upgrade.js';

export interface FailedRun {
  directory: string;
  result: RunResult;
  /** The most telling of those that failed. */
  check: string;
  scenario: Written;
}

/** @throws UsageError `RUN_DIRECTORY_INVALID` for anything but a failed run on a stack of ours */
export async function readFailedRun(directory: string): Promise<FailedRun> {
  const refusal = (got: string, hint: string): UsageError =>
    new UsageError(`expected the directory of a failed run, got ${directory}: ${got}`, {
      code: 'RUN_DIRECTORY_INVALID',
      hint,
    });
  const usual = 'Use the directory that `patroni-chaos run` prints at the end, e.g. reports/leader-kill/latest.';
  const missing = ['run.json', 'scenario.yaml'].find((name) => !existsSync(join(directory, name)));
  if (missing !== undefined) throw refusal(`it has no ${missing}`, usual);
  const parsed = parseResult(await readFile(join(directory, 'run.json'), 'utf8'));
  if ('why' in parsed) throw refusal(parsed.why, usual);
  const { result } = parsed;
  const check = result.verdict === 'fail' ? tellingCheck('fail', result.checks)?.name : undefined;
  if (check === undefined) throw refusal(`its verdict is ${result.verdict}`, usual);
  const file = join(directory, 'scenario.yaml');
  const text = readKeptScenario(directory) ?? (await readUserText(file, 'a scenario file'));
  const loaded = await parseScenario(stringify(restoreOriginals(parse(text))), file, { hasRun: true });
  refuseMasked(loaded);
  const { scenario } = loaded;
  if (scenario.stack.project || (scenario.steps.length === 0 && result.faults.length > 0)) {
    const hint = 'Make a twin with `patroni-chaos import`, run a scenario with --stack, and shrink that run.';
    throw refusal('it was made on a cluster of yours, which shrinking would break dozens of times', hint);
  }
  return { directory, result, check, scenario: withoutDefaults(asWritten(scenario)) };
}
