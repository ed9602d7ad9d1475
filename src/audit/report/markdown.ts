import { VERDICT_LABELS } from '../../report/format.js';
import { details, escape, table } from '../../report/markdown.js';
import { cell, oneLine } from '../../report/terminal/text.js';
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

const BAR = 24;

/** The page for a pull request. */
export function renderMarkdown(result: AuditResult): string {
  const { verdict, headline, objectives, findings, warnings, drills, limits, error } = result;
  const steps = remedySteps(result).map(({ what, command }) =>
    command === undefined ? withCode(what) : `${withCode(what)}\n\n    ${oneLine(command)}`,
  );
  const ofDrills = drills.map((one) => [linked(one.title, one.run), one.state, escape(describeDrill(one))]);
  const parts = [
    `## ${VERDICT_LABELS[verdict]}: ${escape(headline)}`,
    escape(describeAudit(result)),
    error === undefined ? '' : `**Error:** ${escape(error)}`,
    table(
      ['Objective', 'Result', 'Worst'],
      objectives.map((one) => [escape(nameOfObjective(one)), one.state, escape(describeWorst(one))]),
    ),
    ...findings.map((finding, index) => findingPart(finding, index + 1, result)),
    steps.length === 0 ? '' : ['### To make the changes', ...steps].join('\n\n'),
    warnings.length === 0 ? '' : `### ${warningsTitle(result)}\n\n${list(warnings.map(describeWarning))}`,
    result.state === 'static' ? '' : details('All drills', table(['Drill', 'Result', 'Measured'], ofDrills)),
    details(LIMITS_TITLE, list(limits)),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function withCode(text: string): string {
  const parts = oneLine(text).split('`');
  const padded = (part: string): string => part.replace(/\S(.*\S)?/, (inner) => escape(inner));
  return parts.map((part, index) => (index % 2 === 1 ? `<code>${escape(part)}</code>` : padded(part))).join('');
}

function list(items: readonly string[]): string {
  return items.map((text) => `- ${withCode(text)}`).join('\n');
}

function linked(text: string, run: string | null): string {
  return run === null ? escape(text) : `[${escape(text)}](${run}/report.md)`;
}

function findingPart(finding: Finding, number: number, { rtoMs }: AuditResult): string {
  const bars = pictureOf(finding, rtoMs).bars.map(({ label, observation: { short, run }, share }) => {
    const bar = cell('█'.repeat(Math.ceil(share * BAR)), BAR).replaceAll(' ', '░');
    return `- \`${bar}\` ${label}: ${linked(short, run)}`;
  });
  const rows = rowsOf(finding).map(([label, text]) => `- **${label}:** ${withCode(text)}`);
  return `### ${number}. ${escape(describeObservation(finding.harm))}\n\n${[...bars, ...rows].join('\n')}`;
}
