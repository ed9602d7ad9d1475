import { dirname, join } from 'node:path';
import { cell, colorsFor, oneLine, paragraph, wrap, type Colors } from '../../report/terminal/text.js';
import type { AuditResult, Finding } from '../result.js';
import { describeRehearsal, describeRemaining, fixItems, noteOf, REMAINING_TITLE, runbookTitle } from './runbook.js';
import {
  APART_TITLE,
  ASSUMED_TITLE,
  describeApart,
  describeAudit,
  describeDrill,
  describeObservation,
  describeWorst,
  LIMITS_TITLE,
  nameOfObjective,
  pictureOf,
  ownFindings,
  shownObjectives,
  stateOfObjective,
  verdictLabel,
  warningItems,
  type Item,
  rowsOf,
  warningsTitle,
} from './words.js';

export interface TerminalOptions {
  width: number;
  color: boolean;
  /** The path of report.html. */
  report: string;
}

const LABEL = 9;
const BAR = 24;
const MOST_LIMITS = 4;

const plain = (text: string): string => text.replaceAll('`', '');

/** The page, with the verdict last, where it stays in sight. */
export function renderTerminal(result: AuditResult, { width, color, report }: TerminalOptions): string {
  const c = colorsFor(color);
  const { drills, limits, headline, runbook } = result;
  const { label, tone } = verdictLabel(result);
  const open = drills.filter(({ state }) => state === 'inconclusive' || state === 'error');
  const paint = tone === 'pass' ? c.green : tone === 'inconclusive' ? c.yellow : c.red;
  const blocks = [
    ...ownFindings(result).map((finding, index) => findingLines(finding, index + 1, result, width, c)),
    warningLines(result, width, c),
    listed(ASSUMED_TITLE, firstOf(result.cluster?.assumptions ?? []), width, c).map((line) => c.dim(line)),
    listed(APART_TITLE, describeApart(result), width, c),
    listed(
      'Without a result',
      open.map((one) => `${one.name}: ${describeDrill(one)}`),
      width,
      c,
    ),
    listed(LIMITS_TITLE, firstOf(limits), width, c).map((line) => c.dim(line)),
    runbookLines(result, width, c),
    objectiveLines(result, width, c),
    [
      ...wrap(`${label} ${headline}`, width).map((line) => c.bold(paint(line))),
      ...wrap(describeAudit(result), width).map((line) => c.dim(line)),
      `report  ${report}`,
      ...(runbook ? [`runbook ${join(dirname(report), 'runbook.md')}`] : []),
    ],
  ];
  return `${blocks.flatMap((lines) => (lines.length > 0 ? lines.join('\n') : [])).join('\n\n')}\n`;
}

export function warningLines(result: AuditResult, width: number, c: Colors): string[] {
  return result.warnings.length === 0 ? [] : [c.bold(warningsTitle(result)), ...itemLines(warningItems(result), width)];
}

function itemLines(items: readonly Item[], width: number): string[] {
  return items.flatMap(({ text, rows }) => [
    ...hanging('  - ', plain(text), width),
    ...rows.flatMap(([label, content]) => hanging(`    ${cell(label, LABEL - 1)}`, plain(content), width)),
  ]);
}

/** The way back is in runbook.md only. */
function runbookLines(result: AuditResult, width: number, c: Colors): string[] {
  const { runbook, rtoMs } = result;
  if (!runbook) return [];
  const paint = { rehearsed: c.green, failed: c.red, 'not-tried': c.yellow }[runbook.status];
  const head = [c.bold(runbookTitle(runbook)), ...paragraph(describeRehearsal(runbook, rtoMs), width, 2)].map((line) =>
    paint(line),
  );
  if (runbook.status === 'failed') return head;
  const steps = runbook.steps.flatMap((step, index) => [
    ...hanging(`${String(index + 1).padStart(3)}. `, `${plain(step.text)} ${noteOf(step, runbook)}`, width),
    ...step.commands.map((command) => `       ${oneLine(command)}`),
  ]);
  return [
    ...head,
    ...itemLines(fixItems(runbook, result), width),
    ...listed('Before you begin', runbook.preconditions, width, c),
    ...(steps.length === 0 ? [] : [c.bold('Steps (the way back is in runbook.md)'), ...steps]),
    ...listed(REMAINING_TITLE, describeRemaining(runbook), width, c),
  ];
}

function firstOf(items: readonly string[]): string[] {
  const more = items.length > MOST_LIMITS ? [`${items.length - MOST_LIMITS} more in the report`] : [];
  return [...items.slice(0, MOST_LIMITS), ...more];
}

function listed(title: string, items: readonly string[], width: number, c: Colors): string[] {
  const lines = items.flatMap((text) => hanging('  - ', plain(text), width));
  return lines.length === 0 ? [] : [c.bold(title), ...lines];
}

function hanging(start: string, text: string, width: number): string[] {
  const [first = '', ...others] = paragraph(text, width, start.length);
  return [start + first.slice(start.length), ...others];
}

function findingLines(finding: Finding, number: number, { rtoMs }: AuditResult, width: number, c: Colors): string[] {
  const labelOf = (label: string): string => `   ${cell(label, LABEL)}`;
  const { bars } = pictureOf(finding, rtoMs);
  const room = Math.max(4, Math.min(BAR, width - LABEL - 30));
  return [
    ...hanging(`${number}. `, describeObservation(finding.harm), width).map((line) => c.bold(line)),
    ...(bars.length < 2 ? [] : bars).map(({ label, observation: { isHarm, short }, share }) => {
      const bar = cell('█'.repeat(Math.ceil(share * room)), room);
      return `${labelOf(label)}${(isHarm ? c.red : c.green)(`${bar} ${short}`)}`;
    }),
    ...rowsOf(finding).flatMap(([label, text]) => hanging(labelOf(label), plain(text), width)),
  ];
}

function objectiveLines(result: AuditResult, width: number, c: Colors): string[] {
  const shown = shownObjectives(result);
  const longest = Math.max(...shown.map((one) => nameOfObjective(one).length));
  return shown.flatMap((objective) => {
    const { state } = objective;
    const start = `  ${cell(nameOfObjective(objective), longest)}  ${cell(stateOfObjective(objective), 11)}`;
    const paint = state === 'met' ? c.green : state === 'missed' ? c.red : c.yellow;
    return hanging(start, describeWorst(objective), width).map((line) => line.replace(start, paint(start)).trimEnd());
  });
}
