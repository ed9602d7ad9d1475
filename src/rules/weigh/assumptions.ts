import type { Assumption } from '../../cluster/source/origin.js';
import type { Change } from '../../cluster/topology/changes.js';
import { groupedChanges } from '../../verdict/report/changes.js';
import { formatList } from '../../deployment/describe.js';
import { describeStep } from './next-steps.js';

const NO_PLACE = 'not known';

export function isAssumption({ kind }: Change): boolean {
  return kind === 'assumed' || kind === 'premise';
}

/** One line for each thing that the import has assumed, however many lines of the files it is about. */
export function assumptionsOf(changes: readonly Change[]): string[] {
  return groupedChanges(changes.filter(isAssumption)).map(
    ({ why, lines }) => `${describeSubjects(lines)}: ${why.replace(/^assumed: /, '')}`,
  );
}

/** "server db1 and server db2 (haproxy.cfg:10 and 3 more)" */
export function describeSubjects(lines: readonly Change[]): string {
  const [first, ...others] = new Set(lines.map(({ at }) => at).filter((at) => at !== NO_PLACE));
  const place = first === undefined ? '' : ` (${first}${others.length > 0 ? ` and ${others.length} more` : ''})`;
  return formatList(lines.map(({ was }) => was)) + place;
}

export function describeAssumption(assumption: Assumption): string {
  return `patroni-chaos has assumed ${assumption.subject}: ${assumption.assumed}. ${describeStep(assumption)}.`;
}
