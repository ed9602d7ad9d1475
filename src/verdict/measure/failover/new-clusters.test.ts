import { expect, it } from 'vitest';
import type { HistoryEvent, NewEvent } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { newClustersOf } from './new-clusters.js';
import { TWO_FAILOVERS, twoFailovers } from '../../judge/testing/two-failovers.js';

/** A change of the key that holds the system identifier; null: a deletion. */
const initialize = (t: number, value: string | null): NewEvent => ({
  kind: 'dcs-key',
  t,
  unc: 0,
  src: 'etcd-watch',
  key: 'initialize',
  op: value === null ? 'delete' : 'put',
  ...(value === null ? {} : { value }),
});
const newClusters = (...changes: NewEvent[]) =>
  newClustersOf(changes.map((change, index): HistoryEvent => ({ ...change, id: index + 1 })));

it('a new cluster begins when the system identifier of the old one goes', () => {
  const first = [initialize(100, ''), initialize(200, '7001')];
  const second = [initialize(6_000, ''), initialize(7_000, '7002')];
  expect(newClusters(...first, initialize(5_000, null), ...second)).toEqual([5_000]);
  expect(newClusters(...first, ...second)).toEqual([7_000]);
});

it('a DCS that has lost its data gets the same cluster again', () => {
  expect(newClusters(initialize(100, '7001'), initialize(5_000, null), initialize(7_000, '7001'))).toEqual([]);
});

/** A major upgrade at 57 s, after which patroni3 leads on timeline 1 again. */
const upgraded = (systemAfter: string) =>
  twoFailovers((builder) =>
    builder
      .without(({ kind, t }) => (kind === 'write' || kind === 'direct-write') && t >= 57_000)
      .add(initialize(400, '7001'))
      .add(initialize(58_000, null))
      .add(initialize(59_000, systemAfter))
      .acks({ from: 60_000, to: 62_000, node: 'patroni3' })
      .acks({ from: 62_000, to: 66_000, node: 'patroni1', timeline: 2 }),
  );

it('the timelines of a new cluster are not older than those of the one before', () => {
  expect(judge(TWO_FAILOVERS, upgraded('7002').events()).splitBrain.staleWrites).toBe(0);
  expect(judge(TWO_FAILOVERS, upgraded('7001').events()).splitBrain.staleWrites).toBe(600);
});

it('a split-brain of the new cluster is found', () => {
  const builder = upgraded('7002').directWrites('patroni3', { from: 63_000, to: 64_000 }, 1);
  expect(judge(TWO_FAILOVERS, builder.events()).splitBrain).toMatchObject({ staleWrites: 5, nodes: ['patroni3'] });
});
