import { formatVersions, VERDICT_LABELS } from '../format.js';
import { escape, SIGN, table } from '../document/markdown.js';
import { cellText, link } from '../run-index/markdown.js';
import { CHANGED, headlineOf, LEGEND, type MatrixRun, type SuiteMatrix } from './matrix.js';

/** Renders the matrix for a pull request or a ticket. */
export function renderMatrixMarkdown(matrix: SuiteMatrix): string {
  const rows = matrix.rows.map(({ scenario, title, runs }) => [
    `**${escape(scenario)}**<br>${escape(title)}`,
    ...runs.map((run) => (run ? runText(run) : 'not run')),
  ]);
  const versions = matrix.suites.map(({ suite, versions }) => [suite, versions ? formatVersions(versions) : 'not run']);
  const parts = [
    `## ${headlineOf(matrix)}`,
    table(['scenario', ...matrix.suites.map(({ suite }) => suite)], rows),
    LEGEND,
    table(['release', 'programs'], versions),
  ];
  return `${parts.join('\n\n')}\n`;
}

function runText({ run, facts, host }: MatrixRun): string {
  const { verdict } = run.result;
  const lines = facts.map((fact) => {
    const mark = fact.changed ? `${CHANGED} ` : '';
    if (fact.name === 'verdict') return `${mark}${SIGN[verdict]} ${link(run, VERDICT_LABELS[verdict])}`;
    const text = `${fact.name} ${cellText(fact)}`;
    return fact.changed ? `**${mark}${text}**` : text;
  });
  return [...lines, ...(host === undefined ? [] : [`host ${escape(host)}`])].join('<br>');
}
