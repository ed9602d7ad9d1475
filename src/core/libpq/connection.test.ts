import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { UsageError } from '../errors.js';
import { passwordFor, resolveConnection } from './connection.js';
import { parseConninfo, withoutPassword } from './conninfo.js';
import type { Environment } from './keywords.js';
import { transportsOf } from './transport.js';
import { passwordInFile } from './files.js';

const HOME = mkdtempSync(join(tmpdir(), 'libpq-'));
afterAll(() => rmSync(HOME, { recursive: true }));
const resolve = (text: string, env: Environment = {}) =>
  resolveConnection(parseConninfo(text, '--x'), { HOME, ...env });

function file(name: string, text: string | Buffer): string {
  writeFileSync(join(HOME, name), text, { mode: 0o600 });
  return join(HOME, name);
}

it('reads any password from each form of a connection string', async () => {
  const property = fc.property(fc.string({ unit: 'grapheme', minLength: 1 }), fc.string(), (first, rest) => {
    const password = first + rest;
    for (const text of [
      `postgres://u:${encodeURIComponent(password)}@h`,
      `postgresql://h?password=${encodeURIComponent(password)}&user=u`,
      `host = h password='${password.replace(/['\\]/g, '\\$&')}' user=u`,
    ]) {
      expect(parseConninfo(text, '--x')).toEqual({ host: 'h', user: 'u', password });
    }
  });
  await fc.assert(property, { seed: 1 });
});

it('shows no part of a password that lacks its escapes', async () => {
  const signs = fc.string({ unit: fc.constantFrom('XX', '1', ...`@/?#&=%:,' \\`.split('')), maxLength: 4 });
  const shownOf = (text: string) => {
    try {
      const { hosts, user, database } = resolve(text, { PGSSLMODE: 'disable' });
      return JSON.stringify([hosts, user, database]);
    } catch (error) {
      if (error instanceof UsageError) return error.message;
      throw error;
    }
  };
  const property = fc.property(signs, (middle) => {
    const password = `XX${middle}XX`;
    for (const text of [
      `postgres://u:${password}@h/d`,
      `postgres://h:1?password=${password}`,
      `password=${password}`,
    ]) {
      expect(withoutPassword(text) + shownOf(text)).not.toContain('XX');
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

it.each([
  ['--patroni=https://watch:p@ss@w0rd@node1:8008/', '--patroni=https://…@node1:8008/'],
  ['a=postgres://h/d?pass%77ord=x', 'a=postgres://h/d?password=…'],
  ['https://node1:8008', 'https://node1:8008'],
  ['app=proxy:5000', 'app=proxy:5000'],
])('shows %s as %s', (word, shown) => expect(withoutPassword(word)).toBe(shown));

it('takes Latin-1 in a comment of the password file, and refuses a password that it would garble', () => {
  const path = file('latin1', Buffer.from('# für uns\na:*:*:*:plain\nb:*:*:*:größe\n', 'latin1'));
  expect(passwordInFile(path, ['a', '1', 'd', 'u'])).toBe('plain');
  expect(() => passwordInFile(path, ['b', '1', 'd', 'u'])).toThrow('latin1:3:1: expected a value in UTF-8');
});

it('takes what is given, then the service, then the environment', () => {
  file(
    '.pg_service.conf',
    '\uFEFF[other]\r\nnonsense\r\n[db]\r\n# note\r\n host=a,b \r\nport=1\r\nport=2\r\nuser=s\r\n',
  );
  expect(resolve('user=u', { PGSERVICE: 'db', PGPORT: '3', PGHOSTADDR: '::1,', PGREQUIRESSL: '1' })).toMatchObject({
    hosts: [
      { host: '::1', hostName: 'a', port: 1 },
      { host: 'b', port: 1 },
    ],
    user: 'u',
    security: { sslmode: 'require' },
  });
  expect(() => resolve('service=other')).toThrow('.pg_service.conf:2:1: expected keyword=value');
});

it('finds the first matching line of the password file', () => {
  const passfile = file(
    'passwords',
    '# note\n\\*:*:*:*:star\n\\:\\:1:5432:*:u:a\\:b\\\\:rest\r\nlocalhost:*:*:*:local',
  );
  const found = resolve(`host=::1,/tmp,other user=u passfile=${passfile}`);
  expect(found.hosts.map((host) => passwordFor(found, host))).toEqual(['a:b\\', 'local', undefined]);
});

it.each([
  ['sslmode=disable', ['plain']],
  ['sslmode=allow', ['plain', 'encrypted']],
  ['host=h', ['encrypted', 'plain']],
  ['postgres://h?ssl=true', ['encrypted']],
  ['sslrootcert=system', ['verified']],
  ['host=/tmp sslmode=verify-full', ['plain']],
])('tries for %s: %j', (text, expected) => {
  const { security, hosts } = resolve(text);
  const kinds = transportsOf(security, hosts[0]).map(
    (tls) => tls && (tls.rejectUnauthorized ? 'verified' : 'encrypted'),
  );
  expect(kinds.map((kind) => kind ?? 'plain')).toEqual(expected);
});

it.each([
  [{ PGSSLMODE: 'verify-ca' }, 'expected a root certificate'],
  [{ PGSSLMODE: 'verify-ca', PGSSLROOTCERT: file('empty', '') }, 'expected a CERTIFICATE'],
  [{ PGSSLMODE: 'require', PGSSLROOTCERT: 'system' }, 'expected sslmode verify-full'],
  [{ PGSSLCERT: '/none.crt' }, 'cannot read /none.crt'],
  [{ PGSSLNEGOTIATION: 'direct' }, 'expected sslmode require'],
  [{ PGGSSENCMODE: 'require' }, 'PGGSSENCMODE: expected gssencmode as disable or prefer'],
  [{ PGREQUIREPEER: 'postgres' }, 'requirepeer is not supported'],
  [{ PGREQUIREAUTH: 'md5,!none' }, 'expected require_auth'],
  [{ PGSERVICE: 'absent' }, 'expected the service [absent]'],
  [{ PGPORT: '1,2' }, 'expected one port'],
])('refuses %j', (env, message) => expect(() => resolve('host=h', env)).toThrow(message));
