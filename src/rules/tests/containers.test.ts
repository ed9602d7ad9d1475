import { describe, expect, it } from 'vitest';
import { composeVersionOfCommand } from '../../infra/setup/compose-plugin.js';
import { writeTree, type Tree } from '../../deployment/sources/testing/write-tree.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { all, OBJECTIVES, replace, type Change } from '../testing/sample.js';
import type { Warning } from '../rule.js';
import { expectFixed } from '../testing/make-fix.js';

const etcd = (name: string): string =>
  `${name}: { image: coreos/etcd:v3.5.16, networks: [back], command: "etcd --name ${name} --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379 --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${name}:2380 --initial-cluster e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380" }`;
const node = (name: string): string =>
  `${name}: { image: own, networks: [back], command: patroni /p.yml, volumes: ["./node.yml:/p.yml", "${name}:/srv"], environment: { PATRONI_NAME: ${name}, PATRONI_POSTGRESQL_CONNECT_ADDRESS: "${name}:5432", PATRONI_RESTAPI_CONNECT_ADDRESS: "${name}:8008" } }`;
const NODES = ['db1', 'db2', 'db3'];

const PROJECT: Record<string, string> = {
  'compose.yaml': `services:
  ${[...NODES.map(node), ...['e1', 'e2', 'e3'].map(etcd)].join('\n  ')}
  lb: { image: haproxy:3.0, networks: [front, back], ports: ["6000:5000"], volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg"] }
networks: { front: {}, back: {} }
volumes: { db1: {}, db2: {}, db3: {} }
`,
  'node.yml':
    'scope: shop\nrestapi:\n  listen: 0.0.0.0:8008\netcd3:\n  hosts: e1:2379,e2:2379,e3:2379\npostgresql:\n  listen: 0.0.0.0:5432\n  data_dir: /srv/data\n',
  'haproxy.cfg': `listen writes\n  bind :5000\n  mode tcp\n  option httpchk GET /primary\n${NODES.map((name) => `  server ${name} ${name}:5432 check port 8008\n`).join('')}`,
  'pgbouncer.ini': '[databases]\n* = host=lb port=5000\n[pgbouncer]\nlisten_addr = *\n',
};

const inCompose = (old: string | RegExp, now: string): Change => replace(old, now, 'compose.yaml');
const addService = (text: string): Change => inCompose('services:\n', `services:\n  ${text}\n`);
const setNetworks = (service: string, networks: string): Change =>
  inCompose(new RegExp(`(?<=${service}: \\{ image: \\S+ networks: )\\[.*?\\]`, 'g'), networks);
const callServers = (name: string): Change => replace(/ db(\d):5432/g, ` ${name}:5432`, 'haproxy.cfg');
const addPooler = (name: string, more: string): Change =>
  addService(
    `${name}: { image: edoburu/pgbouncer, volumes: ["./pgbouncer.ini:/etc/pgbouncer/pgbouncer.ini"], ${more} }`,
  );

async function warn(change: Change): Promise<Warning[]> {
  const tree: Tree = Object.fromEntries(Object.entries(PROJECT).map(([name, text]) => [name, change(text, name)]));
  return warningsOf(await readInput({ paths: [writeTree(tree)] }), OBJECTIVES);
}

/** Returns the warnings about containers: "container-port rto", with a question mark if it rests on an assumption. */
async function audit(change: Change): Promise<string[]> {
  const own = (await warn(change)).filter(({ about }) => about.startsWith('container-'));
  return [
    ...new Set(own.map(({ about, rulesOut, restsOn }) => `${about} ${rulesOut ?? 'warns'}${restsOn ? '?' : ''}`)),
  ];
}

describe.skipIf((await composeVersionOfCommand()) === null)('a Compose project', { timeout: 60_000 }, () => {
  it.each<[string, Change, string]>([
    ['a proxy on another network', setNetworks('lb', '[front]'), 'container-network rto'],
    ['servers of other names', callServers('pg$1'), 'container-network rto'],
    ['servers with a domain', callServers('db$1.example.com'), 'container-network rto'],
    [
      'an alias on the wrong network',
      all(
        setNetworks('db1', '{ back: {}, side: { aliases: [pg1] } }'),
        replace(' db1:5432', ' pg1:5432', 'haproxy.cfg'),
      ),
      'container-network rto',
    ],
    [
      'other names, and an external network',
      all(callServers('pg$1'), inCompose('front: {}', 'front: { external: true }')),
      'container-network rto?',
    ],
    ['its DCS on another network', setNetworks('e\\d', '[side]'), 'container-network rto'],
    ['one member of the DCS on another network', setNetworks('e3', '[side]'), 'container-network warns'],
    ['one node on another network', setNetworks('db3', '[front]'), 'container-network warns'],
    ['a pooler on another network', addPooler('pool', 'networks: [side]'), 'container-network rto'],
    ['a port without a listener', inCompose('6000:5000', '5000:5432'), 'container-port rto'],
    ['a listener on the loopback', replace('bind :', 'bind 127.0.0.1:'), 'container-port rto'],
    [
      "a pooler's port without a listener",
      addPooler('pool', 'networks: [front], ports: ["6432:5432"]'),
      'container-port rto',
    ],
    [
      'a port without a listener, and its application inside',
      all(inCompose('6000:5000', '7000:7000'), addService('app: { image: shop, environment: { DB: "lb:5000" } }')),
      'container-port warns',
    ],
    [
      'one port for all nodes',
      inCompose('image: own,', 'image: own, ports: ["5432:5432"],'),
      'container-port-taken rto',
    ],
    ['one volume for all nodes', inCompose(/"db\d:\/srv"/g, '"db1:/srv"'), 'container-volume rto'],
    ['one folder for two nodes', inCompose(/"db[12]:\/srv"/g, '"./data:/srv/data"'), 'container-volume rto'],
  ])('with %s gets a warning', async (_what, change, warning) => {
    expect(await audit(change)).toEqual([warning]);
  });

  it.each<[string, Change]>([
    ['no mistake', all()],
    ['the default network', inCompose(/ networks: \[.*?\],/g, '')],
    [
      'two keys for one network',
      all(setNetworks('lb', '[front]'), inCompose(/(front|back): \{\}/g, '$1: { name: one }')),
    ],
    [
      'aliases',
      all(
        callServers('pg$1'),
        inCompose(/db(\d)(: \{ image: own, networks: )\[back\]/g, 'db$1$2{ back: { aliases: [pg$1] } }'),
      ),
    ],
    ['the names that Compose makes', callServers('shop-db$1-1')],
    ['names within a network', all(callServers('db$1.inner'), inCompose('back: {}', 'back: { name: inner }'))],
    [
      'extra hosts',
      all(
        callServers('pg$1'),
        inCompose('lb: {', 'lb: { extra_hosts: ["pg1:10.0.0.1", "pg2:10.0.0.2", "pg3:10.0.0.3"],'),
      ),
    ],
    ['a DCS elsewhere', all(inCompose(/^ {2}e\d: .*\n/gm, ''), replace(/e(\d):2379/g, 'store$1:2379'))],
    ['a spare port', inCompose('"6000:5000"', '"6000:5000", "7000:7000"')],
    ['a pooler in front', addPooler('pool', 'networks: [front], ports: ["5432:6432"]')],
    [
      'a folder for each node in one volume',
      all(
        inCompose(/"db\d:\/srv"/g, '"db1:/srv"'),
        inCompose(/PATRONI_NAME: (\w+)/g, '$&, PATRONI_POSTGRESQL_DATA_DIR: /srv/$1'),
      ),
    ],
    ['one volume for backups', inCompose('"./node.yml:/p.yml"', '$&, "./backups:/srv/backups"')],
  ])('with %s gets none', async (_what, change) => {
    expect(await audit(change)).toEqual([]);
  });

  /** Each step takes its mistake back. */
  const MISTAKES: Record<string, [rule: string, mistake: Change]> = {
    'give lb a network in common with db1, db2 and db3 under `networks`': [
      'container-network',
      setNetworks('lb', '[front]'),
    ],
    'replace pg1, pg2 and pg3 by the names of the services, or add such `aliases` to them': [
      'container-network',
      callServers('pg$1'),
    ],
    'publish port 5000 of lb, and have HAProxy listen there on all addresses': [
      'container-port',
      inCompose('6000:5000', '5000:5432'),
    ],
    'give db2 and db3 other ports of the Docker host under `ports`': [
      'container-port-taken',
      inCompose('image: own,', 'image: own, ports: ["5432:5432"],'),
    ],
    'stop db2 and db3, and give each an empty volume of its own': [
      'container-volume',
      inCompose(/"db\d:\/srv"/g, '"db1:/srv"'),
    ],
  };
  it.each(Object.entries(MISTAKES))('is fixed by: %s', async (sentence, [rule, mistake]) => {
    await expectFixed<Change>({ setup: mistake, audit: warn, rule, steps: { [sentence]: () => all() } });
  });

  it('with a pooler for each node is fixed by a policy that restarts them', async () => {
    const withPoolers = (more: string): Change =>
      all(
        inCompose('lb: {', 'lb: { restart: always,'),
        replace('host=lb port=5000', 'host=127.0.0.1'),
        replace(/:5432 check/g, ':6432 check', 'haproxy.cfg'),
        ...NODES.map((name) => addPooler(`pool-${name}`, `network_mode: "service:${name}"${more}`)),
      );
    await expectFixed<Change>({
      setup: withPoolers(''),
      audit: async (change) => (await warn(change)).filter(({ isGuess }) => !isGuess),
      rule: 'single-proxy',
      steps: {
        'give each service of PgBouncer `restart: unless-stopped`, and create it anew': () =>
          withPoolers(', restart: unless-stopped'),
      },
    });
  });
});
