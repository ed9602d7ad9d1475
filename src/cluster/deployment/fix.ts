import type { Edit } from './edit.js';

export interface Fix {
  edits: readonly Edit[];
  /** What has to be true before the change, a sentence each. */
  preconditions: readonly [string, ...string[]];
  /** What the change costs, in sentences. */
  cost: string;
}

/** Gravest first. */
export const SEVERITIES = ['data-loss', 'no-failover', 'outage', 'advice'] as const;
export type Severity = (typeof SEVERITIES)[number];

export function bothFixes(one: Fix, other: Fix): Fix {
  const known = one.edits.map((edit) => JSON.stringify(edit));
  return {
    edits: [...one.edits, ...other.edits.filter((edit) => !known.includes(JSON.stringify(edit)))],
    preconditions: [...one.preconditions, ...other.preconditions.filter((text) => !one.preconditions.includes(text))],
    cost: one.cost.includes(other.cost) ? one.cost : `${one.cost} ${other.cost}`,
  };
}
