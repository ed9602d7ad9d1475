import { describe, expect, it } from 'vitest';
import { isHarmless } from '../../../cluster/topology/changes.js';
import { parsePgbouncerConfig } from '../../../cluster/components/pgbouncer/config-file.js';
import { readCompose } from '../../../cluster/topology/compose-services.js';
import { wayOf } from '../../../cluster/topology/programs/way.js';
import { topologyOf } from '../../../cluster/topology/topology.js';
import { pick, seededRandom } from '../../../core/random.js';
import { stackFrom } from '../../../scenario/file/stack-file.js';
import { translateValue } from './values.js';
import { importTexts } from '../../sources/testing/import-texts.js';
import { renderStack } from '../../sources/write-stack.js';

const NODES = [1, 2, 3];
const ON_NODES = ['patroni1', 'patroni2', 'patroni3'];

const patroni = (node: number): string => `scope: shop
name: db${node}
restapi: { listen: '0.0.0.0:8008', connect_address: '192.0.2.1${node}:8008' }
etcd3: { hosts: '192.0.2.21:2379' }
postgresql:
  listen: 0.0.0.0:5432
  connect_address: 192.0.2.1${node}:5432
  authentication: { superuser: { username: postgres }, replication: { username: repl } }
  parameters: { unix_socket_directories: /var/run/postgresql }
`;

const haproxy = (port: number): string =>
  Object.entries({ 5000: 'primary', 5001: 'replica' })
    .map(([bound, path]) => {
      const servers = NODES.map((node) => `server db${node} 192.0.2.1${node}:${port} check port 8008\n`);
      return `listen ${path}\nbind :${bound}\noption httpchk GET /${path}\n${servers.join('')}`;
    })
    .join('');

const ini = (entries: string, parameters = ''): string =>
  `[databases]\n${entries}\n[pgbouncer]\nlisten_addr = *\nauth_file = /etc/users\n${parameters}\n`;

interface Setup {
  /** The port of HAProxy's servers; 0 without HAProxy. */
  serverPort?: number;
  ofPatroni?: (text: string) => string;
  files?: Record<string, string>;
}

async function twinOf(text: string, { serverPort = 6432, ofPatroni = (one) => one, files }: Setup = {}) {
  const imported = await importTexts({
    ...Object.fromEntries(NODES.map((node) => [`db${node}.yml`, ofPatroni(patroni(node))])),
    ...(serverPort > 0 && { 'h.cfg': haproxy(serverPort) }),
    'p.ini': text,
    ...files,
  });
  const stack = await stackFrom(imported.stack, '');
  const way = wayOf(stack);
  const file = way.poolers[0]?.file ?? '';
  const replaced = (stack.changes ?? [])
    .filter((change) => !isHarmless(change) && ['way', 'dcs'].includes(change.affects ?? ''))
    .map(({ was }) => was);
  const hosts = way.poolers.map(({ host }) => host);
  return { imported, stack, way, file, hosts, replaced, ...parsePgbouncerConfig(file) };
}

describe('the host of PgBouncer, and where it connects', () => {
  it.each([
    ['host=127.0.0.1', 6432, ON_NODES, '127.0.0.1', 5432],
    ['host=/run/postgresql/', 6432, ON_NODES, '/run/postgresql', 5432],

    ['host=db1,db2', 6432, ON_NODES, 'patroni1.twin,patroni2.twin', 5432],
    ['host=127.0.0.1 port=5000', 5432, ['proxy1'], 'proxy1.twin', 5000],
    ['host=192.0.2.12', 0, ['proxy1'], 'patroni2.twin', 5432],
    // Mistakes.
    ['host=127.0.0.1 port=5002', 5432, ['proxy1'], 'proxy1.twin', 9],
    ['host=127.0.0.1 port=5433', 6432, ON_NODES, '127.0.0.1', 9],
    ['host=127.0.0.1 port=6432', 6432, ON_NODES, '127.0.0.1', 6432],
    ['host=/tmp', 6432, ON_NODES, '/run/pgbouncer', 5432],
    ['dbname=shop', 6432, ON_NODES, '/run/pgbouncer', 5432],
  ])('%s, with HAProxy to %i', async (options, serverPort, hosts, target, port) => {
    const twin = await twinOf(ini(`shop = ${options}`), { serverPort });
    expect([twin.hosts, twin.write?.hosts.join(), twin.write?.port, twin.replaced]).toEqual([hosts, target, port, []]);
  });

  it.each([5000, 5001])("proposes HAProxy's port %i for an address that no file has, and asks", async (port) => {
    const twin = await twinOf(ini(`shop = host=192.0.2.30 port=${port}`), { serverPort: 5432 });
    expect([twin.hosts, twin.write?.hosts.join(), twin.write?.port, twin.replaced]).toEqual([
      ['proxy2'],
      'proxy1.twin',
      port,
      ['shop'],
    ]);
  });

  it.each([
    ['host=lb.example', 0],
    ['host=127.0.0.1 port=5000', 0],
    ['host=lb.example port=7777', 5432],
    ['host=192.0.2.99', 6432],
    ['host=192.0.2.11', 6432],
    ['host=192.0.2.11', 5432],
    ['host=127.0.0.1', 0],
  ])('vouches for nothing with %s and HAProxy to %i', async (options, serverPort) => {
    const { replaced, stack } = await twinOf(ini(`shop = ${options}`), { serverPort });
    expect(replaced).toHaveLength(1);
    await expect(topologyOf(stack)).resolves.toBeDefined();
  });

  it("keeps HAProxy's servers apart from a PgBouncer at another port", async () => {
    const text = ini('shop = host=127.0.0.1', 'listen_port = 6543');
    const ports = async (serverPort: number) =>
      (await twinOf(text, { serverPort })).stack.haproxy?.match(/patroni1:\d+/)?.[0];
    expect([await ports(6543), await ports(6432), await ports(5432)]).toEqual([
      'patroni1:6432',
      'patroni1:9',
      'patroni1:5432',
    ]);
  });

  it('keeps a loopback at which PostgreSQL does not listen closed, and a port that it has taken', async () => {
    const ofPatroni = (text: string) => text.replace(/listen: 0.0.0.0(:5432\s+connect_address: (.*):)/, 'listen: $2$1');
    expect((await twinOf(ini('shop = host=localhost'), { ofPatroni })).write).toMatchObject({
      hosts: ['127.0.0.2'],
      port: 5432,
    });
    expect((await twinOf(ini('shop = host=localhost', 'listen_port = 5432'))).listens.port).toBe(5432);
  });

  it('gives each node its own address, and keeps a loopback', async () => {
    const { way } = await twinOf(ini('shop = host=192.0.2.11', 'listen_addr = localhost, 192.0.2.11'));
    const { listens, write } = parsePgbouncerConfig(way.poolers[2]?.file ?? '');
    expect([listens.hosts, write?.hosts]).toEqual([['127.0.0.1', 'patroni3.twin'], ['patroni3.twin']]);
    expect((await twinOf(ini('shop = host=127.0.0.1', 'listen_addr = 127.0.0.1'))).listens.hosts).toEqual([
      '127.0.0.1',
    ]);
  });

  it('stands beside the nodes of another DCS', async () => {
    const ofPatroni = (text: string) => text.replace('etcd3:', 'zookeeper:');
    const { services } = await topologyOf((await twinOf(ini('* = host=127.0.0.1'), { ofPatroni })).stack);
    expect(services.filter(({ ports }) => 'pgbouncer' in ports).map(({ name }) => name)).toEqual(ON_NODES);
  });
});

describe('the lines of the twin', () => {
  it("gives the load the application's entries, and knows the user's line of each", async () => {
    const entries = [
      'postgres = host=lb port=5000',
      'reports = host=lb port=5001',
      'shop = host=lb port=5000 pool_size=5',
    ];
    const { write, read, imported } = await twinOf(`; note\n${ini(entries.join('\n'))}`, { serverPort: 5432 });
    expect([write?.name, write?.options.get('pool_size'), read?.name, read?.port]).toEqual([
      'app',
      '5',
      'app_read',
      5001,
    ]);
    expect(imported.legend?.places[`programs.pgbouncer.proxy2.${write?.line}`]?.line).toBe(5);
  });

  it.each([
    ['pool_mdoe = transaction', 'pool_mdoe = hidden'],
    ['Pool_Mode = 1', 'Pool_Mode = 1'],
    ['pool_mode = transacton', 'pool_mode = transacton'],
    ['default_pool_size = "8"', 'default_pool_size = "8"'],
    ['server_login_retry = 15s', 'server_login_retry = 15s'],
    ['max_client_conn = 9 ; was 5', 'max_client_conn = 9 ; comment'],
    ['listen_port = 6432 # usual', 'listen_port = 6432 # comment'],
    ["listen_addr = '*'", 'listen_addr = no address'],
    ['max_client_conn 500', 'max_client_conn ...'],
    ['[database]', '[database]'],
    ['[databases]\nx = host=127.0.0.1 sslmode=require', 'sslmode=hidden'],
    ['[databases]\nx = host=127.0.0.1 ; note', 'dbname=app hidden'],
    ['auth_query = SELECT * FROM f()', 'usename = current_user'],
  ])('keeps the mistake in %j', async (line, kept) => {
    expect((await twinOf(ini('* = host=127.0.0.1', line))).file).toContain(`${kept}\n`);
  });

  it('keeps no secret, address or SQL, wherever it stands', async () => {
    const text = ini(
      `shop = host=127.0.0.1 user=CANARY password='a CANARY' application_name=CANARY connect_query='select CANARY()'
far = host=198.51.100.7,CANARY.example pasword=12345678 dbname=CANARY`,
      `; CANARY\n"app" "CANARY"\nauth_query = SELECT CANARY($1)\nauth_user = CANARY\nauth_ldap_options = CANARY
host = 198.51.100.7\nlisten_addr = 198.51.100.7\nlogfile = /CANARY\nserver_check_query = CANARY
[peers]\n1 = host=198.51.100.7`,
    );
    const { imported, replaced } = await twinOf(text);
    expect(renderStack(imported, 'import')).not.toMatch(/canary|198\.51|12345678/i);
    expect(replaced).toEqual(['shop: connect_query', 'listen_addr', 'server_check_query']);
  });

  it('writes an equivalent of known SQL', async () => {
    const entry = "shop = host=127.0.0.1 connect_query='SET search_path = a; set synchronous_commit to ''off'''";
    const { write, file, replaced } = await twinOf(
      ini(entry, 'server_reset_query = discard all;\nserver_check_query ='),
    );
    expect([write?.options.get('connect_query'), replaced]).toEqual(['SET synchronous_commit = off', []]);
    expect(file).toContain('server_reset_query = DISCARD ALL\nserver_check_query =\n');
  });

  it('takes in included files, and vouches for nothing without one', async () => {
    const text = ini('%include /etc/pgbouncer/more.ini');
    const found = await twinOf(text, { files: { 'more.ini': 'shop = host=127.0.0.1 pool_size=7' } });
    expect([found.write?.options.get('pool_size'), found.replaced]).toEqual(['7', []]);
    const missing = await twinOf(text);
    expect([missing.write?.name, missing.replaced]).toEqual(['*', ['%include /etc/pgbouncer/more.ini']]);
  });

  it("leaves out what the twin's PgBouncer is too old for", () => {
    const values = (['bookworm', 'trixie', 'forky'] as const).map((suite) =>
      ['max_prepared_statements', 'scram_iterations'].map(
        (name) => translateValue('pgbouncer', name, '9', suite).value,
      ),
    );
    expect(values).toEqual([
      [undefined, undefined],
      ['9', undefined],
      ['9', '9'],
    ]);
  });

  it('fills in variables, and names the place of one that it needs', async () => {
    const text = ini('* = host=127.0.0.1', 'max_client_conn = ${MOST}');
    await expect(twinOf(text)).rejects.toThrow(/p.ini:6:19: .*MOST/);
    expect((await twinOf(text, { files: { 'a.env': 'MOST=7' } })).file).toContain('max_client_conn = 7');
  });
});

describe('the twin', () => {
  const TEXT = ini(
    'shop = host=127.0.0.1 pool_mode=transaction',
    'server_login_retry = 0.5\nserver_connect_timeout = 0',
  );

  it("has the file's settings, a user's before a database's", async () => {
    const { stack } = await twinOf(
      `${TEXT}admin_users = dba\n[users]\ndba = pool_mode=session\nweb = pool_mode=statement`,
    );
    expect(stack.settings).toMatchObject({
      pgbouncerPoolMode: 'statement',
      pgbouncerServerLoginRetry: 0.5,
      pgbouncerServerConnectTimeout: 3600,
      pgbouncerQueryWaitTimeout: 120,
    });
  });

  it('writes a changed setting into the file', async () => {
    const { stack, file } = await twinOf(TEXT);
    const fileWith = async (settings: object) =>
      wayOf(await stackFrom({ ...stack, settings: { ...stack.settings, ...settings } }, '')).poolers[2]?.file;
    expect(await fileWith({})).toBe(file);
    expect(await fileWith({ pgbouncerServerLoginRetry: 2, pgbouncerPoolMode: 'session' })).toBe(
      `${file.replace('0.5', '2').replace('transaction', 'session')}pool_mode = session\n`,
    );
  });

  it.each([
    ['require', true],
    ['disable', false],
  ])('gives the load TLS as client_tls_sslmode = %s wants it', async (mode, needsTls) => {
    const { routes } = await topologyOf((await twinOf(`${TEXT}client_tls_sslmode = ${mode}`)).stack);
    expect(Object.values(routes).map(({ write }) => write.needsTls)).toEqual([needsTls, undefined]);
  });

  it.each([
    ["'local all postgres peer', 'local all web md5'", true],
    ["'local all postgres trust', 'local all all peer', 'local all web md5'", false],
  ])('lets PgBouncer in by the socket as pg_hba does: %s', async (rules, isAdmitted) => {
    const { stack } = await twinOf(ini('* = host=/run/postgresql'), {
      ofPatroni: (text) => `${text}  pg_hba: [${rules}]`,
    });
    const node = readCompose((await topologyOf(stack)).composeFile).services['patroni1'];
    expect(JSON.stringify(node).includes('local app app md5')).toBe(isAdmitted);
  });
});

it('reads any text, and forgets the parameters before a second [pgbouncer], as PgBouncer does', () => {
  const words = [
    '[',
    ']',
    '[databases]',
    '[pgbouncer]',
    '%include ',
    "'",
    '=',
    ' ',
    '\n',
    'host',
    'port',
    '*',
    ';',
    '0',
  ];
  const random = seededRandom(86);
  for (let round = 0; round < 500; round += 1) {
    const text = Array.from({ length: 30 }, () => pick(random, words)).join('');
    const lines = text.split('\n');
    for (const { line, column, value } of parsePgbouncerConfig(text).statements)
      expect(lines[line - 1]?.slice(column - 1).trimEnd()).toBe(value);
  }
  expect(parsePgbouncerConfig('[pgbouncer]\nlisten_addr = *\n[pgbouncer]').listens.hosts).toEqual([]);
});
