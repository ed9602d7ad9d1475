import type { RunResult } from '../run-result.js';

/** The harms that a heading tells whether or not their checks have failed. */

export const LOSS = 'Acknowledged writes were lost.';

export function hasLoss({ writes, clients = [] }: RunResult): boolean {
  return writes.lost > 0 || clients.some(({ lost }) => lost);
}

export function describeSplitBrain({ splitBrain }: RunResult): string | false {
  return splitBrain.staleWrites > 0 && 'Two nodes took writes (split-brain).';
}
