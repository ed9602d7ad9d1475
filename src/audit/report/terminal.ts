import { dirname, join } from 'node:path';
import { ROUTES_KIND } from '../../history/cluster-state.js';
import { small, strong, type Block } from '../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../verdict/report/document/terminal.js';
import type { AuditResult } from '../result.js';
import { describeCaveats } from './caveats.js';
import { compactLists, describeRest, heightOf, objectiveSummary } from './compact.js';
import { adviceSections, detailSections } from './page.js';
import { questionBlocks } from './questions.js';
import { describeRehearsal } from './runbook.js';
import { describeAudit, describeWorst, listUnrun, objectiveCards, verdictLabel } from './words.js';
import { describeRecord } from './record.js';
import { differenceLines } from '../../verdict/report/differences.js';
import { runIndex, type FoundRun } from '../../verdict/report/run-index/run-index.js';
import { formatRunLines } from '../../verdict/report/several-runs.js';

interface TerminalOptions extends Screen {
  /** The path of report.html. */
  report: string;
  runs?: readonly FoundRun[];
  /** Prints all that the page has. */
  verbose?: boolean | undefined;
}

/** Two screens of 24 lines, less the command, the empty line after it, and the next prompt. */
const MOST_LINES = 45;
const MOST_NAMED = 10;

/** A line for each run, and then the result, with the verdict last, where it stays in sight. */
export function renderTerminal(result: AuditResult, { report, runs = [], verbose, ...size }: TerminalOptions): string {
  const screen = { ...size, unbroken: pathsIn(result) };
  const render = (blocks: readonly Block[]): string[][] => blocks.map((block) => toLines(block, screen));
  const ending = verdictBlock(result, report);
  const listed = runIndex(runs).rows.map((row) => ({ result: row.result, isPrinted: false }));
  const ofRuns = listed.length > 0 ? `${formatRunLines(listed, size)}\n` : '';
  if (verbose)
    return (
      ofRuns +
      joinGroups(
        render([
          ...adviceSections(result),
          ...detailSections(result),
          { cards: objectiveCards(result, describeWorst) },
          ...questionBlocks(result),
          ending,
        ]),
      )
    );
  const { runbook, record } = result;
  const alarm = runbook?.status === 'failed' && strong(describeRehearsal(runbook, null), 'fail');
  const fixed = [
    ...render([small(describeRest(result)), objectiveSummary(result), ...questionBlocks(result)]),
    // The headline begins with a route that is cut off.
    differenceLines({ differences: record?.differences?.filter(({ kind }) => kind !== ROUTES_KIND) }, screen),
    ...render([alarm, ending]),
  ];
  return ofRuns + joinGroups([...compactLists(result, screen, MOST_LINES - heightOf(fixed, screen.width)), ...fixed]);
}

/** A path may have spaces in it. */
function pathsIn({ findings, warnings, files }: AuditResult): string[] {
  const places = [...findings, ...findings.map(({ cause }) => cause), ...warnings];
  const paths = [...(files?.taken ?? []), ...(files?.left ?? [])].map(({ path }) => path);
  return [...places.flatMap((one) => one?.at ?? []), ...paths];
}

function verdictBlock(result: AuditResult, report: string): Block {
  const { label, tone } = verdictLabel(result);
  const leftOut = listUnrun(result);
  const runbook = result.runbook ? [`runbook ${join(dirname(report), 'runbook.md')}`] : [];
  return [
    strong(`${label} ${result.headline}`, tone),
    describeCaveats(result),
    result.state !== 'static' && result.record && describeRecord(result.record),
    leftOut.length > 0 &&
      `Left out, as the report explains: ${leftOut.length > MOST_NAMED ? `${leftOut.length} failures` : leftOut.map(({ name }) => name).join(', ')}.`,
    small(describeAudit(result)),
    { code: [`report  ${report}`, ...runbook] },
  ];
}
