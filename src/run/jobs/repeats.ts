import { BaselineError } from '../../core/errors.js';
import { plural } from '../../core/units.js';
import type { JobOutcome } from './job.js';
import { findCheck } from '../../verdict/checks/index.js';

/** Whether the judge calls a run inconclusive because of the machine. No other run may be repeated. */
export function isExcusedByMachine({ result, failure }: Pick<JobOutcome, 'result' | 'failure'>): boolean {
  const { verdict, checks, faults } = result;
  if (verdict !== 'inconclusive') return false;
  if (failure === null) return findCheck(checks, 'machine')?.verdict === 'inconclusive';
  // A run that was broken off is inconclusive whatever it had found by then.
  const hasFinding = faults.length > 0 && checks.some((check) => check.verdict === 'fail');
  return failure instanceof BaselineError && !hasFinding;
}

/** The sentence of a summary that counts the repeats; none if there was no repeat. */
export function describeRepeats(outcomes: readonly Pick<JobOutcome, 'repeatedAfter'>[]): string[] {
  const { length } = outcomes.filter(({ repeatedAfter }) => repeatedAfter !== undefined);
  return length === 0 ? [] : [`Repeated ${plural(length, 'run')} that a busy machine had made inconclusive.`];
}
