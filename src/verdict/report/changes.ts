import type { Change as StackChange } from '../../cluster/topology/changes.js';
import { plural } from '../../core/units.js';
import { coded, type Block } from './document/model.js';

type Shown = Pick<StackChange, 'at' | 'was' | 'why' | 'routine' | 'option'>;
type Differences = readonly Shown[];

/** The differences that can change a result, by what became of them, in the order of the first of each kind. */
export function groupedChanges<T extends Shown>(all: readonly T[]): { why: string; lines: readonly T[] }[] {
  const changes = all.filter(({ routine }) => !routine);
  const reasons = [...new Set(changes.map(({ why }) => why))];
  return reasons.map((why) => ({ why, lines: changes.filter((change) => change.why === why) }));
}

/** What became of a difference, for a command with `--config`. The option that settles it is another command's. */
export function describeFate({ why, option }: Pick<StackChange, 'why' | 'option'>): string {
  if (!option?.startsWith('--')) return why;
  return `${why}; settle it with patroni-chaos ${/^--(?:dsn|accept)\b/.test(option) ? 'audit' : 'import'} ${option}`;
}

/** The rows of a table of differences. */
export function tabulateChanges(changes: Differences): Block[][] {
  return groupedChanges(changes).flatMap(({ lines }) =>
    lines.map((one) => [one.at, one.was, coded(describeFate(one))]),
  );
}

/** One line for all other differences; empty without any. */
export function formatRoutineChanges(changes: Differences): string {
  const count = changes.filter(({ routine }) => routine).length;
  return count === 0
    ? ''
    : `${count} routine, such as addresses, accounts, paths and logging: see \`changes\` in run.json`;
}

/**
 * "23 differences from your configuration"; empty if all are routine. A compose project that is not ours keeps all of its
 * configuration: there a run only does not consider some of it.
 */
export function countChanges(all: Differences = [], isUntouched = false): string {
  const changes = all.filter(({ routine }) => !routine);
  if (changes.length === 0) return '';
  if (isUntouched) return `${plural(changes.length, 'line')} of your configuration not considered`;
  return `${plural(changes.length, 'difference')} from your configuration`;
}
