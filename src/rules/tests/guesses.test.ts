import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { planAudit } from '../../audit/plan/plan.js';
import { objectivesOf } from '../../audit/findings/objectives.js';
import { auditFolder } from '../../cli/audit/testing/follow-steps.js';
import type { Source } from '../../cluster/source/source.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { describeGap } from '../../deployment/sources/ansible/doubts.js';
import { importSource } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { applyRules } from '../question/apply-rules.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { addAnswers } from '../../deployment/input/answers.js';
import { readInput } from '../../deployment/input/input.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { findForegone } from '../../verdict/report/result/before-run.js';
import { replace, writeWithUnit } from '../testing/sample.js';
import { listDifferencesToStore } from '../weigh/open-guesses.js';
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

const hosts = (...lines: string[]): string => `cluster:\n  hosts:\n${lines.map((line) => `    ${line}\n`).join('')}`;

describe('one address of etcd', () => {
  const ON_NODE = nodes('host: 192.0.2.11:2379', [1, 2]);

  it.for<[string, Tree]>([
    ['as `host`', ON_NODE],
    ['as `hosts`', nodes('hosts: 192.0.2.11:2379', [1, 2])],
    ['in the only file', nodes('host: 192.0.2.11:2379', [1])],
  ])('on a node, %s, is one question without a fix', async ([, files]) => {
    const { verdict, questions, warnings, block } = await prepare(files);
    expect(verdict).toBe('inconclusive');
    expect(questions.map(({ ifSo }) => ifSo?.line)).toEqual([block]);
    expect(block).toMatch(/etcd] # a guess/);
    expect(questions[0]?.text).toContain('missed with 1 etcd member on db1');
    expect(warnings.find(({ rule }) => rule === 'small-dcs')?.fix).toBeUndefined();
  });

  it.for([
    ['fail', hosts('db1: [patroni, etcd]', 'db2: [patroni]')],
    ['open', hosts('db1: [patroni, etcd]', 'db2: [patroni, etcd]', 'witness: [etcd]')],
  ])('is decided by the answer: %s', async ([expected, block = '']) => {
    const { verdict, questions, rows } = await prepare(answer(ON_NODE, block));
    expect({ verdict, questions }).toEqual({ verdict: expected, questions: [] });
    expect(rows.slice(0, -2).join()).not.toContain('?');
  });

  it.for([
    ['leader-kill', 0],
    ['etcd-leader-loss', 1],
  ] as const)('on a host of its own has in %s %i questions', async ([scenario, count]) => {
    const files = nodes('host: 192.0.2.21:2379');
    const { questions } = await prepare(files, { scenario, set: ['failsafe_mode=off'] });
    expect(questions).toHaveLength(count);
  });

  it('does not hide timers that are too long with every value', async () => {
    const { verdict, warnings } = await prepare(nodes('host: 192.0.2.11:2379', [1, 2], { ttl: 100 }));
    expect(verdict).toBe('likely-fail');
    expect(warnings.find(({ isLikelyMiss }) => isLikelyMiss)?.fix?.set).toContainEqual(expect.stringMatching(/^ttl=/));
  });

  it('leaves the RTO of an audit undecided', async () => {
    const input = await readInput(await addAnswers({ paths: [writeTree(ON_NODE)] }, () => undefined));
    const rto = objectivesOf(await planAudit(input, { rtoMs: 90_000 }), [], true).find(({ name }) => name === 'rto');
    expect(rto).toMatchObject({ state: 'unknown', option: 'cluster:' });
  });

  it('stays open in a stack file', async () => {
    const changes = await listDifferencesToStore(await readInput({ paths: [writeTree(ON_NODE)] }));
    expect(changes.filter(({ kind }) => kind === 'assumed')).toMatchObject([{ name: 'dcs-members' }]);
  });
});

describe('members whose names are not those of the nodes', () => {
  const files = nodes('hosts: etcd1:2379,etcd2:2379,etcd3:2379');

  it.for([
    [45_000, [], 0],
    [34_000, [], 1],
    [34_000, ['ttl=25', 'loop_wait=5'], 0],
  ] as const)('with an RTO of %i ms and %j have %i questions', async ([rtoMs, set, count]) => {
    expect((await prepare(files, { rtoMs, set: [...set] })).questions).toHaveLength(count);
  });
});

describe('a document with the settings of a proxy', () => {
  const files = { ...nodes(THREE_MEMBERS), 'README.md': `# Install\n\nWrite this file:\n\n~~~\n${proxy()}~~~\n` };

  it.for<[string, Tree, number]>([
    ['no proxy', files, 1],
    ['the file of a proxy', { ...files, 'haproxy.cfg': proxy() }, 0],
    ['a stated route', answer(files, 'cluster:\n  writes: leader\n'), 0],
  ])('beside %s is asked about or not', async ([, tree, count]) => {
    expect((await prepare(tree)).questions).toHaveLength(count);
  });
});

describe('a lone file of a proxy', () => {
  const CLUSTER = nodes(THREE_MEMBERS);
  const ON_DB2 = { ...CLUSTER, 'haproxy.cfg': proxy().replace('*:5000', '192.0.2.12:5000') };
  const POOLER_ON_DB2 = pooler('host=lb port=5000').replace('listen_addr = *', 'listen_addr = 192.0.2.12');
  const inFolders = Object.entries(CLUSTER).map(([name, text]) => [name.replace('.', '/patroni.'), text] as const);
  const members = [1, 2, 3].map((number) => `192.0.2.2${number}: [etcd]`);

  it('asks nothing if it points to no node', async () => {
    expect(await prepare({ ...CLUSTER, 'haproxy.cfg': proxy() })).toMatchObject({ verdict: 'open', questions: [] });
  });

  it.for<[string, Tree, string]>([
    ["binds a node's address", ON_DB2, 'HAProxy'],
    ["lies in a node's folder", { ...Object.fromEntries(inFolders), 'db2/haproxy.cfg': proxy() }, 'HAProxy'],
    [
      'reaches one node on the loopback',
      { ...CLUSTER, 'haproxy.cfg': proxy((number) => (number === 2 ? '127.0.0.1' : `192.0.2.1${number}`)) },
      'HAProxy',
    ],
    [
      "listens on a node's address",
      { ...CLUSTER, 'haproxy.cfg': proxy(), 'pgbouncer.ini': POOLER_ON_DB2 },
      'PgBouncer',
    ],
  ])('that %s is one question without a fix', async ([, files, title]) => {
    const { verdict, questions, warnings, rows } = await prepare(files);
    expect(verdict).toBe('inconclusive');
    expect(rows.join()).toContain(`${title}?`);
    expect(questions.map(({ text }) => text)).toEqual([expect.stringContaining(`missed with ${title} only on db2`)]);
    expect(warnings.filter(({ text }) => text.includes('runs on db2')).flatMap(({ fix }) => fix ?? [])).toEqual([]);
  });

  it('asks nothing about a failure that the host survives', async () => {
    expect((await prepare(ON_DB2, { scenario: 'switchover' })).questions).toEqual([]);
  });

  it('is one answer of an audit', async () => {
    const folder = writeTree({});
    writeWithUnit(folder, { change: replace('*:5000', '192.0.2.12:5000', 'haproxy.cfg') });
    const { stdout } = await auditFolder([folder]);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('Settle it with 1 answer.');
  });

  it('asks nothing about a node that never leads', async () => {
    const files = { ...ON_DB2, 'db2.yml': `${node(2, THREE_MEMBERS)}tags: { nofailover: true }\n` };
    expect(await prepare(files)).toMatchObject({ verdict: 'open', questions: [] });
  });

  it.for([
    ['fail', ['db1: [patroni]', 'db2: [patroni, haproxy]', 'db3: [patroni]']],
    ['open', ['db1: [patroni, haproxy]', 'db2: [patroni, haproxy]', 'db3: [patroni, haproxy]']],
    ['open', ['db1: [patroni]', 'db2: [patroni]', 'db3: [patroni]', 'lb: [haproxy]']],
  ] as const)('is decided by the answer: %s with %j', async ([expected, lines]) => {
    const { verdict, questions, stack } = await prepare(answer(ON_DB2, hosts(...lines, ...members)));
    expect({ verdict, questions }).toEqual({ verdict: expected, questions: [] });
    expect(stack.firstLeader === 'patroni2').toBe(expected === 'fail');
  });

  it('stays open in a stack file', async () => {
    const changes = await listDifferencesToStore(await readInput({ paths: [writeTree(ON_DB2)] }));
    expect(changes.filter(({ kind }) => kind === 'assumed')).toMatchObject([{ name: 'haproxy' }]);
  });
});

describe('a script that copies a node', () => {
  const withScript = (switches: string): Tree =>
    Object.fromEntries(
      Object.entries(nodes(THREE_MEMBERS)).map(([name, text]) => [
        name,
        `${text.replace('use_pg_rewind: true', switches)}  create_replica_methods: [own]\n  own: { command: /copy }\n`,
      ]),
    );
  const AFTER_REWIND = withScript('use_pg_rewind: true, remove_data_directory_on_rewind_failure: true');
  const ALWAYS = withScript('remove_data_directory_on_diverged_timelines: true');

  it.for<[string, Tree, string, string]>([
    ['behind pg_rewind', AFTER_REWIND, 'leader-kill', 'open'],
    ['behind pg_rewind', AFTER_REWIND, 'switchover', 'inconclusive'],
    ['in place of pg_rewind', ALWAYS, 'leader-kill', 'inconclusive'],
  ])('%s is left to the run or asked about at once', async ([, files, scenario, expected]) => {
    const { verdict, doubts } = await prepare(files, { scenario });
    expect(verdict).toBe(expected);
    expect(doubts).toMatchObject([{ affects: ['integrity'] }]);
    expect(doubts[0]?.unlessRewound).toBe(expected === 'open' || undefined);
  });
});

function project(more: Tree, services: string, announces = 'db1'): Tree {
  const ofNodes = [1, 2, 3].map((n) => `  db${n}: { build: ., volumes: ["./db${n}.yml:/etc/patroni.yml"] }\n`);
  const files = [1, 2, 3].map((n): [string, string] => [
    `db${n}.yml`,
    node(n, 'host: etcd:2379', { host: `db${n}`, ...(n === 1 && { announces }) }),
  ]);
  return {
    ...Object.fromEntries(files),
    dockerfile: 'FROM postgres:17\nCMD ["patroni", "/etc/patroni.yml"]\n',
    'haproxy.cfg': proxy((number) => `db${number}`, [5432, 5433]),
    'compose.yaml': `services:
  etcd:
    image: coreos/etcd:v3.5.16
    command: etcd --name etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
  haproxy: { image: "haproxy:3.0", volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg"] }
${ofNodes.join('')}${services}`,
    ...more,
  };
}

const poolerService = (name: string): string =>
  `  ${name}: { image: edoburu/pgbouncer, command: [pgbouncer, /p.ini], volumes: ["./${name}.ini:/p.ini"] }\n`;
const POOLED = project(
  { 'pool-ro.ini': pooler('host=haproxy port=5432'), 'pool-rw.ini': pooler('host=haproxy port=5433') },
  poolerService('pool-rw') + poolerService('pool-ro'),
);

describe('a Compose project', () => {
  it("has its writes through the pooler that leads to HAProxy's port for writes, whatever its name", async () => {
    const { rows, verdict } = await prepare(POOLED);
    expect(verdict).toBe('open');
    expect(rows.slice(-3)).toEqual([
      'pool-ro: PgBouncer',
      'writes: PgBouncer :6432 → HAProxy :5432 → leader',
      'reads: HAProxy :5433 → replicas',
    ]);
  });

  it('keeps a proxy apart from the node that announces it, and warns', async () => {
    const files = project({}, '', 'haproxy');
    const { rows, verdict } = await prepare(files);
    expect([verdict, rows[0], rows[4]]).toEqual(['open', 'db1: Patroni', 'haproxy: HAProxy']);
    const { warnings } = await planAudit(await readInput({ paths: [writeTree(files)] }), {});
    expect(warnings.map(({ about }) => about)).toContain('announces-proxy');
  });

  it.for([
    ['3.0', false],
    ['2.9', false],
    ['3.0.11', true],
  ] as const)('with the tag haproxy:%s has the bug of frozen connections: %s', async ([tag, hasBug]) => {
    const files = project({}, '');
    const { stack, warnings } = await prepare({
      ...files,
      'compose.yaml': (files['compose.yaml'] ?? '').replace('haproxy:3.0', `haproxy:${tag}`),
    });
    const fix = warnings.find(({ rule }) => rule.endsWith('frozen-connections'))?.fix;
    expect([stack.settings.haproxyWorkaround === false, fix !== undefined]).toEqual([hasBug, hasBug]);
  });

  it('gets on each node the PgBouncer of a file that is given beside it', async () => {
    const more = {
      'haproxy.cfg': proxy((number) => `db${number}`).replaceAll(':5432', ':6432'),
      'own.ini': pooler('host=127.0.0.1'),
    };
    const { rows } = await prepare(answer(project(more, ''), '--pgbouncer: own.ini\n'));
    expect(rows.slice(0, 3)).toEqual([1, 2, 3].map((number) => `db${number}: Patroni, PgBouncer?`));
  });

  it('has its services on the machines of the answers', async () => {
    const block = hosts('db1: [patroni, haproxy]', 'db2: [patroni]', 'db3: [patroni]', 'etcd: [etcd]');
    const { stack } = await prepare(answer(project({}, ''), block));
    expect([stack.layout?.sharedMachines, stack.firstLeader]).toEqual([[['patroni1', 'proxy1']], 'patroni1']);
  });
});

describe('the block', () => {
  const BASE = nodes(THREE_MEMBERS);
  const PROXIED = { ...BASE, 'haproxy.cfg': proxy() };
  const MEMBERS = ['a: [etcd]', 'b: [etcd]', 'c: [etcd]'];

  it.for<[string, Tree]>([
    ['one file', nodes('host: etcd.example.org:2379', [1])],
    ['one file with its own member', nodes('host: 192.0.2.11:2379', [1])],
    ['HAProxy', PROXIED],
    ['PgBouncer in front', { ...PROXIED, 'pgbouncer.ini': pooler('host=127.0.0.1 port=5000') }],
    [
      'PgBouncer beside',
      { ...PROXIED, 'haproxy.cfg': proxy().replaceAll(':5432', ':6432'), 'pgbouncer.ini': pooler('host=127.0.0.1') },
    ],
    ['keepalived', { ...PROXIED, 'keepalived.conf': KEEPALIVED }],
    ['a project', POOLED],
  ])('as printed for %s gives the same cluster without a guess', async ([, files]) => {
    const guessed = await prepare(files);
    const stated = await prepare(answer(files, guessed.block));
    expect(stated.rows).toEqual(guessed.rows.map((row) => row.replaceAll('?', '')));
    expect(stated.questions).toEqual([]);
  });

  it.for([
    [['db1: [patroni]', 'db2: [patroni, haproxy]', 'db3: [patroni]'], ['patroni2']],
    [
      ['db1: [patroni]', 'db2: [patroni]', 'db3: [patroni]', 'lb1: [haproxy]', 'lb2: [HAProxy]'],
      ['proxy1', 'proxy2'],
    ],
  ] as const)('places one haproxy.cfg on its hosts: %#', async ([lines, placed]) => {
    const { stack } = await prepare(answer(PROXIED, hosts(...lines, ...MEMBERS)));
    expect(stack.programs?.map(({ host }) => host)).toEqual(placed);
  });

  it('chooses the route', async () => {
    const files = { ...PROXIED, 'pgbouncer.ini': pooler('host=127.0.0.1 port=5000') };
    const { rows } = await prepare(answer(files, 'cluster:\n  writes: haproxy:5000 -> leader\n'));
    expect(rows.at(-2)).toBe('writes: HAProxy :5000 → leader');
  });

  it.for([
    [hosts('db1: [patroni, etdc]'), ':3:5: expected a program, got etdc'],
    [hosts('db1: patroni'), ':3:5: expected a list of the programs on db1'],
    [hosts('db1: [patroni]', ...MEMBERS), ':3:5: expected Patroni on db1, db2, db3, as your files have it, got db1'],
    [
      hosts('db1: [patroni]', 'db2: [patroni]', 'db3: [patroni, haproxy]', ...MEMBERS),
      ':5:5: expected a program that your files configure, got HAProxy',
    ],
    [hosts('db1: [patroni]', 'db2: [patroni]', 'db3: [patroni]', 'a: [etcd]'), ':6:5: expected etcd on'],
    ['cluster:\n  write: leader\n', ':2:3: expected hosts, addresses, writes, reads below cluster, got write'],
    ['cluster:\n  writes: haproxy:5000\n', ':2:3: expected a route that your files make'],
    ['cluster:\n  addresses: { db9: 192.0.2.9 }\n', ':2:16: expected one of db1, db2, db3, 192.0.2.21'],
  ])('is refused with its place: %#', async ([block = '', message]) => {
    await expect(prepare(answer(BASE, block))).rejects.toThrow(`audit-answers.yaml${message}`);
  });

  it.for(['--nodes: 3\n', 'node-count: there are three nodes\ncluster: a part of that name\n'])(
    'leaves the stored answer %j in force',
    async (stored) => {
      expect((await prepare(answer(nodes(THREE_MEMBERS, [1]), stored))).questions).toEqual([]);
    },
  );
});

it('advises the line for an option that an error names as data', async () => {
  const folder = writeTree({ 'db1.yml': node(1, THREE_MEMBERS).replace('ttl: 30', 'ttl: $TTL') });
  await expect(resolveChoices({ config: [folder] })).rejects.toHaveProperty(
    'hint',
    expect.stringContaining(`${join(folder, 'audit-answers.yaml')}:\n  --env-file: FILE`),
  );
});

/** Asks about a dead leader, after a change to the source that only Ansible's renderer would make. */
async function askChanged(files: Tree, change: (source: Source) => Source) {
  const { imported: loose } = await readInput(await addAnswers({ paths: [writeTree(files)] }, () => undefined));
  if (!loose) throw new Error('nothing was imported');
  const imported = await importSource(change(loose.source));
  const stack = await parseImported(imported, {});
  const scenario = await loadToRun(await findScenario('leader-kill'), {
    userStack: { ...stack, file: 'cluster' },
    userOptions: { rtoMs: 45_000 },
    consultRules: (one) => applyRules(one, { imported, stack }),
  });
  return findForegone(scenario)?.verdict ?? 'open';
}

describe("a host that has only its inventory's address", () => {
  const narrow = (text: string): string => text.replace('replicator 0.0.0.0/0', 'replicator 10.0.0.0/24');
  const files = Object.fromEntries(Object.entries(nodes(THREE_MEMBERS)).map(([name, text]) => [name, narrow(text)]));
  const addHosts = (source: Source): Source => ({
    ...source,
    launches: source.launches.map((launch, index) => ({
      ...launch,
      host: { name: `db${index + 1}`, addresses: [`192.0.2.1${index + 1}`, `198.18.0.${index + 1}`] },
    })),
  });
  const state = (prefix: string): Tree =>
    answer(files, `cluster:\n  addresses: { db1: ${prefix}1, db2: ${prefix}2, db3: ${prefix}3 }\n`);

  it.for<[string, Tree]>([
    ['inconclusive', files],
    ['open', state('10.0.0.')],
    ['fail', state('192.0.2.1')],
  ])('and a pg_hba for another network is %s', async ([expected, tree]) => {
    expect(await askChanged(tree, addHosts)).toBe(expected);
  });
});

it('predicts the miss of a written ttl before it asks about a missing role', async () => {
  const role = describeGap({ cause: 'role', name: 'acme.postgresql', at: ['site.yml', 2] }, 'cluster');
  const addRole = (source: Source): Source => ({ ...source, differences: [role] });
  expect(await askChanged(nodes(THREE_MEMBERS, [1, 2, 3], { ttl: 100 }), addRole)).toBe('likely-fail');
  expect(await askChanged(nodes(THREE_MEMBERS), addRole)).toBe('inconclusive');
});

it('lets the superuser replicate where the pg_hba is ours', async () => {
  const own = (text: string): string =>
    text.replace(/ {2}pg_hba.*\n/, '').replace('replicator, password: two', 'postgres, password: one');
  const { stack } = await prepare({ 'db1.yml': own(node(1, THREE_MEMBERS)), 'db2.yml': own(node(2, THREE_MEMBERS)) });
  const { topology } = await resolveStack(stack);
  expect(await readFile(topology.composeFile, 'utf8')).toContain('host all,replication all all md5');
});
