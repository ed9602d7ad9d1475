import { join } from 'node:path';
import { locatePackage } from '../../core/paths.js';
import { shownPath } from '../../core/shown-path.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { SummaryOptions } from '../../verdict/report/summary.js';
import { commandsOf } from '../../run/output/reproduce.js';
import { terminalWidth, useColor } from './screen.js';
import { findReport } from '../../run/output/directory.js';

/**
 * Options for a run's summary on this process's stdout. `file` is the scenario's file, by default the run's copy;
 * `chosenRoutes` what `--routes` said.
 */
export async function summaryOptions(
  result: RunResult,
  directory: string,
  file = join(directory, 'scenario.yaml'),
  chosenRoutes?: string,
): Promise<SummaryOptions> {
  const { stdout } = process;
  return {
    width: terminalWidth(stdout),
    color: useColor(stdout),
    runDir: shownPath(directory),
    lacksReport: findReport(directory) === undefined,
    packageFolder: locatePackage(),
    ...(await commandsOf({ ...result, chosenRoutes }, file)),
  };
}
