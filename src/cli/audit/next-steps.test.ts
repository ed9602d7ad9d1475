import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { writeTree, type Tree } from '../../deployment/sources/testing/write-tree.js';
import { composeVersionOfCommand } from '../../infra/setup/compose-plugin.js';
import { auditFolder, followSteps, type Truth } from './testing/follow-steps.js';

/** Docker Compose itself reads a project's files. */
const lacksCompose = (await composeVersionOfCommand()) === null;

const node = (name: string, scope = 'shop', dcs = 'ttl: 30'): string => `scope: ${scope}
name: ${name}
restapi: { listen: '0.0.0.0:8008', connect_address: '${name}:8008' }
etcd3: { hosts: 'store:2379' }
bootstrap:
  dcs: { ${dcs}, failsafe_mode: true, postgresql: { use_pg_rewind: true } }
  initdb: [data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${name}:5432
  data_dir: /data
  pg_hba: [host all all all trust, host replication all all trust, local all all trust]
  authentication: { superuser: { username: postgres }, replication: { username: copier } }
`;
const NODES = { 'a.yml': node('a'), 'b.yml': node('b') };
const proxy = (check = 'option httpchk GET /primary', b = 'b:5432 check port 8008'): string =>
  `defaults\n  mode tcp\n  default-server on-marked-down shutdown-sessions\nlisten writes\n  bind :5000\n  ${check}\n  server a a:5432 check port 8008\n  server b ${b}\n`;
const mounting = (name: string): string => `image: own, command: patroni /p.yml, volumes: ['./${name}.yml:/p.yml']`;
const spilo = (name: string, scope = 'shop'): string =>
  `image: spilo-17, hostname: ${name}, environment: { SCOPE: ${scope}, ETCD3_HOSTS: 'store:2379' }`;
const DOOR =
  "  door: { image: 'haproxy:3.2', restart: always, volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg'] }\n";
const compose = (define: (name: string) => string, more = ''): string => `services:
  store:
    image: coreos/etcd:v3.5.16
    command: etcd --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://store:2379
  a: { ${define('a')} }
  b: { ${define('b')} }
${more}`;
const SPILO = { 'compose.yaml': compose(spilo, DOOR), 'haproxy.cfg': proxy() };
const tuned = (script: string, tree: Tree = {}): Tree => ({
  ...NODES,
  'compose.yaml': compose(mounting, "  tune: { image: own, command: sh /w/tune.sh, volumes: ['.:/w'] }\n"),
  'tune.sh': `#!/bin/sh\n${script}\n`,
  ...tree,
});
const UNIT = '[Service]\nExecStart=/usr/bin/patroni /etc/patroni.yml\nKillMode=process\nRestart=no\n';
/** With this margin, a watchdog fires before the leader key expires. */
const IN_TIME = 'watchdog: { safety_margin: -1 }\n';
const UNRESTARTED = { 'a.yml': node('a') + IN_TIME, 'b.yml': node('b') + IN_TIME, 'patroni.service': UNIT };
const STRICT_NODE = { 'a.yml': node('a', 'shop', 'ttl: 30, synchronous_mode: true, synchronous_mode_strict: true') };
const SHOWN = { 'notes/now.txt': 'ttl: 120\nloop_wait: 10\nretry_timeout: 10\n' };
const COPIES = { 'notes/a.txt': node('a'), 'notes/b.txt': node('b') };
const ANSWERED = { ...COPIES, 'audit-answers.yaml': '--patroni: [notes/a.txt, notes/b.txt]' };

describe.skipIf(lacksCompose)('each printed step gets further', () => {
  it.each<[string, Tree, Truth, string[]]>([
    ['a watchdog', UNRESTARTED, { answers: { '--watchdog': 'present' } }, ['2 > 0']],
    ['no watchdog', UNRESTARTED, { answers: { '--watchdog': 'absent' } }, ['2 > 1']],
    ['the file of one of five nodes', STRICT_NODE, { answers: { '--nodes': '5' } }, ['2 > 0']],
    ['the file of one of two nodes', STRICT_NODE, { answers: { '--nodes': '2' } }, ['2 > 1']],
    ['the file of the only node', STRICT_NODE, { answers: { '--nodes': '1' } }, ['2 > 1']],
    [
      'a project for each host',
      { 'a.yml': node('a'), 'compose.yaml': `services:\n  a: { ${mounting('a')} }\n` },
      { answers: { '--nodes': '3' } },
      ['2 > 0'],
    ],
    ['an image that writes the files', SPILO, {}, ['2']],
    ['files that are not committed', { 'compose.yaml': compose(mounting) }, {}, ['64']],
    [
      'two clusters in one project',
      { 'compose.yaml': compose(spilo, `  c: { ${spilo('c', 'crm')} }\n  d: { ${spilo('d', 'crm')} }\n`) },
      {},
      ['64 > 2', '64 > 2'],
    ],
    [
      'two scopes in one folder',
      { ...NODES, 'c.yml': node('c', 'crm'), 'd.yml': node('d', 'crm') },
      {},
      ['64 > 0', '64 > 0'],
    ],
    [
      'a cluster in a folder below another',
      { ...NODES, 'haproxy.cfg': proxy('option httpchk GET /health'), 'lab/a.yml': node('a'), 'lab/b.yml': node('b') },
      {},
      ['64 > 1', '64 > 0'],
    ],
    ['a script that only the hosts show', { ...NODES, 'db.pp': "class { 'patroni': ttl => 9 }\n" }, {}, ['2']],
  ])('with %s', async (_name, tree, truth, ways) => {
    expect((await followSteps(writeTree(tree), truth)).toSorted()).toEqual(ways.toSorted());
  });

  const examples = fileURLToPath(new URL('../../../compose/examples', import.meta.url));
  it.each(readdirSync(examples).filter((name) => name !== 'failover-tests'))('in the example %s', async (name) => {
    const root = writeTree({});
    cpSync(join(examples, name), root, { recursive: true });
    expect(await followSteps(root, {})).toHaveLength(1);
  });

  it.each(['autobase', 'pigsty', 'percona', 'patroni'])('with no step left in the example %s', async (name) => {
    const root = join(examples, name);
    const accepted = ['no-failsafe', 'single-proxy'].flatMap((rule) => ['--accept', `${rule}=as published`]);
    expect(await followSteps(root, {}, [root, ...accepted])).toEqual(['0']);
  });
});

describe.skipIf(lacksCompose)('files that the user gives', () => {
  const BROKEN = proxy('option httpchk GET /health');
  const hidden = (name: string): string =>
    `image: shop/patroni, environment: { PATRONI_NAME: ${name}, PATRONI_SCOPE: shop }`;
  const answer = (project: string, change: (text: string) => string): Tree => ({
    ...ANSWERED,
    'compose.yaml': project,
    'notes/a.txt': change(node('a')),
    'notes/b.txt': change(node('b')),
  });
  const dropAddress = (text: string): string => text.replace(/^ {2}connect_address.*\n/m, '');

  it.each<[string, Tree, number]>([
    ['an image that writes them', { ...SPILO, ...ANSWERED }, 0],
    ['files that are not committed', { ...ANSWERED, 'compose.yaml': compose(mounting) }, 0],
    ['one such file', { ...ANSWERED, 'compose.yaml': compose(mounting), 'a.yml': node('a') }, 0],
    ['a broken proxy', { ...ANSWERED, 'compose.yaml': compose(mounting, DOOR), 'haproxy.cfg': BROKEN }, 1],
    [
      "a proxy's file",
      {
        ...NODES,
        'compose.yaml': compose(mounting, DOOR),
        'notes/door.txt': BROKEN,
        'audit-answers.yaml': '--haproxy: notes/door.txt',
      },
      1,
    ],
    [
      'an edit with an unknown value',
      tuned('patronictl edit-config --force -s ttl=$(cat /ttl)', {
        ...SHOWN,
        'audit-answers.yaml': '--show-config: notes/now.txt',
      }),
      1,
    ],
    ['an address that the image may set', answer(compose(hidden), dropAddress), 2],
    ['an address that nothing sets', answer(compose(mounting), dropAddress), 1],
    ['a tag, which no variable sets', answer(compose(hidden), (text) => `${text}tags: { nofailover: true }\n`), 1],
    [
      'a script that writes them',
      {
        ...ANSWERED,
        'compose.yaml': compose(() => "image: own, command: sh /start, volumes: ['./start:/start']"),
        start: `#!/bin/sh\ncat > /p.yml <<END\n${node('${OWN_NAME}')}END\nexec patroni /p.yml\n`,
      },
      0,
    ],
  ])('are judged with %s', async (_name, tree, code) => {
    const { exitCode, stdout } = await auditFolder([writeTree(tree)]);
    expect(exitCode, stdout).toBe(code);
  });

  it("tell which of the project's services are the DCS", async () => {
    const project = compose(hidden, '  keys: { image: consul, command: agent -server -bootstrap }\n');
    const tree = answer(project, (text) => text.replace(/etcd3.*/, "consul: { host: 'keys:8500' }"));
    const { result } = await auditFolder([writeTree(tree)]);
    expect(result.warnings.map(({ rule }) => rule)).toContain('small-dcs');
  });
});

it('advises no drill for a custom_conf that it lacks', async () => {
  const tree = { ...NODES, 'a.yml': `${node('a')}  custom_conf: /absent/own.conf\n` };
  const { result } = await auditFolder([writeTree(tree)]);
  expect(result.questions?.commands).toEqual([
    { command: 'patroni-chaos audit --ssh HOSTS --static --rto 60s', breaksCluster: false },
  ]);
});

describe.skipIf(lacksCompose)('an unread image of the database', () => {
  it.each([
    [proxy('option httpchk GET /health'), 'writes-to-replicas'],
    [proxy('mode http\n  option httpchk GET /primary'), 'proxy-mode'],
    [proxy(undefined, 'b:5432'), 'write-servers'],
    [proxy('option httpchk GET /primary\n  default-server inter 60s'), 'slow-failover'],
  ])('hides no mistake in haproxy.cfg (%#)', async (text, rule) => {
    const { exitCode, result } = await auditFolder([writeTree({ ...SPILO, 'haproxy.cfg': text })]);
    expect([exitCode, result.objectives[0]?.ruledOutBy]).toEqual([1, [rule]]);
  });

  it('may move the port that HAProxy checks, and is not advised for acceptance', async () => {
    const root = writeTree({ ...SPILO, 'haproxy.cfg': proxy(undefined, 'b:5432 check port 8009') });
    const { exitCode, stdout } = await auditFolder([root]);
    expect([exitCode, stdout.includes('--accept')]).toEqual([2, false]);
    expect(stdout).toContain(`\npatroni-chaos audit --compose ${root}/compose.yaml --static --rto 60s\n`);
  });

  it('does not overrule the dynamic configuration in force', async () => {
    const root = writeTree({ ...SPILO, ...SHOWN });
    expect((await auditFolder([root, '--show-config', join(root, 'notes/now.txt')])).exitCode).toBe(1);
  });
});

it.skipIf(lacksCompose)('does not take the name of another service for that of a node', async () => {
  const audit = (b: string) =>
    auditFolder([
      writeTree({
        ...NODES,
        'compose.yaml': compose(mounting, DOOR),
        'haproxy.cfg': proxy(undefined, `${b}:5432 check port 8008`),
      }),
    ]);
  expect([(await audit('b')).exitCode, (await audit('store')).exitCode]).toEqual([0, 2]);
});

it.skipIf(lacksCompose).each([
  ['case "$1" in\n  # the DCS\n  etcd|zoo*) exec "$@" ;;\nesac\nexec patroni /p.yml', 0],
  ['case ${1:-} in\n  etcd)\n    exec "$@"\n    ;;\n  *) exec patroni /p.yml ;;\nesac', 0],
])('follows only the branch of an entrypoint that a service takes (%#)', async (script, code) => {
  const shared = "image: own, entrypoint: [sh, /start], volumes: ['./start:/start'";
  const project = compose((name) => `${shared}, './${name}.yml:/p.yml']`).replace(
    'image: coreos/etcd:v3.5.16',
    "image: own\n    entrypoint: [sh, /start]\n    volumes: ['./start:/start', './a.yml:/p.yml']",
  );
  const { exitCode, stdout } = await auditFolder([
    writeTree({ ...NODES, 'compose.yaml': project, start: `#!/bin/sh\n${script}\n` }),
  ]);
  expect([exitCode, stdout.includes('small-dcs')]).toEqual([code, true]);
});

describe.skipIf(lacksCompose)('a command that changes the dynamic configuration', () => {
  const SLOW = {
    'slow.json': '{\n"loop_wait": 5, "failsafe_mode": true, "postgresql": {"use_pg_rewind": true},\n"ttl": 120\n}',
  };
  it.each<[string, number, string | undefined]>([
    ['patronictl -c /p.yml edit-config shop --force -s ttl=120', 1, 'tune.sh:2'],
    ['su postgres -c "patronictl edit-config --force --set=ttl=120 -p work_mem=$(nproc)MB"', 1, 'tune.sh:2'],
    ['patronictl edit-config --force --apply /w/slow.json', 1, 'slow.json:3'],
    [`curl -sXPATCH -d '{"ttl": 120}' http://a:8008/config`, 1, 'tune.sh:2'],
    ['patronictl edit-config --force -s ttl=120\npatronictl edit-config --force -s ttl=', 0, undefined],
    ['patronictl edit-config --force -s ttl=25 --replace /w/slow.json', 0, undefined],
    ['patronictl edit-config crm --force -s ttl=120', 0, undefined],
    ['if ready; then patronictl edit-config --force -s ttl=25; fi', 0, undefined],
    ['patronictl edit-config --force --apply /elsewhere.yml', 2, undefined],
    ['patronictl edit-config -s ttl=120', 2, undefined],
  ])('%s gives the exit code %i', async (script, code, at) => {
    const { exitCode, result, stdout } = await auditFolder([
      writeTree(tuned(script, script.includes('slow.json') ? SLOW : {})),
    ]);
    const slow = result.warnings.find(({ rule }) => rule === 'slow-failover');
    expect([exitCode, slow?.at?.replace(/.*\//, '')]).toEqual([code, at]);
    expect(stdout).not.toContain('--accept');
  });

  it('leaves the verdict open beside a file of dynamic settings that it does not name', async () => {
    const { exitCode } = await auditFolder([writeTree(tuned('patronictl edit-config --force -s ttl=25', SLOW))]);
    expect(exitCode).toBe(2);
  });

  it('has a fix that names its line, and opens with a stored acceptance', async () => {
    const tree = tuned('patronictl edit-config --force -s ttl=120', { 'audit-answers.yaml': 'edit-config: ours\n' });
    const { exitCode, result } = await auditFolder([writeTree(tree)]);
    expect([exitCode, result.unmatchedAcceptances]).toEqual([1, ['edit-config']]);
    expect(result.remedies.byHand.join()).toMatch(/`ttl: \d+`, at \S*tune.sh:2 \(a command sets it/);
    expect(result.runbook?.warningsAfter?.map(({ rule }) => rule)).not.toContain('slow-failover');
  });
});

describe.skipIf(lacksCompose)('an unknown with few values', () => {
  const MAYBE = 'if ready; then patronictl edit-config --force -s ttl=120; fi';
  it.each<[Tree, string]>([
    [UNRESTARTED, 'met with a watchdog device, and missed without a watchdog device'],
    [STRICT_NODE, 'met with 3 or more nodes, and missed with 2 nodes'],
    [{ ...NODES, 'b.yml': node('b', 'shop', 'ttl: 90') }, 'met if a has made the cluster, and missed if b has made'],
    [tuned(MAYBE), 'met if edit-config does not run, and missed if edit-config runs'],
  ])('has both results where they differ (%#)', async (tree, text) => {
    const { exitCode, result } = await auditFolder([writeTree(tree)]);
    expect(exitCode).toBe(2);
    expect(result.objectives.flatMap(({ alternatives }) => alternatives ?? [])).toEqual([
      expect.stringContaining(text),
    ]);
  });

  it('decides where none of them misses the objective', async () => {
    expect((await auditFolder([writeTree({ ...NODES, 'b.yml': node('b', 'shop', 'ttl: 31') })])).exitCode).toBe(0);
  });

  it('decides where all of them miss the objective', async () => {
    const slow = { 'a.yml': node('a', 'shop', 'ttl: 90'), 'b.yml': node('b', 'shop', 'ttl: 90') };
    expect((await auditFolder([writeTree(tuned(MAYBE, slow))])).exitCode).toBe(1);
  });
});

describe('the file of answers', () => {
  it('yields to the command line', async () => {
    const root = writeTree({ 'a.yml': node('a'), 'audit-answers.yaml': '--nodes: 1\nunbounded-slots: we know\n' });
    const { exitCode, result } = await auditFolder([root, '--nodes', '2']);
    expect([exitCode, result.warnings.at(-1)?.accepted]).toEqual([0, 'we know']);
  });

  it.each([
    ['--watchdog: present|absent', ':1:13: --watchdog: expected present or absent'],
    ['--node: 3', ':1:1: expected the option of a fact, got --node: did you mean --nodes?'],
    ['nodes: 3', ':1:1: expected a fact with the dashes of its option, --nodes'],
    ['--nodes:', ':1:9: --nodes: expected a value'],
    ['--running etcd: VERSION', ':1:17: --running etcd: expected full versions'],
    ['--extra-vars use_tls: VALUE', ':1:23: --extra-vars use_tls: expected a name with its true value'],
    ['--patroni: [FILE, FILE]', ':1:12: --patroni: expected a file'],
    ['--nodes: 1', 'expected --nodes of at least 2'],
  ])('refuses %s', async (line, message) => {
    const root = writeTree(NODES);
    writeFileSync(join(root, 'audit-answers.yaml'), line);
    await expect(auditFolder([root])).rejects.toThrow(message);
  });
});

it('takes an old PostgreSQL for no sign of an old Patroni', async () => {
  const timers = 'ttl: 30, retry_timeout: 30';
  const root = writeTree({ 'a.yml': node('a', 'shop', timers), 'b.yml': node('b', 'shop', timers) });
  expect((await auditFolder([root, '--running', 'postgresql=15'])).exitCode).toBe(0);
});
