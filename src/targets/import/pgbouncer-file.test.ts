import { expect, it } from 'vitest';
import { readCompose } from '../../cluster/topology/compose-services.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { importTexts, listen, WRITES } from './testing/proxies.js';

const DEFAULTS = { default_pool_size: 20, max_client_conn: 100 };

const read = async (lines: string[], suite: 'bookworm' | 'trixie' = 'trixie') => {
  const { parts, settings, listed } = await importTexts({ pgbouncer: lines.join('\n') }, { suite });
  return { parameters: parts.pgbouncer, settings, left: listed.split('\n') };
};

it('takes every parameter that is not left out for a reason', async () => {
  const { parameters, settings, left } = await read([
    '[pgbouncer]',
    'pool_mode = transaction',
    'max_prepared_statements = 200',
    'ignore_startup_parameters = extra_float_digits',
    'pkt_buf = 8192',
    'listen_port = 6432',
    'client_tls13_ciphers = x',
    'auth_file = /secret',
    'server_check_query =',
  ]);
  const taken = { max_prepared_statements: 200, ignore_startup_parameters: 'extra_float_digits', pkt_buf: 8192 };
  expect([parameters, settings]).toEqual([
    { ...DEFAULTS, ...taken, server_check_query: ' ' },
    { pgbouncerHost: '127.0.0.1', pgbouncerPoolMode: 'transaction' },
  ]);
  expect(left).toEqual([
    'p.ini:6 listen_port left out: the stack has its own',
    'p.ini:7 client_tls13_ciphers changed: `tls` decides, with certificates of the stack',
    'p.ini:8 auth_file left out: accounts and secrets',
  ]);
});

it('leaves out what the PgBouncer of the stack would not start with', async () => {
  const { parameters, left } = await read(['[pgbouncer]', 'max_prepared_statements = 200'], 'bookworm');
  expect(parameters).toEqual(DEFAULTS);
  expect(left).toEqual(['p.ini:2 max_prepared_statements left out: PgBouncer of bookworm does not have it']);
});

it('lists what an entry of [databases] loses, without its values, and takes its pool_mode', async () => {
  const { settings, left } = await read([
    '[databases]',
    "app = host=127.0.0.1 pool_mode=transaction pool_size=5 password='a host=b'",
    'crm = host=127.0.0.1 pool_mode=session',
    '%include /etc/pgbouncer/more.ini',
    '[pgbouncer]',
    'pool_mode = session',
  ]);
  expect(settings).toEqual({ pgbouncerHost: '127.0.0.1', pgbouncerPoolMode: 'transaction' });
  expect(left).toEqual([
    'p.ini:2 app changed: the addresses of the containers',
    'p.ini:2 app: pool_mode changed: it holds for all databases of the stack',
    'p.ini:2 app: pool_size changed: it holds for all databases of the stack',
    'p.ini:2 app: password left out: accounts and secrets',
    'p.ini:3 crm left out: the stack has its own',
    'p.ini:3 crm: pool_mode left out: the stack has one entry for all databases',
    'p.ini:4 %include /etc/pgbouncer/more.ini left out: that file was not found; put a copy beside this one',
  ]);
});

it("takes a user's options before a database's, statement mode, fractions and 0", async () => {
  const { parameters, settings } = await read([
    '[users]\ndba = pool_mode=session\napp = pool_mode=statement',
    '[databases]\napp = pool_mode=transaction pool_size=5',
    '[pgbouncer]\nadmin_users = dba\nserver_login_retry = 0.5\nquery_wait_timeout = 0\ndefault_pool_size = 9',
  ]);
  expect(parameters).toEqual({ ...DEFAULTS, default_pool_size: 5 });
  expect(settings).toMatchObject({
    pgbouncerPoolMode: 'statement',
    pgbouncerServerLoginRetry: 0.5,
    pgbouncerQueryWaitTimeout: 0,
  });
});

it.each(['lb.example', '127.0.0.1', 'db1.example'])('stands in front of an HAProxy on %s', async (host) => {
  const pgbouncer = `[databases]\n* = host=${host} port=6000\n[pgbouncer]`;
  const { parts, text } = await importTexts({ haproxy: WRITES, pgbouncer });
  const { routes, composeFile } = await topologyOf({ topology: 'haproxy', ...parts });
  expect(text).toContain('patroni1:5432');
  expect(Object.keys(routes)[0]).toBe('pgbouncer-haproxy');
  expect(readCompose(composeFile).services['pgbouncer-haproxy']?.['environment']).toMatchObject({
    CHAOS_PGBOUNCER_HOST: 'haproxy',
    CHAOS_PGBOUNCER_PORT: '6000',
    CHAOS_PGBOUNCER_DEFAULT_POOL_SIZE: '20',
  });
});

it("stands behind an HAProxy on PostgreSQL's port, for the sections that lead to it", async () => {
  const haproxy = WRITES.replaceAll('5432', '6432').replace('6000', '5432') + listen('r', 1, 'option httpchk /replica');
  const { parts, text } = await importTexts({ haproxy, pgbouncer: '[databases]\n* = host=localhost\n[pgbouncer]' });
  expect([parts.pgbouncerPlace, text.match(/(?<=patroni1:)\d+/g)]).toEqual([undefined, ['6432', '5432']]);
});

it('keeps no address of the user', async () => {
  const pgbouncer = '[databases]\na = host=far\n[peers]\n1 = host=far\n[pgbouncer]\nhost = far\nlisten_addr = far';
  expect(JSON.stringify(await importTexts({ pgbouncer }))).not.toContain('far');
});

it('fills in variables, and names the place of one that it needs', async () => {
  const pgbouncer = '[pgbouncer]\nauth_query = SELECT $A\nmax_client_conn = ${MOST}';
  await expect(importTexts({ pgbouncer })).rejects.toThrow(/^p.ini:3:19: .*MOST/);
  expect((await importTexts({ pgbouncer, variables: { MOST: '7' } })).parts.pgbouncer?.['max_client_conn']).toBe(7);
});

it('takes a value in quotes, or before a comment', async () => {
  const { parameters } = await read(['[pgbouncer]', 'default_pool_size = "8"', 'max_client_conn = 9 ; was 5']);
  expect(parameters).toEqual({ default_pool_size: 8, max_client_conn: 9 });
});

it('takes no limit on connecting as an hour, not as the default', async () => {
  const { settings, left } = await read(['[pgbouncer]', 'server_connect_timeout = 0']);
  expect(settings.pgbouncerServerConnectTimeout).toBe(3600);
  expect(left).toEqual([expect.stringContaining('p.ini:2 server_connect_timeout changed: 3600 s')]);
});

it("takes the pool of an application's database before that for maintenance", async () => {
  const { parameters } = await read(['[databases]', 'postgres = pool_size=2', 'shop = pool_size=50', '[pgbouncer]']);
  expect(parameters).toMatchObject({ default_pool_size: 50 });
});

it.each([
  'server_check_query = select 1 from health',
  'server_reset_query = select app.reset()',
  'max_client_conn 500',
])('lists a line that would not work in the twin: %s', async (line) => {
  const { parameters, left } = await read(['[pgbouncer]', line]);
  expect(parameters).toEqual(DEFAULTS);
  expect(left).toEqual([expect.stringMatching(/^p.ini:2 .*left out/)]);
});
