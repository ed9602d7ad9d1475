import { describe, expect, it } from 'vitest';
import {
  answer,
  KEEPALIVED,
  node,
  nodes,
  pooler,
  prepare,
  proxy,
  THREE_MEMBERS,
  type Tree,
} from '../testing/folders.js';
import { listTableRows } from '../../cluster/topology/cluster-table.js';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { tabulateImport } from '../../deployment/sources/table/tabulate.js';
import { sampleHosts } from '../testing/hosts.js';
import { replace } from '../testing/sample.js';

const named = (hostOf: (number: number) => string): Tree =>
  Object.fromEntries(
    [1, 2, 3].map((number) => [`db${number}.yml`, node(number, THREE_MEMBERS, { host: hostOf(number) })]),
  );
const edit = (files: Tree, from: string | RegExp, to: string): Tree =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [name, text.replaceAll(from, to)]));
const etcd = (host: string, listens = host): string =>
  `ETCD_NAME=one\nETCD_LISTEN_CLIENT_URLS=http://${listens}:2379\nETCD_ADVERTISE_CLIENT_URLS=http://${host}:2379\n`;

const NAMED = named((number) => `db${number}.example.net`);
const PROXIED = { ...nodes(THREE_MEMBERS), 'haproxy.cfg': proxy() };
const admit = (files: Tree, ...networks: string[]): Tree =>
  edit(
    files,
    'host all all 0.0.0.0/0 md5',
    ['127.0.0.1/32', ...networks].map((one) => `host all all ${one} md5`).join(', '),
  );

describe('an open edge', () => {
  it.for<[string, Tree, string[]]>([
    [
      'servers of other hosts',
      { ...NAMED, 'haproxy.cfg': proxy((n) => `billing${n}.example.net`) },
      ['haproxy.cfg:10', 'db1.yml:11'],
    ],
    [
      'one misspelt server',
      { ...NAMED, 'haproxy.cfg': proxy((n) => `db${n === 3 ? 4 : n}.example.net`) },
      ['haproxy.cfg:12', 'db3.yml:11'],
    ],
    ['servers in another domain', { ...NAMED, 'haproxy.cfg': proxy((n) => `db${n}.example.org`) }, ['db2.example.org']],
    [
      'servers in another network',
      { ...nodes(THREE_MEMBERS), 'haproxy.cfg': proxy((n) => `10.0.0.${n}`) },
      ['10.0.0.3'],
    ],
    [
      'an etcd elsewhere',
      { ...nodes('host: 192.0.2.99:2379'), 'etcd.conf': etcd('198.51.100.5') },
      ['db1.yml:5', 'etcd.conf:2'],
    ],
    [
      'a pooler that dials an unknown host',
      { ...PROXIED, 'pgbouncer.ini': pooler('host=lb port=5000') },
      ['pgbouncer.ini:2'],
    ],
    [
      'a pooler that dials a name of the virtual IP',
      {
        ...PROXIED,
        'keepalived.conf': KEEPALIVED,
        'pgbouncer.ini': pooler('host=db.example.net port=5000'),
        'audit-answers.yaml': 'keepalived-copies: it has the same file\n',
      },
      ['lead to virtual-ip'],
    ],
    [
      'a proxy that pg_hba may not admit',
      admit(PROXIED, '192.0.2.32/28'),
      ['Is proxy1 at 192.0.2.32/28', 'db1.yml:13'],
    ],
  ])('of %s is one question, which its own block settles', async ([, files, mentions]) => {
    const { verdict, questions, block } = await prepare(files);
    expect([verdict, questions.map(({ ifSo }) => ifSo?.line)]).toEqual(['inconclusive', [block]]);
    for (const text of mentions) expect(questions[0]?.text).toContain(text);
    const answered = answer(files, `${files['audit-answers.yaml'] ?? ''}${block}`);
    expect(await prepare(answered)).toMatchObject({ verdict: 'open', questions: [] });
  });

  it("is none where a server has the node's own name", async () => {
    const files = { ...nodes(THREE_MEMBERS), 'haproxy.cfg': proxy((number) => `db${number}.example.net`) };
    expect((await prepare(files)).verdict).toBe('open');
  });

  it("is a mistake where Patroni dials a node's host, and etcd has another", async () => {
    const files = { ...nodes('host: 192.0.2.11:2379'), 'etcd.conf': etcd('198.51.100.5') };
    expect((await prepare(files)).verdict).toBe('fail');
  });

  it('leads where the answer says, and not where we proposed', async () => {
    const files = { ...NAMED, 'haproxy.cfg': proxy((number) => `h${number}`).replaceAll('server db', 'server s') };
    const { verdict, stack } = await prepare(answer(files, 'cluster:\n  addresses: { db1: h3, db2: h2, db3: h1 }\n'));
    expect([verdict, /server (patroni\d)/.exec(stack.haproxy ?? '')?.[1]]).toEqual(['open', 'patroni3']);
  });
});

describe('an answer that the files contradict', () => {
  it.for([
    ['writes: haproxy:5001 -> leader', ':2:3: expected a port that leads to the leader, got 5001'],
    ['writes: haproxy:5000 -> replicas', ':2:3: expected writes to end at the leader, got replicas'],
    [
      'writes: haproxy:5000\n  reads: haproxy:5000 -> replicas',
      ':3:3: expected a port that leads to replicas, got 5000',
    ],
    ['writes: haproxy:5009 -> leader', ':2:3: expected a route that your files make, such as haproxy:5000'],
    ['addresses: { db1: 192.0.2.12 }', ':2:16: expected an address of db1, got 192.0.2.12, which db2 has'],
    ['addresses: { virtual-ip: db.example.net }', ':2:16: expected one of db1'],
  ])('is refused with its line, beside a block that is accepted: %s', async ([lines, message]) => {
    const error = (await prepare(answer(PROXIED, `cluster:\n  ${lines}\n`)).catch((one: unknown) => one)) as Error & {
      hint: string;
    };
    expect(error.message).toContain(`audit-answers.yaml${message}`);
    expect((await prepare(answer(PROXIED, error.hint.replace(/^.*\n/, '')))).verdict).toBe('open');
  });
});

describe('a pair of proxies', () => {
  const router = (own: number, check: string): string =>
    KEEPALIVED.replace('script "killall -0 haproxy"', check).replace(
      'priority 100',
      `priority ${120 - 10 * own}\n  unicast_src_ip 192.0.2.3${own}\n  unicast_peer {\n    192.0.2.3${3 - own}\n  }`,
    );
  const pair = (check = 'script "/usr/bin/pgrep -x haproxy"'): Tree => ({
    ...nodes(THREE_MEMBERS),
    ...Object.fromEntries(
      [1, 2].flatMap((own) => [
        [`lb${own}/haproxy.cfg`, proxy()],
        [`lb${own}/keepalived.conf`, router(own, check)],
      ]),
    ),
  });
  const ask = (files: Tree): ReturnType<typeof prepare> => prepare(files, { scenario: 'vip-haproxy-kill' });
  const ASKS_ADDRESS = 'script "/usr/bin/nc -z 192.0.2.100 5000"';

  it.for<[string, Tree, string, string[]]>([
    ['that is sound', pair(), 'open', []],
    ['that pg_hba admits', admit(pair(), '192.0.2.31/32', '192.0.2.32/32'), 'open', []],
    ['of which pg_hba admits one', admit(pair(), '192.0.2.31/32'), 'fail', ['hba-application']],
    ['whose checks ask it without a weight', pair(ASKS_ADDRESS), 'fail', ['virtual-ip']],
    ['that binds the virtual IP', edit(pair(), 'bind *', 'bind 192.0.2.100'), 'inconclusive', []],
    ['that binds it transparently', edit(pair(), /bind \*(:\d+)/g, 'bind 192.0.2.100$1 transparent'), 'open', []],
  ])('%s', async ([, files, verdict, rules]) => {
    const found = await ask(files);
    const deciding = found.warnings.filter(
      ({ rulesOut, isLikelyMiss, isForecast }) => rulesOut ?? isLikelyMiss ?? isForecast,
    );
    expect([found.verdict, deciding.map(({ rule }) => rule)]).toEqual([verdict, rules]);
  });

  it('keeps the address with a dead HAProxy, if both checks ask the virtual IP', async () => {
    const { warnings } = await prepare(pair(`${ASKS_ADDRESS}\n  weight -20`), { scenario: 'haproxy-kill' });
    expect(warnings.filter(({ isForecast }) => isForecast).map(({ rule }) => rule)).toContain('virtual-ip');
  });

  it("takes the proxies' addresses by the names of their folders", async () => {
    expect(
      (await ask(answer(pair(), 'cluster:\n  addresses: { lb1: 192.0.2.31, lb2: [lb2.example.net] }\n'))).verdict,
    ).toBe('open');
  });
});

it('asks once about several lines, and not about a key that no Patroni reads', async () => {
  const variables = `${etcd('192.0.2.21')}ETCD_HEARTBEAT_INTERVAL=100 # ms\nETCD_ELECTION_TIMEOUT=1000 # ms\n`;
  const files = edit(nodes('host: 192.0.2.21:2379'), '  data_dir', '  admin: true\n  data_dir');
  const { questions } = await prepare({ ...files, 'etcd.conf': variables });
  expect(questions.map(({ text }) => text)).toEqual([expect.stringContaining('systemd')]);
});

it('offers to measure without an HAProxy that balances poolers on other hosts', async () => {
  const tier = 'listen writes\n  mode tcp\n  bind *:5000\n  option tcp-check\n  server pool1 192.0.2.31:6432 check\n';
  const files = { ...nodes(THREE_MEMBERS), 'haproxy.cfg': tier };
  const [question] = (await prepare(files)).questions;
  expect(question?.ifSo?.line).toBe('haproxy: measure without it');
  expect((await prepare(answer(files, question?.ifSo?.line ?? ''))).verdict).toBe('open');
});

it('lists the nodes of a folder beside a project in its subfolder', async () => {
  const project = 'services:\n  pg:\n    image: patroni\n    command: patroni /etc/patroni.yml\n';
  await expect(prepare({ ...PROXIED, 'old/compose.yaml': project })).rejects.toMatchObject({
    code: 'TWO_CLUSTERS',
    hint: expect.stringMatching(/--config \S+db1\.yml .*haproxy\.cfg\n +--config \S+old$/) as string,
  });
});

describe('a guess that is no part of the table', () => {
  const STRICT = edit(PROXIED, 'failsafe_mode: true', 'synchronous_mode: true, synchronous_mode_strict: true');

  it('about the restart of Patroni is asked only where Patroni dies', async () => {
    const { questions } = await prepare(PROXIED, { scenario: 'patroni-kill' });
    const lines = questions.map(({ ifSo }) => ifSo?.line ?? '');
    expect(lines).toEqual([expect.stringMatching(/^patroni-restart: /)]);
    expect((await prepare(answer(PROXIED, lines.join()), { scenario: 'patroni-kill' })).verdict).toBe('open');
    expect((await prepare(PROXIED)).verdict).toBe('open');
  });

  it("about Patroni's release is asked only for a limit that one release misses", async () => {
    const ask = async (files: Tree, rtoMs: number): Promise<unknown[]> =>
      (await prepare(files, { rtoMs })).questions.map(({ ifSo }) => ifSo?.line);
    expect(await ask(STRICT, 50_000)).toEqual(['--running patroni: VERSION']);
    expect(await ask(answer(STRICT, '--running patroni: 4.0.7\n'), 50_000)).toEqual([]);
    expect(await ask(STRICT, 90_000)).toEqual([]);
  });

  it("about HAProxy's release yields to the one that the user states", async () => {
    const { table, untested } = await prepare(answer(PROXIED, '--running haproxy: 2.9.15\n'));
    expect([table.assumedHaproxy, table.filteredHaproxy]).toEqual([undefined, expect.stringMatching(/2\.9\.15.*3\.0/)]);
    expect(untested.map(({ text }) => text)).toContainEqual(expect.stringContaining('Frozen'));
  });
});

it('shows the Services and the DCS of pods, and asks for no file of HAProxy or etcd', async () => {
  const change = replace(/^etcd3:\n(?: .*\n)+/gm, 'kubernetes: {}\n');
  const facts = await readHosts((await sampleHosts({ change, programs: (usual) => usual.slice(0, 2) })).hosts, {});
  const services = { write: { name: 'orders', port: 5432 }, read: { name: 'orders-repl', port: 5432 } };
  const imported = await importWithDefaults({ hosts: { ...facts, services } });
  expect(listTableRows(tabulateImport(imported)).slice(3)).toEqual([
    ['DCS', 'Kubernetes'],
    ['writes', 'Service orders :5432 → leader'],
    ['reads', 'Service orders-repl :5432 → replicas'],
  ]);
  expect(imported.stack.changes?.filter(({ option = '' }) => /haproxy|etcd/.test(option))).toEqual([]);
});
