import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listen } from '../../src/targets/import/testing/proxies.js';
import { REPORTS, startCli } from './support/cli.js';
import { withReducedLoad } from './support/reduced-load.js';

const HAPROXY = `defaults
timeout connect 2s
default-server inter 1s on-marked-down shutdown-sessions
${listen('reads', 6001, 'option httpchk GET /master\nhttp-check expect status 503')}
${listen('writes', 6000, 'option httpchk OPTIONS/master')}`;
const PGBOUNCER = `[databases]
* = host=lb.example port=6000
[pgbouncer]
pool_mode = statement
server_login_retry = 0.5
query_wait_timeout = 0
server_reset_query =
`;

it('an imported PgBouncer in front of HAProxy carries the load over a failover', async () => {
  const directory = join(REPORTS, 'imported-pgbouncer');
  mkdirSync(directory, { recursive: true });
  const stack = join(directory, 'stack.yaml');
  const sources = Object.entries({ haproxy: HAPROXY, pgbouncer: PGBOUNCER }).flatMap(([name, text]) => {
    writeFileSync(join(directory, name), text);
    return [`--${name}`, join(directory, name)];
  });
  writeFileSync(
    join(directory, 'config'),
    'ttl: 20\nloop_wait: 2\nretry_timeout: 5\npostgresql: { use_pg_rewind: true }\n',
  );
  const imported = await startCli([
    'import',
    ...sources,
    '--show-config',
    join(directory, 'config'),
    '-o',
    stack,
    '--force',
  ]);
  expect(imported.exitCode, imported.stderr).toBe(0);

  const { stdout, stderr, exitCode } = await startCli([
    'run',
    withReducedLoad('leader-kill'),
    '--stack',
    stack,
    '--out',
    directory,
  ]);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stderr).toMatch(/pgbouncer-haproxy \d+: haproxy UP/);
});
