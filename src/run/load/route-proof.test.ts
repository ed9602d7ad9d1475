import { expect, it } from 'vitest';
import { loadTopology } from '../../cluster/topology/topology.js';
import { readAgain, safeRoutes, writtenOn } from './route-proof.js';

it('names the routes without a write since then, also those that never took one', () => {
  const lastOnRoute = new Map([
    ['libpq', { t: 900, node: 'patroni2' }],
    ['haproxy-bench', { t: 400, node: 'patroni1' }],
  ]);
  const names = ['libpq', 'haproxy-bench', 'psql'];
  expect(writtenOn(names, { lastOnRoute }, 500)).toEqual({
    done: false,
    saw: 'no acknowledged write on haproxy-bench, psql',
  });
  expect(writtenOn(['libpq'], { lastOnRoute }, 500)).toMatchObject({ done: true });
});

it('waits for no route that is known not to come back, unless it is that of the load', async () => {
  const topology = await loadTopology('routes');
  const routes = ['libpq-pgbouncer', 'haproxy', 'pgbouncer-hosts', 'libpq'];
  expect(safeRoutes({ routes }, topology)).toEqual(['libpq-pgbouncer', 'haproxy', 'libpq']);
});

it('reads are back when a replica answers them, or any node where no replica did before', () => {
  const fromReplica = { any: 100, replica: 100 };
  const fromPromoted = { any: 900, replica: 400 };
  expect(readAgain(fromReplica, fromPromoted, 500)).toEqual({ done: false, saw: 'no replica has answered a read' });
  expect(readAgain(fromReplica, { any: 900, replica: 900 }, 500).done).toBe(true);
  expect(readAgain({ any: 100 }, { any: 900 }, 500).done).toBe(true);
  expect(readAgain({ any: 100 }, { any: 400 }, 500).done).toBe(false);
});
