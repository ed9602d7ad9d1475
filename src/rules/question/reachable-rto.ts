import { changing } from '../../cluster/source/edit.js';
import { UsageError } from '../../core/errors.js';
import { withEdits } from '../../deployment/input/edit-stack.js';
import { roundUpRtoMs } from '../../verdict/model/adviser.js';
import { slowFailover } from '../kinds/slow-failover.js';
import type { Warning } from '../rule.js';
import { warningsOf } from '../weigh/configuration.js';
import { isRuledOutIn, wouldFail } from '../weigh/failure.js';
import type { Question } from './question.js';

/** Whether the warning is about the timers of the port that a run writes to. */
export function isOfTimers({ about, outageMs }: Warning): boolean {
  return about === slowFailover.name && outageMs !== undefined;
}

/** Returns the RTO that the timers meet after all fixes, if they then still miss the user's. */
export async function findReachableRtoMs(question: Question): Promise<number | undefined> {
  const { input, standard, failure, warnings, asked } = question;
  const isTooSlow = (one: Warning): boolean => isOfTimers(one) && isRuledOutIn(one, failure);
  const timers = warnings.find(isTooSlow);
  if (!timers) return undefined;
  // A stack cannot take a step by hand.
  if (timers.fix?.edits.some(({ of }) => of === 'hand')) {
    const { fixedOutageMs = 0 } = timers;
    return fixedOutageMs > (standard.objectives.rtoMs ?? Infinity) ? roundUpRtoMs(fixedOutageMs) : undefined;
  }
  const deciding = warnings.filter(
    (one) => one === timers || asked.some((name) => wouldFail(one, name, standard, [failure])),
  );
  const edits = changing(deciding.flatMap(({ fix }) => fix?.edits ?? []));
  try {
    const stack = await withEdits(input.stack, edits);
    const outageMs = (await warningsOf({ ...input, stack }, standard.objectives)).find(isTooSlow)?.outageMs;
    return outageMs === undefined ? undefined : roundUpRtoMs(outageMs);
  } catch (error) {
    // Some fixes exist only for the user's files, and not for a stack.
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
