import type { RunResult } from '../../verdict/explain/run-result.js';
import { coded, type Row } from '../../verdict/report/document/model.js';
import { toLines, type Screen } from '../../verdict/report/document/terminal.js';
import { VERDICT_LABELS } from '../../verdict/report/format.js';
import { tabulatePromises } from '../../verdict/report/run-index/promises.js';
import { runIndex } from '../../verdict/report/run-index/run-index.js';
import { headlineOf } from '../../verdict/report/run-index/totals.js';

/** The table of the promises, and then the cause of each run that did not pass, which may be in no column. */
export function formatPromiseTable(results: readonly RunResult[], screen: Screen): string {
  const index = runIndex(results.map((result) => ({ path: result.scenario, hasReport: false, result })));
  const causes = index.open.map(({ result: { verdict, scenario, cause, headline } }): Row => [
    VERDICT_LABELS[verdict],
    coded(`${scenario}: ${cause ?? headline}`),
  ]);
  const below = toLines([{ rows: causes }, headlineOf(index)], screen);
  return [...toLines(tabulatePromises(index.rows), screen), '', ...below, ''].join('\n');
}
