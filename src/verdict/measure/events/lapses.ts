import type { Analysis } from '../analysis.js';
import { resetDuring } from '../cluster/watchdog.js';
import type { Injection } from './injections.js';

type Seen = Pick<Analysis, 'facts' | 'injections'>;

/** The faults that something else had ended before their heal. */
export function lapsedOf(seen: Seen): Injection[] {
  return seen.injections.filter((one) => one.healing?.lapse !== undefined && mustLast(one, seen));
}

/** Whether a fault had to be in force at its heal. A watchdog's reset is the cluster's own answer to it. */
export function mustLast(injection: Injection, { facts }: Seen): boolean {
  return injection.beside === undefined && resetDuring(facts, injection) === undefined;
}
