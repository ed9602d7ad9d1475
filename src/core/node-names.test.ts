import { expect, it } from 'vitest';
import { assignNodeNames, toSafeNames } from './node-names.js';

const assign = (...names: string[]) =>
  assignNodeNames(
    names.map((name, index) => ({ name, node: `patroni${index + 1}` })),
    3,
  );

it('gives each container a name of its own', () => {
  expect(assign('patroni1', 'patroni2', 'patroni3')).toBeUndefined();
  expect(assign('db', 'db')).toEqual({ patroni1: 'db', patroni2: 'db-node2', patroni3: 'node3' });
  expect(assign('node2')).toEqual({ patroni1: 'node2', patroni2: 'node2-assumed', patroni3: 'node3' });
  expect(assign('etcd2', 'b', 'c')).toMatchObject({ patroni1: 'etcd2', etcd2: 'service-etcd2' });
});

it('leaves nothing in a name that a shell, a path or haproxy.cfg would read', () => {
  const names = assign('../$(id) #', 'узел', 'pg_1.example.com');
  expect(names).toEqual({ patroni1: 'id', patroni2: 'node2', patroni3: 'pg_1.example.com' });
  expect(toSafeNames(names ?? {})).toEqual(names);
});
