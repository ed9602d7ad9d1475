import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readWithoutReadPort, all, replace, type Change } from '../../../../src/rules/testing/sample.js';
import { auditWithoutRules } from '../../support/without-rules.js';

/** In the form of Autobase: by the socket, with auth_query and no file of users, and only for clients with TLS. */
const BESIDE = `[databases]
postgres = host=/var/run/postgresql port=5432 dbname=postgres

* = host=/var/run/postgresql port=5432

[pgbouncer]
logfile = /var/log/pgbouncer/pgbouncer.log
pidfile = /run/pgbouncer/pgbouncer.pid
listen_addr = 0.0.0.0
listen_port = 6432
unix_socket_dir = /var/run/pgbouncer
auth_type = scram-sha-256
auth_user = pgbouncer
auth_dbname = postgres
auth_query = SELECT usename, passwd FROM user_search($1)
admin_users = postgres
ignore_startup_parameters = extra_float_digits,geqo,search_path

pool_mode = session
server_reset_query = DISCARD ALL
max_client_conn = 100000
default_pool_size = 100
reserve_pool_size = 1
max_prepared_statements = 1024
so_reuseport = 1
log_connections = 0
log_disconnections = 0
${['client', 'server']
  .map(
    (side) => `${side}_tls_sslmode = require
${side}_tls_key_file = /etc/tls/server.key
${side}_tls_cert_file = /etc/tls/server.crt
${side}_tls_ca_file = /etc/tls/ca.crt
${side}_tls_protocols = secure
${side}_tls_ciphers = secure
`,
  )
  .join('')}`;

const TO_POOLERS = all(
  replace(':5432 check', ':6432 check'),
  replace('- local all all peer', '- local all postgres peer\n    - local all all scram-sha-256'),
);

const IN_FRONT = `[databases]
shop = host=192.0.2.30 port=5000

[pgbouncer]
listen_addr = *
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
pool_mode = transaction
server_login_retry = 0.5
`;

const withReadPort: Change = (text, file) => {
  const writes = /^listen writes.*/ms.exec(text)?.[0] ?? '';
  const reads = writes.replace('writes', 'reads').replace('5000', '5001').replace('/primary', '/replica');
  return file === 'haproxy.cfg' ? text + reads : text;
};

/** The sample cluster with a PgBouncer. */
function audit(name: string, pgbouncer: string, change: Change) {
  const sample = (file: string): string => change(readWithoutReadPort(file), file);
  const files = {
    ...Object.fromEntries([1, 2, 3].map((n) => [`--patroni db${n}.yml`, sample(`db${n}.yml`)])),
    '--haproxy haproxy.cfg': sample('haproxy.cfg'),
    '--pgbouncer pgbouncer.ini': pgbouncer,
  };
  return auditWithoutRules(`pgbouncer-${name}`, files, ['--rto', '60s', '--drills', 'leader-kill']);
}

it('a PgBouncer with a socket, auth_query and TLS carries the load over a failover', async () => {
  const { result, directory } = await audit('beside', BESIDE, TO_POOLERS);
  expect(result.drills).toMatchObject([{ state: 'passed' }]);
  expect(result.findings).toEqual([]);
  const history = readFileSync(join(directory, result.drills[0]?.run ?? '', 'history.ndjson'), 'utf8');
  expect(history).toContain('"router":"haproxy-pgbouncer"');
});

it.each([
  [
    'refused',
    BESIDE.replace('pool_mode', 'pool_mdoe'),
    TO_POOLERS,
    { at: expect.stringMatching(/pgbouncer\.ini:19$/) as string },
    /PgBouncer on \w+ does not start: ERROR unknown parameter: pgbouncer\/pool_mdoe/,
  ],
  ['other-port', BESIDE.replace('6432', '6543'), TO_POOLERS, {}, /port 5000 of HAProxy does not route to the leader/],
  ['to-read-port', IN_FRONT.replace('5000', '5001'), withReadPort, {}, /no write of an application reaches the leader/],
])('a twin fails for a mistake in pgbouncer.ini: %s', async (name, pgbouncer, change, finding, words) => {
  const { exitCode, result } = await audit(name, pgbouncer, change);
  expect(result.findings[0]).toMatchObject({ ...finding, harm: { text: expect.stringMatching(words) as string } });
  expect(exitCode).toBe(1);
});
