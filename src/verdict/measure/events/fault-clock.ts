import { formatDuration } from '../../../core/units.js';
import type { Facts } from './facts.js';

type Timed = Pick<Facts, 'faults' | 'firstFaultMs' | 'load'>;

/** The zero of a result's clock, in ms since the run began: the first fault, or else the first step that acts. */
export function findFaultMs({ faults, firstFaultMs, load }: Timed): number {
  return faults.find(({ stage }) => stage === 'effective')?.t ?? firstFaultMs ?? load.fromMs;
}

/** Faults within this time are parts of one, as when a host takes several programs with it. */
const SAME_FAULT_MS = 2000;

/** Returns when each of the faults that came one after another began. */
export function listFaultStarts(timesMs: readonly number[]): number[] {
  return timesMs
    .toSorted((a, b) => a - b)
    .filter((ms, index, all) => ms - (all[index - 1] ?? -Infinity) > SAME_FAULT_MS);
}

/** What a result calls the zero of its clock. `timesMs`: when each fault took effect. */
export function nameFirstFault(timesMs: readonly number[]): string {
  return listFaultStarts(timesMs).length > 1 ? 'the first fault' : 'the fault';
}

/** "2.50 s after the fault", or "between 120 ms before and 2.50 s after the fault". */
export function formatWhen(facts: Timed, fromMs: number, toMs = fromMs): string {
  const [first, last] = [fromMs - findFaultMs(facts), toMs - findFaultMs(facts)];
  const [from, to] = [formatDuration(Math.abs(first)), formatDuration(Math.abs(last))];
  const zero = nameFirstFault(facts.faults.filter(({ stage }) => stage === 'effective').map(({ t }) => t));
  const end = `${to} ${last < 0 ? 'before' : 'after'} ${zero}`;
  if (first < 0 && last >= 0) return `between ${from} before and ${end}`;
  return from === to ? end : `between ${from} and ${end}`;
}
