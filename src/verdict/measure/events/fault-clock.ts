import { formatDuration } from '../../../core/units.js';
import type { Facts } from './facts.js';

type Timed = Pick<Facts, 'faults' | 'firstFaultMs' | 'load'>;

/** The zero of a result's clock, in ms since the run began: the first fault, or else the first step that acts. */
export function findFaultMs({ faults, firstFaultMs, load }: Timed): number {
  return faults.find(({ stage }) => stage === 'effective')?.t ?? firstFaultMs ?? load.fromMs;
}

/** "2.50 s after the fault", or "between 120 ms before and 2.50 s after the fault". */
export function formatWhen(facts: Timed, fromMs: number, toMs = fromMs): string {
  const [first, last] = [fromMs - findFaultMs(facts), toMs - findFaultMs(facts)];
  const [from, to] = [formatDuration(Math.abs(first)), formatDuration(Math.abs(last))];
  const end = `${to} ${last < 0 ? 'before' : 'after'} the fault`;
  if (first < 0 && last >= 0) return `between ${from} before and ${end}`;
  return from === to ? end : `between ${from} and ${end}`;
}
