import { VERDICT_LABELS } from '../../report/format.js';
import { cell, colorsFor, paragraph, wrap, type Colors } from '../../report/terminal/text.js';
import type { AuditResult, Finding } from '../result.js';
import {
  describeAudit,
  describeDrill,
  describeObservation,
  describeWarning,
  describeWorst,
  LIMITS_TITLE,
  nameOfObjective,
  pictureOf,
  remedySteps,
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
  const { findings, drills, limits, verdict, headline } = result;
  const open = drills.filter(({ state }) => state === 'inconclusive' || state === 'error');
  const more = limits.length > MOST_LIMITS ? [`${limits.length - MOST_LIMITS} more in the report`] : [];
  const steps = remedySteps(result).flatMap(({ what, command }) => [
    ...paragraph(plain(what), width, 2),
    ...(command === undefined ? [] : [`    ${command}`]),
  ]);
  const paint = verdict === 'pass' ? c.green : verdict === 'inconclusive' ? c.yellow : c.red;
  const blocks = [
    ...findings.map((finding, index) => findingLines(finding, index + 1, result, width, c)),
    warningLines(result, width, c),
    listed(
      'Without a result',
      open.map((one) => `${one.name}: ${describeDrill(one)}`),
      width,
      c,
    ),
    listed(LIMITS_TITLE, [...limits.slice(0, MOST_LIMITS), ...more], width, c).map((line) => c.dim(line)),
    steps.length === 0 ? [] : [c.bold('To make the changes'), ...steps],
    objectiveLines(result, width, c),
    [
      ...wrap(`${VERDICT_LABELS[verdict]} ${headline}`, width).map((line) => c.bold(paint(line))),
      ...wrap(describeAudit(result), width).map((line) => c.dim(line)),
      `report  ${report}`,
    ],
  ];
  return `${blocks.flatMap((lines) => (lines.length > 0 ? lines.join('\n') : [])).join('\n\n')}\n`;
}

export function warningLines(result: AuditResult, width: number, c: Colors): string[] {
  return listed(warningsTitle(result), result.warnings.map(describeWarning), width, c);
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

function objectiveLines({ objectives, state: auditState }: AuditResult, width: number, c: Colors): string[] {
  const longest = Math.max(...objectives.map((one) => nameOfObjective(one).length));
  const shown = objectives.filter(({ state }) => auditState !== 'static' || state === 'missed');
  return shown.flatMap((objective) => {
    const { state } = objective;
    const start = `  ${cell(nameOfObjective(objective), longest)}  ${cell(state, 8)}`;
    const paint = state === 'met' ? c.green : state === 'missed' ? c.red : c.yellow;
    return hanging(start, describeWorst(objective), width).map((line) => line.replace(start, paint(start)).trimEnd());
  });
}
