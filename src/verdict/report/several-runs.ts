import { plural } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import { foldVerdicts } from '../checks/fold.js';
import type { RunResult } from '../explain/run-result.js';
import { toLines, type Screen } from './document/terminal.js';
import { count, summarizeWrites, VERDICT_LABELS } from './format.js';
import type { ResultContext } from './result/context.js';
import { drawRemarks, listRemarks, type Remark } from './result/remarks.js';
import { runIndex } from './run-index/run-index.js';
import { headlineOf } from './run-index/totals.js';
import { painter } from './terminal/checks.js';
import { cell, colorsFor, columns, oneLine, wrap } from './terminal/text.js';

/** What a terminal shows of several runs together: their shared remarks, a line for each, and the overall verdict. */

/** A run of the command. */
export interface ListedRun {
  result: RunResult;
  /** Its whole result stands on the screen. */
  isPrinted: boolean;
}

/** A remark, and the runs that it stands apart from. */
export interface SharedRemark {
  remark: Remark;
  results: RunResult[];
}

/** These tell of the course of one run, so a run that takes one line leaves them to its report. */
const OF_COURSE = ['Note', 'Hazard', 'Seen'];
const MOST_NAMES = 4;

/** The remarks that several runs have, and those that a run without a printed result must not lose. */
export function listSharedRemarks(runs: readonly ListedRun[]): SharedRemark[] {
  if (runs.length < 2) return [];
  const all = runs.flatMap((run) => listRemarks(run.result).map((remark) => ({ ...run, remark })));
  return [...Map.groupBy(all, ({ remark }) => identifyRemark(remark)).values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const { remark, result, isPrinted } = first;
    // It belongs to the failure, beside whose result it stands.
    if (remark.name === 'Died') return [];
    const isNeeded = !OF_COURSE.includes(remark.name) || remark.text === result.restart?.text;
    const isShared = same.length > 1 || remark.risk !== undefined || (!isPrinted && isNeeded);
    return isShared ? { remark, results: same.map((one) => one.result) } : [];
  });
}

/** Two remarks with the same key say the same. */
export function identifyRemark({ name, text, at = [] }: Remark): string {
  return [name, text, ...at].join('\n');
}

/** A paragraph for each set of runs that share remarks. Other failures that would miss a limit concern all runs. */
export function formatSharedRemarks(
  shared: readonly SharedRemark[],
  total: number,
  context: ResultContext & Screen,
): string[] {
  const nameRuns = ({ remark, results }: SharedRemark): string => {
    if (remark.risk || results.length === total) return 'All runs';
    const names = [...new Set(results.map(({ scenario }) => scenario))];
    const more = plural(names.length - MOST_NAMES + 1, 'more run');
    return formatList(names.length > MOST_NAMES ? [...names.slice(0, MOST_NAMES - 1), more] : names);
  };
  return [...Map.groupBy(shared, nameRuns)].map(([names, same]) => {
    const rows = drawRemarks(
      same.map(({ remark }) => remark),
      { packageFolder: context.packageFolder },
    );
    return `${toLines([{ text: `${names}:`, style: 'strong' }, { rows }], { ...context, unbroken: [] }).join('\n')}\n`;
  });
}

/** A line for each run. One that did not pass has its whole reason below that line. */
export function formatRunLines(runs: readonly ListedRun[], screen: Screen): string {
  const c = colorsFor(screen.color);
  const widest = (texts: string[]): number => Math.max(...texts.map((text) => columns(text))) + 2;
  const ofVerdict = widest(runs.map(({ result }) => VERDICT_LABELS[result.verdict]));
  const ofName = widest(runs.map(({ result }) => oneLine(result.scenario)));
  const lines = runs.flatMap((run) => {
    const { verdict, scenario } = run.result;
    const start = painter(verdict, c)(cell(VERDICT_LABELS[verdict], ofVerdict));
    const name = oneLine(scenario);
    if (verdict === 'pass') return start + cell(name, ofName) + summarizePass(run.result);
    const reason = wrap(`${name}: ${describeMiss(run)}`, screen.width - ofVerdict);
    return reason.map((line, index) => (index === 0 ? start : ' '.repeat(ofVerdict)) + line);
  });
  return `${lines.join('\n')}\n`;
}

/** "FAIL: 17 of 19 runs passed: 2 fail." `unrun` scenarios were selected and never run, so the whole has not passed. */
export function formatOverall(results: readonly RunResult[], unrun: number, screen: Screen): string {
  const c = colorsFor(screen.color);
  const verdict = foldVerdicts([...results.map((one) => one.verdict), unrun > 0 ? 'inconclusive' : 'pass']);
  const index = runIndex(results.map((result) => ({ path: result.scenario, hasReport: false, result })));
  const word = VERDICT_LABELS[verdict];
  const rest = unrun > 0 ? ` ${plural(unrun, 'further scenario')} did not run.` : '';
  const text = wrap(`${word}: ${headlineOf(index)}${rest}`, screen.width).join('\n');
  return `${c.bold(painter(verdict, c)(word))}${text.slice(word.length)}\n`;
}

/** A run in one line, without its name. */
export function describeRun(result: RunResult): string {
  const summary = result.verdict === 'pass' ? summarizePass(result) : result.headline;
  return `${VERDICT_LABELS[result.verdict]}, ${summary}`;
}

function summarizePass(result: RunResult): string {
  const { timings, writes } = result;
  const { count: outages = 0, longestMs = 0 } = timings.writeOutages ?? {};
  const longest = { ...timings, writeOutages: { count: 1, longestMs, totalMs: longestMs } };
  const down =
    outages === 0 && timings.writeOutages
      ? 'writes never down'
      : summarizeWrites(outages > 1 ? { ...result, timings: longest } : result);
  return writes.lost > 0 ? `${down}, ${count(writes.lost)} lost` : down;
}

/** A printed result has its cause already. */
function describeMiss({ result, isPrinted }: ListedRun): string {
  const { headline, cause } = result;
  return isPrinted ? headline : (cause ?? headline);
}
