import { join } from 'node:path';
import { locatePackage } from '../../core/paths.js';
import { shownPath } from '../../core/shown-path.js';
import { toLines, type Screen } from '../../verdict/report/document/terminal.js';
import { isCore } from '../../verdict/report/run-index/core-tag.js';
import { listServiceChecklists } from '../../verdict/report/service-checklist.js';
import {
  formatOverall,
  formatRunLines,
  formatSharedRemarks,
  type ListedRun,
} from '../../verdict/report/several-runs.js';
import { identifyRemark, listSharedRemarks } from '../../verdict/report/several-runs.js';
import { formatRun, type Done } from './print-run.js';
import { formatPromiseTable } from './promise-table.js';

export interface PrintOptions extends Screen {
  out: string;
  verbose?: boolean | undefined;
  /** How many of the selected scenarios were never run. */
  unrun: number;
}

/** The results of a command's runs. Among several, a pass has only its line. The overall verdict comes last. */
export function formatRuns(done: readonly Done[], { out, verbose, unrun, ...screen }: PrintOptions): string {
  const results = done.map(({ result }) => result);
  const isChecklist = !verbose && done.length > 1;
  const runs = done.map((one) => ({
    ...one,
    isPrinted: one.shown !== undefined && !(isChecklist && one.result.verdict === 'pass' && one.access === ''),
  }));
  const shared = verbose ? [] : listSharedRemarks(runs);
  const keys = new Set(shared.map(({ remark }) => identifyRemark(remark)));
  const summaries = runs
    .filter(({ isPrinted }) => isPrinted)
    .flatMap((run) => formatRun(run, verbose, (one) => keys.has(identifyRemark(one))) ?? []);
  if (runs.length < 2) return summaries[0] ?? formatRunLines(runs, screen);
  return [
    ...summaries,
    ...formatSharedRemarks(shared, runs.length, { ...screen, packageFolder: locatePackage() }),
    formatVerdicts(runs, screen),
    ...listServiceChecklists(done).map((section) => `${toLines(section, { ...screen, color: false }).join('\n')}\n`),
    `${formatOverall(results, unrun, screen)}index  ${join(shownPath(out), 'index.html')}\n`,
  ].join('\n');
}

/** The runs of `--tag core` end with the table of their promises, and any others with a line each. */
function formatVerdicts(runs: readonly ListedRun[], screen: Screen): string {
  return runs.every(({ result }) => isCore(result)) ? formatPromiseTable(runs, screen) : formatRunLines(runs, screen);
}
