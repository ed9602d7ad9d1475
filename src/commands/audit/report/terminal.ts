import { dirname, join } from 'node:path';
import { small, strong, type Block } from '../../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import type { AuditResult } from '../result.js';
import { compactLists, describeRest, objectiveSummary } from './compact.js';
import { detailSections, objectiveCards, openDrillSection } from './page.js';
import { describeRehearsal } from './runbook.js';
import { describeAudit, verdictLabel } from './words.js';
import { describeRecord } from './record.js';
import { differencesSection } from '../../../verdict/report/differences.js';

interface TerminalOptions extends Screen {
  /** The path of report.html. */
  report: string;
  /** Prints all that the page has. */
  verbose?: boolean | undefined;
}

/** Two screens of 24 lines, less the command, the empty line after it, and the next prompt. */
const MOST_LINES = 45;

/** The result, with the verdict last, where it stays in sight. */
export function renderTerminal(result: AuditResult, { report, verbose, ...screen }: TerminalOptions): string {
  const render = (blocks: readonly Block[]): string[][] => blocks.map((block) => toLines(block, screen));
  const ending = verdictBlock(result, report);
  const differences = differencesSection(result.record ?? {});
  if (verbose)
    return joinGroups(
      render([
        ...detailSections(result),
        openDrillSection(result),
        { cards: objectiveCards(result) },
        differences,
        ending,
      ]),
    );
  const { runbook } = result;
  const alarm = runbook?.status === 'failed' && strong(describeRehearsal(runbook, null), 'fail');
  const fixed = render([
    small(describeRest(result)),
    objectiveSummary(result, screen.width),
    differences,
    alarm,
    ending,
  ]);
  const room = MOST_LINES - joinGroups(fixed).split('\n').length;
  return joinGroups([...compactLists(result, screen, room), ...fixed]);
}

function verdictBlock(result: AuditResult, report: string): Block {
  const { label, tone } = verdictLabel(result);
  const runbook = result.runbook ? [`runbook ${join(dirname(report), 'runbook.md')}`] : [];
  return [
    strong(`${label} ${result.headline}`, tone),
    result.state !== 'static' && result.record && describeRecord(result.record),
    small(describeAudit(result)),
    { code: [`report  ${report}`, ...runbook] },
  ];
}
