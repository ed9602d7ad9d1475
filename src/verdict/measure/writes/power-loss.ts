import { findFault } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';

const OFF = /^(off?|f(alse)?|no?|0)$/i;

/** A sentence to append if a node lost power while one of these parameters was off; otherwise empty. */
export function describeUnsynced({ facts, scenario }: Analysis, parameters: readonly string[]): string {
  const lostPower = facts.faults.some(({ fault, stage }) => stage === 'effective' && findFault(fault)?.dropsUnsynced);
  const off = parameters.find((name) => OFF.test(String(scenario.stack.postgresql?.[name])));
  if (!lostPower || off === undefined) return '';
  const damage = off === 'fsync' ? ', and can damage WAL and data files' : '';
  return ` With ${off} off, a power loss drops commits that were only in memory${damage}.`;
}

/** A sentence about the nodes whose PostgreSQL has logged damaged files; otherwise empty. */
export function describeDamage({ facts }: Analysis): string {
  const nodes = new Set(facts.logs.filter(({ tag }) => tag === 'data-damaged').map(({ node }) => node));
  return nodes.size === 0 ? '' : `PostgreSQL found damaged data on ${[...nodes].sort().join(', ')}.`;
}
