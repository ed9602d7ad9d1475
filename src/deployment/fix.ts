import type { Edit } from '../cluster/source/edit.js';

/** What has to be true before a change, as a sentence or two. */
export interface Precondition {
  text: string;
  /**
   * `caveat`: where it is false, the fix does not help or has its stated cost, but breaks nothing. Where any other is
   * false, the fix does harm: the audit has `verified` it, the runbook's commands check it (`checked-by-steps`), or a
   * person has to (`unverified`).
   */
  state: 'caveat' | 'verified' | 'checked-by-steps' | 'unverified';
}

export interface Fix {
  edits: readonly Edit[];
  /** Ask what must be true for these edits, made alone and followed by a restart, to do no harm. */
  preconditions: readonly [Precondition, ...Precondition[]];
  /** What the change costs, in sentences. */
  cost: string;
  /** That cost can be writes, a member or availability. So it is only an option, unless a missed objective needs it. */
  isTrade?: boolean | undefined;
}

/** A precondition without which the fix does harm. `isVerified`: the sources show that it holds, or that nothing can break. */
export function requirement(text: string, isVerified = false): Precondition {
  return { text, state: isVerified ? 'verified' : 'unverified' };
}

export function caveat(text: string): Precondition {
  return { text, state: 'caveat' };
}

/** Whether a fix may be made without the runbook's checks. */
export function isSafeAlone({ preconditions }: Fix): boolean {
  return preconditions.every(({ state }) => state === 'caveat' || state === 'verified');
}

/** Returns the sentences, each once. */
export function listTexts(preconditions: readonly Precondition[]): string[] {
  return [...new Set(preconditions.map(({ text }) => text))];
}

/** Gravest first. */
export const SEVERITIES = ['data-loss', 'no-failover', 'outage', 'advice'] as const;
export type Severity = (typeof SEVERITIES)[number];

export function bothFixes(one: Fix, other: Fix): Fix {
  const known = one.edits.map((edit) => JSON.stringify(edit));
  return {
    edits: [...one.edits, ...other.edits.filter((edit) => !known.includes(JSON.stringify(edit)))],
    preconditions: [...one.preconditions, ...other.preconditions],
    cost: one.cost.includes(other.cost) ? one.cost : `${one.cost} ${other.cost}`,
    isTrade: one.isTrade || other.isTrade,
  };
}
