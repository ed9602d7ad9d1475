import { expect, it } from 'vitest';
import { assignNodeNames, resolveNode, showNodesIn } from './node-names.js';

const assign = (...names: string[]) =>
  assignNodeNames(
    names.map((name, index) => ({ name, node: `patroni${index + 1}` })),
    3,
  );

it('gives each container a name of its own', () => {
  expect(assign('patroni1', 'patroni2', 'patroni3')).toBeUndefined();
  expect(assign('db', 'db')).toEqual({ patroni1: 'db', patroni2: 'db (node 2)', patroni3: 'node 3' });
  expect(assign('etcd2', 'b', 'c')).toMatchObject({ patroni1: 'etcd2', etcd2: 'service etcd2' });
});

it('swaps names in one pass, and leaves paths and containers', () => {
  const text = 'patroni1 follows patroni2. postgres_rw/patroni1, logs/patroni1.log, patroni2.yml, chaos-patroni1-1';
  expect(showNodesIn(text, assign('patroni2', 'patroni1', '$&'))).toBe(
    'patroni2 follows patroni1. postgres_rw/patroni2, logs/patroni1.log, patroni2.yml, chaos-patroni1-1',
  );
});

it.each([
  ['pg2', ['pg1', 'pg2'], 'patroni2'],
  ['patroni2', ['pg1', 'pg2'], 'patroni2'],
  ['patroni2', ['patroni2'], 'patroni1'],
  ['patroni1', ['patroni2'], undefined],
  ['etcd1', ['patroni2'], 'etcd1'],
])('reads %s among %j as %s', (typed, names, node) => {
  expect(resolveNode(typed, assign(...names))).toBe(node);
});
