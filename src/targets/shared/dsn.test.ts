import { expect, it } from 'vitest';
import { readDsn, tlsAttempts } from './dsn.js';

it('keeps the sslmode, in the sessions and in the command that is shown, and shows no password', () => {
  const { login, shown } = readDsn('postgres://me@h/db?password=secret&sslmode=require', { HOME: '/nonexistent' });
  expect(login).toEqual({ user: 'me', dbname: 'db', password: 'secret', sslmode: 'require' });
  expect(tlsAttempts(login, [])).toEqual([true]);
  expect(shown).toBe('postgresql://me@/db?sslmode=require');
});

it.each([{ PGCHANNELBINDING: 'require' }, { PGREQUIREAUTH: 'md5' }])('refuses %j', (env) =>
  expect(() => readDsn('postgres://me@/db', env)).toThrow('is not supported in a run on your cluster'),
);

it('refuses verify-full without a CA', () => {
  const env = { HOME: '/nonexistent', PGSSLMODE: 'verify-full' };
  expect(() => readDsn('postgres://me@/db', env)).toThrow('expected a root certificate');
});

it('with verify-full, keeps the host as a name for the certificate, and never tries a plain session', () => {
  const { login, shown } = readDsn('postgres://me@pg.example:5000/db?sslrootcert=system', { HOME: '/nonexistent' });
  expect(tlsAttempts(login, ['db1'])).toMatchObject([{ names: ['pg.example', 'db1'] }]);
  expect(readDsn(shown, { HOME: '/nonexistent' }).login).toEqual(login);
});
