import { expect, it } from 'vitest';
import type { NodeLayout } from '../../../../src/cluster/topology/layout.js';
import { NoClusterError } from '../../../../src/targets/stack/no-cluster.js';
import { ACCOUNTS, hbaFor, layoutWith, NODES } from '../../../../src/cluster/topology/testing/layouts.js';
import { HAPROXY, withTwin, type WrittenStack } from '../../support/twin.js';

const first = (patroni1: NodeLayout): WrittenStack => ({ layout: layoutWith({ patroni1 }) });
const second = (patroni2: NodeLayout): WrittenStack => ({ layout: layoutWith({ patroni2 }) });
const proxy = (from: string, to: string): WrittenStack => ({ haproxy: HAPROXY.replace(from, to) });
const wrongPassword = (kind: keyof typeof ACCOUNTS): WrittenStack =>
  second({ postgres: { accounts: { ...ACCOUNTS, [kind]: { ...ACCOUNTS[kind], password: 9 } } } });
const INVALID = hbaFor(NODES).map((rule) => ({ ...rule, method: 'invalid' as const }));

it.each<[string, WrittenStack, string, string?]>([
  ['another namespace', second({ cluster: 2 }), 'nodes.patroni2.cluster'],
  ['a name twice', second({ name: 'patroni1' }), 'nodes.patroni2.name'],
  [
    'a wrong replication password',
    wrongPassword('replication'),
    'nodes.patroni2.postgres.accounts.replication',
    'password authentication failed',
  ],
  [
    'a wrong superuser password',
    wrongPassword('superuser'),
    'nodes.patroni2.postgres.accounts.superuser',
    'password authentication failed',
  ],
  [
    'pg_hba without replicas',
    first({ postgres: { hba: hbaFor([]) } }),
    'nodes.patroni1.postgres.hba',
    'no pg_hba.conf entry for replication',
  ],
  [
    'pg_hba without Patroni',
    first({ postgres: { hba: hbaFor(NODES, NODES) } }),
    'nodes.patroni1.postgres.hba',
    'user "postgres"',
  ],
  ['an invalid pg_hba', first({ postgres: { hba: INVALID } }), 'nodes.patroni1.postgres.hba.0', 'could not load'],
  [
    'PostgreSQL on loopback',
    first({ postgres: { listens: ['loopback'] } }),
    'nodes.patroni1.postgres.listens',
    'refused',
  ],
  [
    'a wrong connect_address',
    first({ postgres: { announces: { host: 'nobody1', port: 'postgres' } } }),
    'nodes.patroni1.postgres.announces',
    'No route',
  ],
  ['REST on loopback', first({ rest: { listens: ['loopback'] } }), 'nodes.patroni1.rest.listens'],
  [
    'REST on a foreign address',
    second({ rest: { listens: ['patroni1'] } }),
    'nodes.patroni2.rest.listens',
    'Cannot assign',
  ],
  ['a wrong port of the DCS', second({ dcs: [{ host: 'dcs1', port: 'closed' }] }), 'nodes.patroni2.dcs'],
  ['mode http', proxy('mode tcp', 'mode http'), 'haproxy:2'],
  ['no server for the leader', proxy('patroni1 patroni1', 'nobody1 nobody1'), 'haproxy:10', 'no server available'],
  ['a wrong port of a server', proxy('patroni1:5432', 'patroni1:9'), 'haproxy:10'],
  ['a typo in haproxy.cfg', proxy('timeout client', 'timout client'), 'haproxy:4', 'timout'],
])('names the setting of %s', async (_name, stack, setting, logged = '') => {
  const error = await withTwin({ nodes: 2, dcsNodes: 1, haproxy: HAPROXY, layout: layoutWith(), ...stack }).catch(
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof NoClusterError)) throw new Error('expected NO_CLUSTER', { cause: error });
  const { problems, primaries } = error.noCluster;
  expect([...new Set(problems.map((problem) => problem.setting))], error.message).toEqual([setting]);
  expect(problems[0]?.logLine ?? '').toContain(logged);
  expect(primaries.length > 1).toBe(setting.endsWith('.cluster'));
});
