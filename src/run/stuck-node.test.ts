import { expect, it } from 'vitest';
import { HEALED_MS, replicaStop, stuckReplica } from '../judge/testing/stuck-replica.js';
import type { Scenario } from '../scenario/schema.js';
import { followStuckNode } from './stuck-node.js';

function stuckAfter(ms: number, scenario: Scenario): string | null {
  const events = stuckReplica()
    .events()
    .filter(({ t }) => t <= HEALED_MS + ms);
  return followStuckNode(scenario, { events }, { now: () => HEALED_MS + ms })();
}

it('gives a node up only if the scenario expects that, and its error has lasted', () => {
  expect(stuckAfter(7_000, replicaStop({ rejoin: 'never' }))).toBeNull();
  expect(stuckAfter(17_000, replicaStop({ rejoin: 'never' }))).toBe('patroni3');
  expect(stuckAfter(17_000, replicaStop({ rejoin: 'any' }))).toBe('patroni3');
  expect(stuckAfter(17_000, replicaStop())).toBeNull();
});
