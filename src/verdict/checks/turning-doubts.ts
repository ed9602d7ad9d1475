import type { Check, Doubt } from './result.js';

/** Whether a doubt is large enough to explain what a check found. */
export function canTurn({ explainsMs = Infinity }: Doubt, { excessMs = 0 }: Pick<Check, 'excessMs'>): boolean {
  return explainsMs >= excessMs;
}

/** Whether the check is undecided, and the machine's load may explain what it found. */
export function isExplainedByMachine(check: Check): boolean {
  return listTurningDoubts(check).some(({ kind }) => kind === 'load');
}

/** Whether the check would have failed, but for the machine's load. */
export function hasFailedOnBusyMachine(check: Check): boolean {
  const turning = listTurningDoubts(check);
  return check.found?.verdict === 'fail' && turning.length > 0 && turning.every(({ kind }) => kind === 'load');
}

function listTurningDoubts(check: Check): Doubt[] {
  const { verdict, isNote, doubts = [] } = check;
  return verdict === 'inconclusive' && !isNote ? doubts.filter((doubt) => canTurn(doubt, check)) : [];
}
