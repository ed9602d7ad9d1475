import { describe, expect, it } from 'vitest';
import { candidatesOf } from './eligibility.js';
import { cluster, member, PATRONI } from './testing/cluster.js';

const obstacleOf = (differs: Parameters<typeof member>[1], synchronousMode = false) =>
  candidatesOf(cluster([member('patroni2', differs)], { patroni: { ...PATRONI, synchronousMode } }))[0]?.obstacle;

describe('a replica', () => {
  it.each([
    ['streams', {}],
    ['has a low priority', { tags: { failover_priority: 1 } }],
    ['may fail over by its tag', { tags: { nofailover: false } }],
    ['is as far behind as it may be', { lagBytes: 1_048_576 }],
    ['has an unknown lag', { lagBytes: null }],
  ])('may be promoted if it %s', (_what, differs) => expect(obstacleOf(differs)).toBeNull());

  it.each([
    ['nofailover', { tags: { nofailover: true } }],
    ['nofailover', { tags: { nofailover: 'yes' } }],
    ['failover_priority 0', { tags: { failover_priority: 0 } }],
    ['stopped', { state: 'stopped' }],
    ['its Patroni does not answer', { answers: false }],
    ['lag 1.5 MB, more than maximum_lag_on_failover 1.0 MB', { lagBytes: 1_572_864 }],
  ])('may not be promoted: %s', (obstacle, differs) => expect(obstacleOf(differs)).toBe(obstacle));

  it('has to be a synchronous standby where the cluster has such', () => {
    expect(obstacleOf({}, true)).toBe('not a synchronous standby');
    expect(obstacleOf({ role: 'sync_standby' }, true)).toBeNull();
    expect(obstacleOf({ role: 'quorum_standby' }, true)).toBeNull();
  });
});

it('puts those first that may be promoted, and the one with the least lag before them', () => {
  const replicas = [
    member('a', { tags: { nofailover: true } }),
    member('b', { lagBytes: 500 }),
    member('c', { lagBytes: null }),
    member('d'),
  ];
  expect(candidatesOf(cluster(replicas)).map(({ member: { name } }) => name)).toEqual(['d', 'b', 'c', 'a']);
});
