import { details, escape, table } from '../../report/markdown.js';
import { cell, oneLine } from '../../report/terminal/text.js';
import { formatCluster } from '../cluster/describe.js';
import type { AuditResult, Finding, Runbook, RunbookStep } from '../result.js';
import {
  BACK_TITLE,
  describeRehearsal,
  describeRemaining,
  fixItems,
  FIXES_TITLE,
  noteOf,
  REMAINING_TITLE,
  runbookTitle,
} from './runbook.js';
import {
  APART_TITLE,
  ASSUMED_TITLE,
  CLUSTER_TITLE,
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
  type Row,
  rowsOf,
  warningsTitle,
} from './words.js';

const BAR = 24;

/** The page for a pull request. */
export function renderMarkdown(result: AuditResult): string {
  const { headline, drills, limits, error, cluster, runbook, rtoMs } = result;
  const objectives = shownObjectives(result).map((one) => [
    escape(nameOfObjective(one)),
    stateOfObjective(one),
    escape(describeWorst(one)),
  ]);
  const ofDrills = drills.map((one) => [linked(one.title, one.run), one.state, escape(describeDrill(one))]);
  const parts = [
    `## ${verdictLabel(result).label}: ${escape(headline)}`,
    escape(describeAudit(result)),
    error === undefined ? '' : `**Error:** ${escape(error)}`,
    runbook?.status === 'failed' ? `**${escape(describeRehearsal(runbook, null))}**` : '',
    objectives.length === 0 ? '' : table(['Objective', 'Result', 'Why'], objectives),
    cluster ? details(CLUSTER_TITLE, list(formatCluster(cluster))) : '',
    titled(`### ${ASSUMED_TITLE}`, list(cluster?.assumptions ?? [])),
    ...ownFindings(result).map((finding, index) => findingPart(finding, index + 1, result)),
    titled(`### ${warningsTitle(result)}`, itemList(warningItems(result))),
    ...(runbook ? runbookParts(runbook, fixItems(runbook, result), rtoMs, '###') : []),
    titled(`### ${APART_TITLE}`, list(describeApart(result))),
    result.state === 'static' ? '' : details('All drills', table(['Drill', 'Result', 'Measured'], ofDrills)),
    details(LIMITS_TITLE, list(limits)),
  ];
  return joined(parts);
}

/** runbook.md, which needs no other page; null where there is nothing to change. */
export function renderRunbook(result: AuditResult): string | null {
  const { runbook, rtoMs } = result;
  if (!runbook) return null;
  return joined(runbookParts(runbook, fixItems(runbook), rtoMs, '#').toSpliced(1, 0, escape(describeAudit(result))));
}

function runbookParts(runbook: Runbook, fixes: readonly Item[], rtoMs: number | null, level: string): string[] {
  const step = (one: RunbookStep, index: number): string => {
    const [start, note] = [`${index + 1}. `, noteOf(one, runbook)];
    const code = one.commands.map((command) => `${' '.repeat(start.length + 4)}${oneLine(command)}`).join('\n');
    return `${start}${withCode(one.text)}${note && ` **${note}**`}${code && `\n\n${code}`}`;
  };
  return [
    `${level} ${runbookTitle(runbook)}`,
    `**${linked(describeRehearsal(runbook, rtoMs), runbook.run)}**`,
    titled(`${level}# ${REMAINING_TITLE}`, list(describeRemaining(runbook))),
    titled(`${level}# ${FIXES_TITLE}`, itemList(fixes)),
    titled(`${level}# Before you begin`, list(runbook.preconditions)),
    titled(`${level}# Steps`, runbook.steps.map(step).join('\n\n')),
    titled(`${level}# ${BACK_TITLE}`, runbook.back.map(step).join('\n\n')),
  ];
}

function titled(title: string, content: string): string {
  return content && `${title}\n\n${content}`;
}

function row([label, text]: Row): string {
  return `- **${label}:** ${withCode(text)}`;
}

function itemList(items: readonly Item[]): string {
  return items.flatMap(({ text, rows }) => [`- ${withCode(text)}`, ...rows.map((one) => `  ${row(one)}`)]).join('\n');
}

function joined(parts: readonly string[]): string {
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function withCode(text: string): string {
  const parts = oneLine(text).split('`');
  const padded = (part: string): string => part.replace(/\S(.*\S)?/, (inner) => escape(inner));
  // runbook.md is also read as plain text, where a code span is easier on the eye.
  const code = (part: string): string => (/^[^<>&]+$/.test(part) ? `\`${part}\`` : `<code>${escape(part)}</code>`);
  return parts.map((part, index) => (index % 2 === 1 ? code(part) : padded(part))).join('');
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
  const rows = rowsOf(finding).map(row);
  return `### ${number}. ${escape(describeObservation(finding.harm))}\n\n${[...bars, ...rows].join('\n')}`;
}
