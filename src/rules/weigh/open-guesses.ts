import type { Change } from '../../cluster/topology/changes.js';
import type { Input } from '../../deployment/input/input.js';
import { GUESSES } from '../../deployment/sources/table/alternatives.js';
import { weighUnknowns } from './few-values.js';
import type { Failure } from './failure.js';
import { listDifferences } from './untested.js';

const DEAD_LEADER: Failure = { situations: ['leader-gone', 'host-lost'], isSurvived: true, isOnlyOne: true };

/**
 * Returns the differences for a stack file, which has no source to try a guess's other values with. A guess that can
 * turn the verdict on a dead leader becomes an open assumption there, so each run asks about it.
 */
export async function listDifferencesToStore(input: Input): Promise<Change[]> {
  const { alternatives } = await weighUnknowns(input, {}, [], () => [DEAD_LEADER]);
  const turning = GUESSES.flatMap(({ guess }) =>
    alternatives.some(({ subject, text }) => text !== undefined && subject === guess?.subject) ? guess?.subjects : [],
  );
  return listDifferences(input).map((change) =>
    change.kind === 'guess' && change.guess && turning.includes(change.guess)
      ? { ...change, kind: 'assumed', affects: 'promotion', name: change.guess }
      : change,
  );
}
