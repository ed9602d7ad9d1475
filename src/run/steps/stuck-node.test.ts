import { expect, it } from 'vitest';
import { HEALED_MS, replicaStop, stuckReplica } from '../../verdict/judge/testing/stuck-replica.js';
import type { Scenario } from '../../scenario/file/schema.js';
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

it('gives a node its minute only after a shutdown that outlasts the heal', () => {
  const stuckWith = (state: string, ms: number) => {
    const member = { kind: 'member', unc: 0, src: 'rest', node: 'patroni3', reachable: true } as const;
    const events = stuckReplica({ endMs: HEALED_MS + ms, error: null })
      .add({ ...member, t: HEALED_MS - 1000, state })
      .add({ ...member, t: HEALED_MS + 55_000, state: 'starting' })
      .events();
    return followStuckNode(replicaStop({ rejoin: 'any' }), { events }, { now: () => HEALED_MS + ms })();
  };
  expect([stuckWith('stopped', 70_000), stuckWith('stopping', 70_000)]).toEqual(['patroni3', null]);
  expect(stuckWith('stopping', 120_000)).toBe('patroni3');
});
