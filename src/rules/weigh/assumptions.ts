import type { Assumption } from '../../cluster/source/origin.js';
import { isHarmless, type Change } from '../../cluster/topology/changes.js';
import { groupedChanges } from '../../verdict/report/changes.js';
import { formatList } from '../../core/words.js';
import { describeStep } from './next-steps.js';

const NO_PLACE = 'not known';

/** A stand-in without a line is one for credentials that no file has. */
export function isAssumption({ kind, at }: Change): boolean {
  return kind === 'assumed' || kind === 'default' || kind === 'guess' || (kind === 'stand-in' && at === NO_PLACE);
}

/** One line for each thing that the import has assumed, however many lines of the files it is about. */
export function assumptionsOf(changes: readonly Change[]): string[] {
  return groupedChanges(changes.filter(isAssumption)).map(
    ({ why, lines }) => `${describeSubjects(lines)}: ${why.replace(/^assumed: /, '')}${describeOption(lines)}`,
  );
}

/** "; settle it with --etcd FILE". A difference that is not harmless gets its step from `chooseStep`. */
export function describeOption([first]: readonly Change[]): string {
  return first?.option && isHarmless(first) ? `; settle it with ${first.option}` : '';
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
