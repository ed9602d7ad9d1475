import { formatDuration } from '../../../core/units.js';
import type { Waited } from '../../../history/events.js';
import type { Facts } from './facts.js';

/** The reason of a check that the run has not waited for. */
export const CUT_SHORT = 'it was cut short, since the run had already failed and nothing moved any more';

/**
 * How long the runner waited in vain for a state, in any round, and what it last saw; as the end of a sentence. Empty
 * where the state came.
 */
export function waitedInVain(facts: Facts, what: string): string {
  const wait = vainWaits(facts, [what]).at(-1);
  if (!wait) return '';
  return ` (after ${formatDuration(wait.t - wait.fromMs)} of waiting: ${wait.saw})`;
}

/** The runner's waits for one of these states that ended without it, in order of time. */
export function vainWaits({ waits }: Facts, states: readonly string[]): Waited[] {
  return waits.filter(({ what, reached }) => states.includes(what) && !reached);
}
