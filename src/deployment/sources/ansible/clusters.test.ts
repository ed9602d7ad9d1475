import { expect, it } from 'vitest';
import { findClusters } from './clusters.js';
import type { Gap } from './rendering.js';

type Hosts = Record<string, Record<string, string>>;

const writeNode = (scope: string): string => `scope: ${scope}\nrestapi:\n  listen: 0.0.0.0:8008\npostgresql: {}\n`;
const writeProxy = (server: string): string => `listen one\n  bind :5000\n  server one ${server}\n`;
const NODE = { '/etc/patroni.yml': writeNode('shop') };
const PROXY = '/etc/haproxy/haproxy.cfg';

/** Returns each cluster's first file of each launch, then the names of what was not read. */
function summarise(given: Hosts): string[] {
  const hosts = Object.entries(given).map(([name, texts]) => {
    const gaps: Gap[] = name === 'maybe' ? [{ cause: 'branch', name: 'role', at: ['tasks.yml', 1] }] : [];
    const files = Object.entries(texts).map(([path, text]) => ({ path, text, deployedAt: path, gaps }));
    return { name, addresses: [], hostsFile: '', services: {}, files, gaps: [] };
  });
  return findClusters({ hosts, gaps: [], unmatched: [], used: [], vaults: [], variants: [] }).clusters.map(
    ({ deployed }) =>
      [
        ...deployed.launches.map(({ host, files }) => `${host?.name}:${files[0]?.path}`),
        ...deployed.differences.flatMap(({ name }) => name ?? []),
      ].join(' '),
  );
}

it.each<[string, Hosts, string[]]>([
  [
    'takes the file that a unit names, and names another that differs',
    {
      a: {
        ...NODE,
        '/opt/a.yml': writeNode('new'),
        '/etc/systemd/system/db.service': 'ExecStart=/bin/patroni /opt/a.yml',
      },
    },
    ['a:/opt/a.yml patroni.yml'],
  ],
  [
    'finds no cluster where the unit names a file that nothing deploys',
    { a: { ...NODE, '/etc/systemd/system/patroni.service': 'ExecStart=/bin/patroni /opt/a.yml' } },
    [],
  ],
  [
    'gives each proxy to its own cluster',
    { a: NODE, b: { '/etc/patroni.yml': writeNode('crm') }, lb: { [PROXY]: writeProxy('b:5432') } },
    ['a:/etc/patroni.yml', `b:/etc/patroni.yml lb:${PROXY}`],
  ],
  [
    "leaves a web server's proxy, and keeps one with a wrong address",
    { a: NODE, web: { [PROXY]: writeProxy('www:80') }, lb: { [PROXY]: writeProxy('old:5432') } },
    [`a:/etc/patroni.yml lb:${PROXY}`],
  ],
  [
    'names a foreign proxy',
    { a: NODE, lb: { '/etc/pgpool2/pgpool.conf': 'port = 9999' } },
    ['a:/etc/patroni.yml pgpool'],
  ],
  [
    "leaves a foreign file of keepalived's name",
    { a: { ...NODE, '/etc/rsyslog.d/keepalived.conf': 'stop' } },
    ['a:/etc/patroni.yml'],
  ],
  [
    'makes no node by an unknown condition',
    { a: NODE, b: NODE, maybe: NODE },
    ['a:/etc/patroni.yml b:/etc/patroni.yml role'],
  ],
  [
    'keeps a node under an unknown condition if a proxy lists it',
    { a: NODE, b: NODE, maybe: NODE, lb: { [PROXY]: writeProxy('maybe:5432') } },
    [`a:/etc/patroni.yml b:/etc/patroni.yml maybe:/etc/patroni.yml lb:${PROXY} role`],
  ],
])('%s', (_name, hosts, expected) => expect(summarise(hosts)).toEqual(expected));
