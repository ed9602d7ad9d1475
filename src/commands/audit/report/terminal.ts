import { dirname, join } from 'node:path';
import { coded, small, strong, type Block, type Section } from '../../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import type { AuditResult } from '../result.js';
import { apartSection, ASSUMED_TITLE, findingSections, LIMITS_TITLE, objectiveCards, warningSection } from './page.js';
import { runbookSection } from './runbook.js';
import { describeAudit, describeDrill, verdictLabel } from './words.js';

const MOST_ITEMS = 4;

/** The page, with the verdict last, where it stays in sight. `report` is the path of report.html. */
export function renderTerminal(result: AuditResult, { report, ...screen }: Screen & { report: string }): string {
  const { drills, limits, headline, runbook } = result;
  const { label, tone } = verdictLabel(result);
  const open = drills.filter(({ state }) => state === 'inconclusive' || state === 'error');
  const paths = [`report  ${report}`, ...(runbook ? [`runbook ${join(dirname(report), 'runbook.md')}`] : [])];
  const blocks: Block[] = [
    ...findingSections(result),
    warningSection(result),
    firstOf(ASSUMED_TITLE, result.cluster?.assumptions ?? []),
    apartSection(result),
    { title: 'Without a result', blocks: { list: open.map((one) => coded(`${one.name}: ${describeDrill(one)}`)) } },
    firstOf(LIMITS_TITLE, limits),
    runbookSection(result),
    { cards: objectiveCards(result) },
    [strong(`${label} ${headline}`, tone), small(describeAudit(result)), { code: paths }],
  ];
  return joinGroups(blocks.map((block) => toLines(block, screen)));
}

function firstOf(title: string, items: readonly string[]): Section {
  const more = items.length > MOST_ITEMS ? [`${items.length - MOST_ITEMS} more in the report`] : [];
  return { title, blocks: { list: [...items.slice(0, MOST_ITEMS), ...more].map((text) => small(coded(text))) } };
}
