import { formatList } from '../checks/check.js';

/** What to do about a cause, and where the manual has its preconditions and its cost. */
export interface Remedy {
  text: string;
  /** The cause is no malfunction. */
  isAsDesigned?: true;
  /** A rule of docs/rules.md. */
  rule?: string;
  /** An anchor of docs/findings.md. */
  hazard?: string;
  /** A built-in scenario that shows it. */
  scenario?: string;
}

export function formatRemedies(all: readonly Remedy[]): string {
  const remedies = [...new Set(all)];
  const sources = remedies.flatMap(({ rule, hazard, scenario }) => [
    ...(rule === undefined ? [] : [`the rule \`${rule}\``]),
    ...(hazard === undefined ? [] : [`docs/findings.md#${hazard}`]),
    ...(scenario === undefined ? [] : [`the scenario \`${scenario}\``]),
  ]);
  return [
    ...(remedies[0]?.isAsDesigned ? ['This is how Patroni is designed.'] : []),
    ...remedies.map(({ text }) => text),
    ...(sources.length > 0 ? [`See ${formatList([...new Set(sources)])}.`] : []),
  ].join(' ');
}
