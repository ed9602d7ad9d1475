import { toLines, type Screen } from '../../verdict/report/document/terminal.js';
import { tabulatePromises } from '../../verdict/report/run-index/promises.js';
import { runIndex } from '../../verdict/report/run-index/run-index.js';
import { formatRunLines, type ListedRun } from '../../verdict/report/several-runs.js';

/** The table of the promises, and then the reason of each run that did not pass, which may be in no column. */
export function formatPromiseTable(runs: readonly ListedRun[], screen: Screen): string {
  const index = runIndex(runs.map(({ result }) => ({ path: result.scenario, hasReport: false, result })));
  const table = `${toLines(tabulatePromises(index.rows), screen).join('\n')}\n`;
  const open = index.open.flatMap((row) => runs.filter(({ result }) => result === row.result));
  return open.length === 0 ? table : `${table}\n${formatRunLines(open, screen)}`;
}
