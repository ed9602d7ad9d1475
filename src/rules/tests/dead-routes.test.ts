import { expect, it } from 'vitest';
import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { warningsOf } from '../weigh/configuration.js';
import { readWay, WAYS } from '../testing/ways.js';

type Way = keyof typeof WAYS;

async function listDeadRoutes(way: Way, planted: Replacement[]): Promise<string[]> {
  const warnings = await warningsOf(await readWay(WAYS[way], planted, { entry: 'pgbouncer' }), {});
  const certain = warnings.filter(({ isGuess }) => !isGuess).flatMap(({ deadRoutes = [] }) => deadRoutes);
  return certain.map(({ route, leaders }) => `${route}: ${leaders.join(', ')}`);
}

const WRITES = "HAProxy's port for writes (5000)";
const THIRD_SERVER = /.*server.*192\.0\.2\.13.*\n/;
const FURTHER_PORT = WAYS.haproxy['h.cfg'].replace(/^[^]*listen writes/, 'listen application').replace('5000', '5010');

it.each<[string, Way, Replacement[], string[]]>([
  ['a missing server', 'haproxy', [['h', THIRD_SERVER, '']], [`${WRITES}: db3`]],
  [
    'a missing server at a port that no drill uses',
    'haproxy',
    [['h', /$/, FURTHER_PORT.replace(THIRD_SERVER, '')]],
    ["HAProxy's port 5010: db3"],
  ],
  ['a server without a check', 'haproxy', [['h', /(192\.0\.2\.13:5432).*/, '$1']], []],
  ['a check without TLS', 'haproxy', [['db2', 'restapi:', 'restapi:\n  certfile: /c.pem']], [`${WRITES}: db2`]],
  [
    'two holders whose proxies both work',
    'managedProxies',
    [['vip3', 'value: db3', 'value: db2']],
    ['the virtual IP 192.0.2.100: db3'],
  ],
  ['a wrong trigger-value', 'managers', [['vip3', 'value: db3', 'value: db9']], ['the virtual IP 192.0.2.100: db3']],
  [
    'a pooler that stays with one node',
    'central',
    [['p', '192.0.2.30 port=5000', '192.0.2.11 port=5432']],
    ['PgBouncer: db2, db3'],
  ],
  [
    'a pg_hba that differs',
    'nodes',
    [['db2', 'host all all all md5', 'host all postgres all md5']],
    ['the login for every account from everywhere: db2'],
  ],
  [
    'a missing server of a node that cannot become the leader',
    'haproxy',
    [
      ['h', THIRD_SERVER, ''],
      ['db3', /$/, '\ntags: { nofailover: true }\n'],
    ],
    [],
  ],
])('%s has these dead routes', async (_name, way, planted, expected) => {
  expect(await listDeadRoutes(way, planted)).toEqual(expected);
});

it.each(Object.keys(WAYS) as Way[])('the sound route %s is dead under no leader', async (way) => {
  expect(await listDeadRoutes(way, [])).toEqual([]);
});
