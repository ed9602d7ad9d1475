import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { UsageError } from '../../../core/errors.js';
import { importWithDefaults } from '../import-stack.js';
import { writeTree, type Tree } from '../testing/write-tree.js';
import { findSources, type FileOptions } from './find-sources.js';
import { recognise } from './recognise.js';

const node = (n: number, scope = 'shop', name = `db${n}`): string => `scope: ${scope}
name: ${name}
restapi:
  connect_address: 192.0.2.${n}:8008
etcd3:
  host: 192.0.2.21:2379
postgresql:
  connect_address: 192.0.2.${n}:5432
  data_dir: /data
`;
const nodes = (folder = '', scope = 'shop'): Tree =>
  Object.fromEntries([1, 2, 3].map((n) => [`${folder}db${n}.yml`, node(n, scope)]));
const DEFAULTS = 'global\n  maxconn 100\ndefaults\n  mode tcp\n';
const port = (name: string, bind: string, path: string): string =>
  `listen ${name}\n  bind ${bind}\n  option httpchk GET ${path}\n  server db1 192.0.2.1:5432 check port 8008\n`;
const HAPROXY = DEFAULTS + port('writes', ':5000', '/primary');
const PGBOUNCER = '[databases]\n* = host=127.0.0.1\n[pgbouncer]\nlisten_port = 6432\n';
const KEEPALIVED = 'vrrp_instance a {\n  virtual_ipaddress {\n    192.0.2.100\n  }\n}\n';
const ETCD_UNIT = '[Service]\nExecStart=/usr/bin/etcd --name e1 \\\n  --initial-cluster e1=http://192.0.2.21:2380\n';
const NODES = ['patroni db1.yml', 'patroni db2.yml', 'patroni db3.yml'];

/** What is found in a folder, with paths below it. */
async function found(tree: Tree | string, options: (root: string) => FileOptions = () => ({})) {
  const root = typeof tree === 'string' ? tree : writeTree(tree);
  const short = (text: string): string => text.replaceAll(`${root}/`, '').replaceAll(root, '.');
  const { sources, files } = await findSources({ paths: [root], ...options(root) }).catch((error: unknown) => {
    const { message, hint = '' } = error as UsageError;
    throw new Error(short(`${message} ${hint}`).replaceAll(/\s+/g, ' '));
  });
  return {
    sources,
    others: files.others,
    taken: files.taken.map(({ kind, path, copyOf, includedBy }) =>
      short(`${kind} ${path}${copyOf ? ` = ${copyOf}` : ''}${includedBy ? ` < ${includedBy}` : ''}`),
    ),
    left: files.left.map(({ path, why }) => short(`${path}: ${why}`)),
  };
}

describe('a file is known by its content', () => {
  const KINDS = [
    ['patroni', node(1)],
    ['patroni', JSON.stringify({ scope: 'a', restapi: {}, postgresql: {} })],
    ['patroni', node(1).replace(/^/gm, '  ')],
    ['showConfig', 'loop_wait: 10\npostgresql:\n  use_slots: true\nttl: 30\n'],
    ['haproxy', HAPROXY],
    ['haproxy', HAPROXY.replace(/^ +/gm, '')],
    ['pgbouncer', PGBOUNCER],
    ['etcd', 'name: e1\ninitial-cluster: e1=http://192.0.2.21:2380\n'],
    ['etcd', 'ETCD_NAME="e1"\nETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\n'],
    ['etcd', ETCD_UNIT],
    ['etcd', '[Service]\nEnvironment="ETCD_INITIAL_CLUSTER=e1=http://e1:2380"\nExecStart=/usr/bin/etcd\n'],
    ['keepalived', `! Configuration File\n${KEEPALIVED}`],
    ['vipManager', 'ip: 192.0.2.100\ntrigger-key: /service/shop/leader\n'],
    ['vipManager', 'ip: 192.0.2.100\nkey: /service/shop/leader\nnodename: db1\n'],
    ['vipManager', 'VIP_IP=192.0.2.100\nVIP_KEY=/service/shop/leader\n'],
    ['envFile', 'export PATRONI_NAME=db1\n'],
  ];

  it.each(KINDS)('%s: %j', (kind, text) => {
    for (const name of ['a', 'a.txt', 'a.cfg', 'a.yml']) expect(recognise(name, text)).toEqual({ kind });
  });

  it.each([
    ['readme.md', `# Set-up\n\n\`\`\`yaml\n${node(1)}\`\`\`\n`, 'a script or a document with settings in it'],
    ['set-up.sh', `cat > patroni.yml <<EOF\n${node(1)}EOF\n`, 'a script or a document with settings in it'],
    ['patroni.yml', '- hosts: patroni\n  tasks: []\n', 'an Ansible playbook'],
    ['site.yml', '---\n# Roles\n- name: patroni\n  hosts: all\n', 'an Ansible playbook'],
    ['config.yml', 'contact_links:\n- name: Ask about patroni\n', undefined],
    ['all.yml', 'patroni_ttl: 30\nsynchronous_mode: true\n', 'variables of Ansible'],
    ['map.yml', `kind: ConfigMap\ndata:\n  haproxy.cfg: |\n${HAPROXY.replace(/^/gm, '    ')}`, 'a Kubernetes manifest'],
    ['etcd.service', '[Service]\nExecStart=/usr/bin/etcd --config-file /etc/etcd.yml\n', 'a unit of systemd'],
    ['nginx.conf', 'server {\n  listen 80;\n  log on;\n}\n', undefined],
    ['hosts.ini', '[pgbouncer]\ndb1 ansible_host=192.0.2.1\n[databases]\ndb1\n', undefined],
    [
      'patronictl.yaml',
      'scope: shop\netcd3:\n  host: a\nrestapi:\n  cafile: a\n',
      'a script or a document with settings in it',
    ],
    ['patch.json', '{"synchronous_mode": true}', undefined],
  ])('and %s is none of ours', (name, text, why) => {
    const what = recognise(name, text);
    expect(what && ('why' in what ? what.why : what.kind)).toBe(why);
  });

  it('whatever comments and empty lines it has', async () => {
    const noise = fc.constantFrom('', '   ', '# listen a', '# scope: b', '#[pgbouncer]', '# ETCD_NAME=a');
    const kinds = fc.constantFrom(...KINDS.filter(([, text]) => !text?.startsWith('{')));
    const property = fc.property(kinds, fc.array(fc.tuple(fc.nat(), noise)), ([kind, text = ''], insertions) => {
      const lines = text.split('\n');
      for (const [at, line] of insertions) lines.splice(at % lines.length, 0, line);
      expect(recognise('a', lines.join('\n'))).toEqual({ kind });
    });
    await fc.assert(property, { seed: 88, numRuns: 300 });
  });

  it('beside a log of blank lines', { timeout: 5000 }, async () => {
    expect((await found({ a: node(1), 'server.log': '\n'.repeat(120_000) })).taken).toEqual(['patroni a']);
  });

  it('also with a byte-order mark, and with the ends of lines of Windows', async () => {
    const text = Buffer.from(`\ufeff${node(1).replaceAll('\n', '\r\n')}`);
    expect((await found({ a: text })).taken).toEqual(['patroni a']);
  });

  it.each([
    ['db3.yml', node(3).replace('  data_dir', '\tdata_dir'), /db3\.yml:9:\d+: /],
    ['db3.yml', `[sudo] password for admin: \n${node(3)}`, /db3\.yml:1:\d+: /],
    ['db3.yml', Buffer.from(node(3), 'utf16le'), /db3\.yml:1:1: .* in UTF-8, .* UTF-16/],
    ['haproxy.cfg', Buffer.from('\ufeffglobal\n', 'utf16le'), /haproxy\.cfg:1:1: .* UTF-16/],
    ['db3.yml', node(3) + '# padding\n'.repeat(120_000), /db3\.yml:1:1: .* at most 1 MiB/],
    ['patroni3.yml', '', /patroni3\.yml:1:1: expected a patroni.yml/],
    ['pgbouncer.ini', PGBOUNCER.replace('[pgbouncer]', '[pgbouncr]'), /pgbouncer\.ini:\d+:\d+: /],
    ['.env', 'PATRONI_SCOPE="shop\n', /\.env:1:1: expected a closing quote/],
  ])('and a broken %s is refused at its line (%#)', async (name, text, message) => {
    const reading = found({ ...nodes(), [name]: text }).then(({ sources }) => importWithDefaults(sources));
    await expect(reading).rejects.toThrow(message);
  });
});

describe('the walk', () => {
  it('skips what tools keep, and survives links, pipes and binaries', async () => {
    const skipped = ['.git/a.yml', 'node_modules/x/a.yml', 'reports/1/a.yml', 'data/a.yml'];
    const root = writeTree({
      ...nodes(),
      ...Object.fromEntries(skipped.map((path) => [path, node(9)])),
      ...{ 'reports/1/request.json': '', 'reports/1/stack.yaml': '', 'data/PG_VERSION': '17' },
      'a/image.png': Buffer.alloc(3_000_000),
    });
    symlinkSync('..', join(root, 'a/loop'));
    symlinkSync('../db1.yml', join(root, 'a/link.yml'));
    symlinkSync('self', join(root, 'a/self'));
    symlinkSync(writeTree({ 'a.yml': node(9) }), join(root, 'a/far'));
    execFileSync('mkfifo', [join(root, 'a/pipe.yml')]);
    expect(await found(root)).toMatchObject({
      taken: NODES,
      left: ['a/far: a link to a folder elsewhere; name it to have it read', 'a/self: a broken link'],
      others: 1,
    });
  });

  it('takes a file once, however often it is named', async () => {
    const options = (root: string) => ({
      paths: [root, join(root, 'db1.yml'), root],
      patroni: [join(root, 'db3.yml')],
    });
    const { sources, taken } = await found(nodes(), options);
    expect(taken).toEqual(NODES);
    expect((await importWithDefaults(sources)).stack.nodes).toBe(3);
  });

  it('says which of the named files it has left, and refuses one that is not there', async () => {
    const root = writeTree({ ...nodes(), 'notes.txt': 'hello' });
    const { left } = await found(root, () => ({ paths: [join(root, 'db1.yml'), join(root, 'notes.txt')] }));
    expect(left).toEqual(["notes.txt: not a file of the cluster's programs"]);
    await expect(found(root, () => ({ paths: [join(root, 'db4.yml')] }))).rejects.toThrow(
      'db4.yml, which is not there',
    );
  });
});

describe('nodes', () => {
  const directory = (n: number): Tree => ({
    [`db${n}/10-base.yml`]: 'scope: shop\nbootstrap:\n  dcs:\n    ttl: 44\npostgresql:\n  data_dir: /data\n',
    [`db${n}/20-host.yml`]: `name: db${n}\nrestapi:\n  connect_address: 192.0.2.${n}:8008\n`,
    [`db${n}/30-tags.yml`]: `tags:\n  nosync: ${n === 2}\n`,
  });

  it("may each have Patroni's configuration directory", async () => {
    const { stack } = await importWithDefaults((await found({ ...directory(1), ...directory(2) })).sources);
    expect(stack).toMatchObject({ nodes: 2, patroni: { ttl: 44 } });
    expect(stack.tags).toEqual({ patroni1: { nosync: false }, patroni2: { nosync: true } });
  });

  it('have the unit and the pg_hba.conf that lie with them', async () => {
    const hba = 'host all all all md5\n';
    const unit = '[Service]\nExecStart=/usr/bin/patroni /etc/patroni.yml\n';
    const { sources, left } = await found({
      ...nodes(),
      'pg_hba.conf': hba,
      'dev/pg_hba.conf': hba,
      'a.service': unit,
    });
    expect(sources.found?.patroni?.map(({ length }) => length)).toEqual([3, 3, 3]);
    expect(left).toEqual(['dev/pg_hba.conf: no file says which node has it']);
  });

  it('may each have variables in their own folder', async () => {
    const host = (n: number): Tree => ({
      [`db${n}/etc/patroni/patroni.yml`]: `${node(n)}tags:\n  nosync: \${FAR}\n`,
      [`db${n}/etc/default/patroni`]: `FAR=${n === 2}\n`,
    });
    const { stack } = await importWithDefaults((await found({ ...host(1), ...host(2) })).sources);
    expect(stack.tags).toEqual({ patroni1: { nosync: false }, patroni2: { nosync: true } });
  });

  it.each([
    ['scope', node(3, 'shopp')],
    ['name', node(3, 'shop', 'db2')],
  ])('stay one cluster where one has a wrong %s, which the rules name', async (_what, text) => {
    expect((await found({ ...nodes(), 'db3.yml': text })).taken).toEqual(NODES);
  });
});

describe('several clusters', () => {
  const two = {
    ...nodes('prod/'),
    ...nodes('test/', 'lab'),
    'prod/a.cfg': HAPROXY,
    'test/a.cfg': `${HAPROXY}  retries 1`,
  };

  it.each<[Tree, string]>([
    [two, 'got those of 2: . --cluster shop . --cluster lab Give one of these lines'],
    [{ ...nodes('prod/'), ...nodes('test/') }, 'got those of 2: prod test Give one of these lines'],
    [{ ...nodes('prod/'), 'dev/db.yml': node(1, 'dev') }, '--cluster dev . --cluster shop'],
    [{ 'a.yml': node(1, 'a'), 'b.yml': node(2, 'b') }, '--cluster a . --cluster b'],
  ])('are refused, with what to do (%#)', async (tree, message) => {
    await expect(found(tree)).rejects.toThrow(message);
  });

  it('are told apart by --cluster, with the files nearest to each', async () => {
    const { taken, left } = await found(two, () => ({ cluster: 'lab' }));
    expect(taken).toEqual([...NODES.map((one) => one.replace(' ', ' test/')), 'haproxy test/a.cfg']);
    expect(left).toContain('prod/a.cfg: of another cluster');
    await expect(found(two, () => ({ cluster: 'x' }))).rejects.toThrow('There are: shop, lab.');
  });
});

describe('copies', () => {
  const onHosts = (name: string, ...texts: string[]): Tree => ({
    ...nodes(),
    ...Object.fromEntries(texts.map((text, index) => [`lb${index + 1}/${name}`, text])),
  });
  const bound = (address: string): string => HAPROXY.replace(':5000', `${address}:5000`);

  it('are all passed on, whether they differ or not', async () => {
    const tree = onHosts('haproxy.cfg', HAPROXY, HAPROXY, HAPROXY.replace('/primary', '/health'));
    const { taken, sources } = await found({
      ...tree,
      ...onHosts('pgbouncer.ini', PGBOUNCER, `${PGBOUNCER}pool_mode = transaction`),
    });
    expect(taken.slice(4, 6)).toEqual(['haproxy lb2/haproxy.cfg = lb1/haproxy.cfg', 'haproxy lb3/haproxy.cfg']);
    const programs = (await importWithDefaults(sources)).source.launches.map(({ program }) => program);
    expect(programs.slice(3)).toEqual(['haproxy', 'haproxy', 'haproxy', 'pgbouncer', 'pgbouncer']);
  });

  it('are left where an option chooses one', async () => {
    const tree = onHosts('haproxy.cfg', HAPROXY, bound('192.0.2.32'));
    const { taken, left } = await found(tree, (root) => ({ haproxy: [join(root, 'lb2/haproxy.cfg')] }));
    expect([taken[3], ...left]).toEqual(['haproxy lb2/haproxy.cfg', 'lb1/haproxy.cfg: --haproxy names another']);
  });

  it('of another name are left and listed, as is the proxy of another service', async () => {
    const web = `${DEFAULTS}listen web\n  bind :80\n  server a 192.0.2.9:80\n`;
    const tree = { ...nodes(), 'haproxy.cfg': HAPROXY, 'first.cfg': bound('192.0.2.31'), 'web/haproxy.cfg': web };
    expect((await found(tree)).left).toEqual([
      'web/haproxy.cfg: an HAProxy without a port for PostgreSQL',
      'first.cfg: it differs from haproxy.cfg; name the files that run',
    ]);
  });

  it('may each have a conf.d', async () => {
    const reads = port('reads', ':5001', '/replica');
    const { taken } = await found({
      ...onHosts('haproxy.cfg', HAPROXY, HAPROXY),
      ...onHosts('conf.d/a.cfg', reads, reads),
    });
    expect(taken.slice(3, 5)).toEqual(['haproxy lb1/haproxy.cfg', 'haproxy lb1/conf.d/a.cfg']);
    expect(taken.slice(5).map((one) => one.includes(' = '))).toEqual([true, true]);
  });
});

it('takes an included file only through the one that includes it', async () => {
  const { taken, sources } = await found({
    ...nodes(),
    'keepalived.conf': 'include /etc/keepalived/conf.d/*.conf\n',
    'conf.d/a.conf': KEEPALIVED,
    'pgbouncer.ini': `${PGBOUNCER}%include more.ini\n`,
    'more.ini': '[pgbouncer]\npool_mode = transaction\n',
  });
  expect(taken.slice(3)).toEqual([
    'pgbouncer pgbouncer.ini',
    'pgbouncer more.ini < pgbouncer.ini',
    'keepalived keepalived.conf',
    'keepalived conf.d/a.conf < keepalived.conf',
  ]);
  expect(sources.found?.keepalived).toHaveLength(1);
});

it("takes etcd's unit and its variables as one member", async () => {
  const unit = `${ETCD_UNIT}EnvironmentFile=/etc/etcd.conf\n`;
  const variables = 'ETCD_LISTEN_CLIENT_URLS=http://192.0.2.21:2379\n';
  const { taken, sources } = await found({ ...nodes(), 'etcd.service': unit, 'etcd.conf': variables });
  expect(taken.slice(3)).toEqual(['etcd etcd.conf', 'etcd etcd.service']);
  expect((await importWithDefaults(sources)).stack.programs?.map(({ program }) => program)).toEqual(['etcd']);
});

describe('templates, examples and backups', () => {
  const LOOP = `${node(1)}{% for tag in tags %}\n`;

  it('are left beside the files that run', async () => {
    const drafts = { 'db1.yml.before-1a2b3c': node(1), 'a.j2': node(1), 'b.yml': LOOP, 'haproxy.cfg.example': HAPROXY };
    const { taken, left } = await found({ ...nodes(), ...drafts });
    expect(taken).toEqual(NODES);
    expect(left.map((one) => one.split(';')[0])).toEqual([
      'a.j2: a template',
      'b.yml: a template with loops or conditions',
      'db1.yml.before-1a2b3c: a backup',
      'haproxy.cfg.example: an example',
    ]);
  });

  it('are read where there is nothing else, with their variables', async () => {
    const text = `${node(1)}bootstrap:\n  dcs:\n    ttl: \${TTL}\n`;
    const { sources } = await found({ 'patroni.yml.tmpl': text, '.env.example': 'TTL=44\n', 'web/.env': 'PORT=80\n' });
    expect((await importWithDefaults(sources)).stack.patroni).toMatchObject({ ttl: 44 });
  });

  it.each<[Tree, RegExp]>([
    [{ 'patroni.yml.j2': LOOP, 'haproxy.cfg': HAPROXY }, /patroni.yml.j2:10:1: .* template.* --inventory/],
    [{ 'values.yaml': 'replicaCount: 3\npatroni: {}\n' }, /values.yaml: a file of a Helm chart .*--kube/],
    [{ 'keepalived.conf': KEEPALIVED }, /expected a patroni.yml .* keepalived.conf: it shows no Patroni .*--ssh/],
  ])('and no cluster get a message that says what to do (%#)', async (tree, message) => {
    await expect(found(tree)).rejects.toThrow(message);
  });
});

it('refuses env files that disagree, until an option chooses', async () => {
  const tree = { 'db1.yml': node(1, '${SCOPE}'), 'prod.env': 'SCOPE=shop\n', 'test.env': '\nSCOPE=lab\n' };
  await expect(found(tree)).rejects.toThrow('test.env:2:1: expected one value for SCOPE, got another than in prod.env');
  const { taken, left } = await found(tree, (root) => ({ envFile: [join(root, 'prod.env')] }));
  expect([taken[1], ...left]).toEqual(['envFile prod.env', 'test.env: --env-file chooses prod.env']);
});

it('fills in the placeholders of every kind of file, on each host with its own variables', async () => {
  const host = (n: number): Tree => ({
    [`lb${n}/.env`]: `PRIORITY=10${n}\n`,
    [`lb${n}/keepalived.conf`]: KEEPALIVED.replace('{', '{\n  virtual_router_id 51\n  priority ${PRIORITY}'),
  });
  const tree = {
    ...nodes(),
    ...host(1),
    ...host(2),
    '.env': 'TTL=44\nMAXCONN=321\nPOOL=17\nELECTION=2500\nINTERVAL=750\n',
    'config.yml': 'ttl: ${TTL}\nloop_wait: 5\n',
    'haproxy.cfg': HAPROXY.replace('100', '__MAXCONN__'),
    'pgbouncer.ini': `${PGBOUNCER}default_pool_size = \${POOL}\n`,
    'etcd.yml': 'name: e1\ninitial-cluster: e1=http://192.0.2.21:2380\nelection-timeout: ${ELECTION}\n',
    'vip.yml':
      'ip: 192.0.2.101\nnetmask: 24\ninterface: eth0\ntrigger-key: /service/shop/leader\ninterval: ${INTERVAL}\n',
  };
  const { stack } = await importWithDefaults((await found(tree)).sources);
  expect(stack).toMatchObject({ patroni: { ttl: 44 }, settings: { etcdElectionMs: 2500 } });
  const texts = [stack.haproxy, ...(stack.programs ?? []).map(({ file }) => file)].join('\n');
  for (const line of [/maxconn 321/, /pool_size = 17/, /priority 101/, /priority 102/, /interval: 750/])
    expect(texts).toMatch(line);
});

describe('a file that is left', () => {
  const cluster = { ...nodes(), 'db1.yml': `${node(1)}bootstrap:\n  dcs:\n    ttl: 30\n    failsafe_mode: true\n` };
  const SCRIPT = `cat > /etc/p.yml <<E\n${node(1)}E\n`;

  it.each([
    ['timers.yml', 'ttl: 25\nloop_wait: 4\n', undefined],
    ['app.yml', 'ttl: 60\npostgresql:\n  host: a\n', undefined],
    ['db2-old.yml', node(2), undefined],
    ['vip-db2.yml', '', undefined],
    ['notes.md', SCRIPT, undefined],
    ['alerts.yml', 'kind: PrometheusRule\nexpr: patroni_primary\n', undefined],
    ['db2-tuned.yml', node(2), '--ssh HOSTS'],
    ['db4.yml', '', '--ssh HOSTS'],
    ['install.sh', SCRIPT, '--ssh HOSTS'],
    ['db.pp', "class { 'patroni': ttl => 9 }\n", '--ssh HOSTS'],
    ['default.rb', "template '/etc/patroni.yml' do\nend\n", '--ssh HOSTS'],
    ['live.yml.j2', 'ttl: 9\nloop_wait: 2\n{% if a %}\n', '--show-config FILE'],
    ['pods.yml', 'kind: StatefulSet\nspec:\n  image: patroni\n', '--kube NAMESPACE/CLUSTER'],
  ])('is named, and is a difference if it may overrule the others: %s', async (name, text, option) => {
    const { taken, left, sources } = await found({ ...cluster, [name]: text });
    expect([taken, left.map((one) => one.split(':')[0])]).toEqual([NODES, [name]]);
    expect(sources.differences ?? []).toMatchObject(option ? [{ kind: 'unread', name, option }] : []);
  });

  it("allows no verdict if it has Patroni's only settings", async () => {
    await expect(found({ 'install.sh': SCRIPT, 'haproxy.cfg': HAPROXY })).rejects.toThrow(
      /install.sh: a script.*--ssh/,
    );
  });
});
