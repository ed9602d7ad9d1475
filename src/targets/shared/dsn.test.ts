import { expect, it } from 'vitest';
import { readDsn, tlsAttempts } from './dsn.js';

it('keeps the sslmode, in the sessions and in the command that is shown, and shows no password', () => {
  const { login, shown } = readDsn('postgres://me@h/db?password=secret&sslmode=require', { HOME: '/nonexistent' });
  expect(login).toEqual({ user: 'me', dbname: 'db', password: 'secret', sslmode: 'require' });
  expect(tlsAttempts(login)).toEqual([true]);
  expect(shown).toBe('postgresql://me@/db?sslmode=require');
});

it.each([
  { PGSSLMODE: 'verify-full' },
  { PGSSLROOTCERT: 'system' },
  { PGCHANNELBINDING: 'require' },
  { PGREQUIREAUTH: 'md5' },
])('refuses %j', (env) =>
  expect(() => readDsn('postgres://me@/db', env)).toThrow('is not supported in a run on your cluster'),
);
