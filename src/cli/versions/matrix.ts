import { join } from 'node:path';
import { runMatrix, type MatrixOptions } from '../../campaign/suite-matrix.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { shownPath } from '../../core/shown-path.js';
import { SUITES, type Suite } from '../../images/packages.js';
import { matrixJson } from '../../report/suite-matrix/matrix.js';
import { renderMatrixText } from '../../report/suite-matrix/terminal.js';
import { prepareJobs } from '../../run/jobs/prepare.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import { selectScenarios } from '../../scenario/select.js';
import { exitCodeOf } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { log, notifyOfChanges, progressOf } from '../run/run-progress.js';
import type { RunCommandOptions } from '../run/run.js';
import { terminalWidth, useColor } from '../run/screen.js';

export interface MatrixCommandOptions extends Omit<RunCommandOptions, 'suite' | 'keep'>, MatrixOptions {
  /** Debian releases with commas between them. */
  suites: string;
}

/**
 * Runs scenarios on several Debian releases, and shows them side by side. The runs of each are in a folder of its own.
 * @throws UsageError for a bad release or scenario, before the first run; EnvironmentError if no run could start.
 */
export async function matrixCommand(names: readonly string[], options: MatrixCommandOptions): Promise<CommandResult> {
  const { out, json } = options;
  const suites = parseSuites(options.suites);
  const selection = { names, selected: await selectScenarios({ all: false, ...options, names }) };
  const jobsOf = (suite: Suite) => prepareJobs(selection, { ...options, suite, out: join(out, suite) }, log);
  const releases = await Promise.all(suites.map(async (suite) => ({ suite, jobs: await jobsOf(suite) })));
  notifyOfChanges(releases.flatMap(({ jobs }) => jobs));
  const signal = interruptible(log);
  const { matrix, outcomes } = await runMatrix(releases, options, { signal, log, progressOf });
  describeRepeats(outcomes).forEach(log);
  const text = () =>
    renderMatrixText(matrix, { width: terminalWidth(process.stdout), color: useColor(process.stdout) });
  return {
    exitCode: signal.aborted ? ExitCode.interrupted : exitCodeOf(outcomes),
    stdout: json
      ? `${JSON.stringify(matrixJson(matrix), null, 2)}\n`
      : `\n${text()}\nmatrix  ${join(shownPath(out), 'index.html')}\n`,
  };
}

/** @throws UsageError `SUITE_UNKNOWN` */
export function parseSuites(list: string): Suite[] {
  const names = [...new Set(list.split(',').map((name) => name.trim()))];
  return names.map((name) => {
    const suite = SUITES.find((known) => known === name);
    if (suite) return suite;
    throw new UsageError(`expected --suites of ${SUITES.join(',')}, got ${name}${didYouMean(name, SUITES)}`, {
      code: 'SUITE_UNKNOWN',
    });
  });
}
