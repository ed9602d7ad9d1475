import { expect, it } from 'vitest';
import { pgbouncerRunner } from './pgbouncer.js';

it.each([
  ['auth_type = trust\nauth_file = /users.txt', 'md5'],
  ['auth_type=ANY', 'md5'],
  ['auth_type = scram-sha-256\nauth_file = /users.txt', 'scram-sha-256'],
])('a twin of PgBouncer with %j asks for a password that the load has', (lines, type) => {
  const file = `[databases]\napp = host=127.0.0.1 user=app\n[pgbouncer]\n${lines}\n`;
  const { files, run } = pgbouncerRunner.service({ file } as never, {} as never);
  expect(/auth_type\s*=\s*(\S+)/.exec(files['/etc/pgbouncer/twin.ini'] ?? '')?.[1]).toBe(type);
  expect(run).toContain(`printf '"app"`);
});
