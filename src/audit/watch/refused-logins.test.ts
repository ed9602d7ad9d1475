import { expect, it } from 'vitest';
import { RefusedLogins } from './refused-logins.js';

it('ends once a password has been refused for a minute, and not before, or after a login in between', () => {
  const logins = new RefusedLogins();
  const refused = (seconds: number, index = 0) =>
    logins.see(index, { outcome: 'rejected', code: '28P01', t: seconds * 1000 });
  expect([refused(0), refused(59), refused(61, 1)]).toEqual([null, null, null]);
  expect(logins.see(0, { outcome: 'rejected', code: 'ECONNREFUSED', t: 59_500 })).toBeNull();
  expect(refused(60)).toMatchObject({ code: 'LOGIN' });
  logins.see(0, { outcome: 'ok', t: 61_000 });
  expect(refused(62)).toBeNull();
});

it('knows how PgBouncer refuses a password, among what it reports with the same code', () => {
  const logins = new RefusedLogins();
  const seen = (message: string, seconds: number) =>
    logins.see(0, { outcome: 'rejected', code: '08P01', message, t: seconds * 1000 });
  expect(seen('server login has been failing, try again later (server_login_retry)', 0)).toBeNull();
  expect(seen('SASL authentication failed', 30)).toBeNull();
  expect(seen('SASL authentication failed', 89)).toBeNull();
  expect(seen('password authentication failed', 90)).toMatchObject({ code: 'LOGIN' });
});
