import type { Verdict } from './result.js';

/** A proven failure outranks an error: a CI that repeats a job after an error must not repeat a failure away. */
export const WORST_FIRST: readonly Verdict[] = ['fail', 'error', 'inconclusive', 'skipped', 'pass'];

/** The verdict of several checks, runs, rounds or routes together. Nothing at all is no pass. */
export function foldVerdicts<Given extends Verdict>(verdicts: readonly Given[]): Given | 'inconclusive' {
  return WORST_FIRST.find((worst): worst is Given => verdicts.some((one) => one === worst)) ?? 'inconclusive';
}
