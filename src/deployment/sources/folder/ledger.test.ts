import { join, relative } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { composeVersionOfCommand } from '../../../infra/setup/compose-plugin.js';
import { importStack } from '../import-stack.js';
import { writeTree, type Tree } from '../testing/write-tree.js';
import { findSources, type FileOptions } from './find-sources.js';
import { summarizeUnused } from './ledger.js';

const hasCompose = (await composeVersionOfCommand()) !== null;

const NAMES = ['db1', 'db2', 'db3'];
const SHARED = `scope: shop
restapi:
  listen: 0.0.0.0:8008
  connect_address: 127.0.0.1:8008
etcd3:
  hosts: dcs:2379
bootstrap:
  dcs:
    ttl: 30
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data
`;
const MOUNT = '    command: patroni /etc/patroni.yml\n    volumes: ["./patroni.yml:/etc/patroni.yml"]\n';
const compose = (mount = MOUNT) =>
  `services:\n${NAMES.map(
    (name) =>
      `  ${name}:\n    image: example/patroni:1\n${mount}    environment:\n      PATRONI_NAME: ${name}\n      PATRONI_SCOPE: shop\n` +
      `      PATRONI_RESTAPI_CONNECT_ADDRESS: ${name}:8008\n      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${name}:5432\n`,
  ).join('')}`;
const haproxy = (address = (name: string) => `${name}:5432`) =>
  `global\n  maxconn 200\ndefaults\n  mode tcp\nlisten writes\n  bind :5000\n  option httpchk GET /primary\n${NAMES.map(
    (name) => `  server ${name} ${address(name)} check port 8008\n`,
  ).join('')}`;

const PROJECT = { 'compose.yaml': compose(), 'patroni.yml': SHARED };
const HIDDEN = { 'compose.yaml': compose(''), 'patroni.yml': SHARED };
const LOOSE = Object.fromEntries(
  NAMES.map((name) => [`${name}.yml`, `name: ${name}\n${SHARED.replace('127.0.0.1', name)}`]),
);

/** These can lead to the cluster, or change its commits. */
const WEIGHTY = {
  'haproxy.cfg': haproxy(),
  'gateway/published.cfg': haproxy((name) => `127.0.0.1:543${name.at(-1)}`),
  'pgbouncer.ini': '[databases]\n* = host=127.0.0.1 port=5000\n[pgbouncer]\nlisten_port = 6432\n',
  'keepalived.conf': 'vrrp_instance a {\n  virtual_ipaddress {\n    192.0.2.100\n  }\n}\n',
  'pgpool.conf': "backend_hostname0 = 'db1'\n",
  'postgresql.conf': 'max_connections = 200\nsynchronous_commit = off\n',
  'data/postgresql.auto.conf': "synchronous_commit = 'local'\n",
  'conf.d/tuning.conf': 'fsync = off\n',
};
const IDLE = {
  'haproxy.cfg.bak': haproxy(),
  'web/haproxy.cfg': 'global\n  maxconn 9\ndefaults\n  mode http\nlisten web\n  bind :80\n  server a web:8080\n',
  'db1/postgresql.conf': '#fsync = off\nsynchronous_commit = on\n',
  'zoo.cfg': 'tickTime=2000\n',
};
const FILES: Record<string, string> = { ...WEIGHTY, ...IDLE };

async function account(tree: Tree, options: (root: string) => FileOptions = () => ({})) {
  const root = writeTree({ 'data/PG_VERSION': '17\n', ...tree });
  const { sources, files, unused } = await findSources({ paths: [root], ...options(root) });
  const list = (all: readonly { path: string }[]) => all.map(({ path }) => relative(root, path));
  const doubts = (sources.differences ?? []).map((one) => ({ ...one, at: relative(root, one.at) }));
  const asked = doubts.map(({ at }) => at.replace(/:\d+$/, ''));
  return { sources, doubts, asked, taken: list(files.taken), left: list(files.left), unused: list(unused) };
}

describe.skipIf(!hasCompose)('the files of a folder', () => {
  const folders = fc.record({
    base: fc.constantFrom<Tree>(PROJECT, HIDDEN, LOOSE),
    names: fc.subarray(Object.keys(FILES), { minLength: 1 }),
    pick: fc.nat(),
  });
  const treeOf = (base: Tree, names: readonly string[]): Tree => ({
    ...base,
    ...Object.fromEntries(names.map((name) => [name, FILES[name]])),
  });

  it('are each used or named, and asked about if they matter, whichever are added or removed', async () => {
    const property = fc.property(folders, async ({ base, names, pick }) => {
      for (const present of [names, names.toSpliced(pick % names.length, 1)]) {
        const { taken, left, asked, unused } = await account(treeOf(base, present));
        expect([...taken, ...left].toSorted()).toEqual([...Object.keys(base), ...present].toSorted());
        for (const name of present)
          expect(name in WEIGHTY ? [...taken, ...asked] : unused, `${name} among ${present.join()}`).toContain(name);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 8 });
  }, 120_000);

  it('are all still read after an answer', async () => {
    const property = fc.property(folders, async ({ base, names, pick }) => {
      const tree = treeOf(base, names);
      const before = await account(tree);
      const node = 'patroni.yml' in base ? 'patroni.yml' : 'db1.yml';
      const named = before.left[pick % before.left.length] ?? node;
      const answers = [
        (root: string) => ({ patroni: [join(root, node)] }),
        (root: string) => ({ paths: [root, join(root, named)] }),
      ];
      for (const answer of answers)
        expect((await account(tree, answer)).taken).toEqual(expect.arrayContaining(before.taken));
    });
    await fc.assert(property, { seed: 2, numRuns: 8 });
  }, 120_000);
});

describe.skipIf(!hasCompose)('beside a Compose project', () => {
  it('uses an HAProxy whose servers are its nodes', async () => {
    const { sources, asked } = await account({ ...PROJECT, 'haproxy.cfg': haproxy() });
    expect(asked).toEqual([]);
    expect((await importStack(sources)).stack.haproxy).toContain('option httpchk GET /primary');
  });

  it('asks about one with other addresses, and uses it once it is named', async () => {
    const tree = { ...PROJECT, 'lb.cfg': WEIGHTY['gateway/published.cfg'] };
    expect((await account(tree)).doubts).toMatchObject([{ at: 'lb.cfg:1', kind: 'assumed', affects: 'way' }]);
    const named = await account(tree, (root) => ({ paths: [root, join(root, 'lb.cfg')] }));
    expect(named).toMatchObject({ asked: [], left: [] });
  });

  it("asks about a second HAProxy, but not about a copy, and adds it to the project's once it is named", async () => {
    const proxy = '  lb:\n    image: haproxy:3.2\n    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg"]\n';
    const tree = {
      ...PROJECT,
      'compose.yaml': compose() + proxy,
      'haproxy.cfg': haproxy(),
      'copy.cfg': `# A copy.\n${haproxy()}`,
      'slow.cfg': haproxy().replaceAll('check port', 'check inter 20s port'),
    };
    expect(await account(tree)).toMatchObject({ asked: ['slow.cfg'], unused: ['copy.cfg'] });
    const { sources, asked } = await account(tree, (root) => ({ paths: [root, join(root, 'slow.cfg')] }));
    expect(asked).toEqual([]);
    expect((await importStack(sources)).deployment.haproxy.instances).toHaveLength(2);
    const replaced = await account(tree, (root) => ({ haproxy: [join(root, 'slow.cfg')] }));
    expect(replaced).toMatchObject({ asked: [], unused: ['copy.cfg', 'haproxy.cfg'] });
  });

  it('gives every node a file whose address their variables override', async () => {
    const { sources, taken } = await account(HIDDEN, (root) => ({ patroni: [join(root, 'patroni.yml')] }));
    expect(taken.toSorted()).toEqual(['compose.yaml', 'patroni.yml']);
    expect((await importStack(sources)).members.map(({ name }) => name)).toEqual(NAMES);
  });

  it('refuses answers that fit no node, instead of forgetting the project', async () => {
    const tree = { ...HIDDEN, 'a.yml': `name: a\n${SHARED}`, 'b.yml': `name: b\n${SHARED}` };
    const answer = (root: string) => ({ patroni: [join(root, 'a.yml'), join(root, 'b.yml')] });
    await expect(account(tree, answer)).rejects.toThrow('expected the files of db1, db2 and db3');
  });
});

describe("PostgreSQL's own files", () => {
  it.for([
    ['postgresql.conf', "x = 1\nSynchronous_Commit 'local' # fast\n", [['postgresql.conf:2', 'settings']]],
    ['postgresql.conf', 'synchronous_commit = off\r\nsynchronous_commit = remote_apply\r\n', []],
    ['postgresql.conf', "synchronous_standby_names = ''\nfsync = on\n", []],
    ['postgresql.auto.conf', "synchronous_standby_names = ''\n", [['postgresql.auto.conf:1', 'cluster']]],
    ['postgresql.conf.j2', 'fsync = {{ fsync }}\n', [['postgresql.conf.j2:1', 'settings']]],
    ['postgresql.conf.sample', 'fsync = off\n', []],
  ] as const)('%s with %j', async ([name, text, expected]) => {
    const { doubts, left } = await account({ ...LOOSE, [name]: text });
    expect(left).toEqual([name]);
    expect(doubts.map(({ at, affects }) => [at, affects])).toEqual(expected);
  });

  it('takes the one that is a custom_conf', async () => {
    const tree = { 'db1.yml': `${LOOSE['db1.yml']}  custom_conf: /etc/own.conf\n`, 'own.conf': 'fsync = off\n' };
    expect(await account(tree)).toMatchObject({ taken: ['db1.yml', 'own.conf'], asked: [] });
  });
});

it('names the unused files of one reason on one line', () => {
  const files = ['a', 'b', 'c', 'd', 'e'].map((path) => ({ path, why: 'a backup' }));
  expect(summarizeUnused([...files, { path: 'f\u001B', why: 'an example' }])).toEqual([
    'Not used: a, b, c and 2 more (a backup)',
    'Not used: f? (an example)',
  ]);
});
