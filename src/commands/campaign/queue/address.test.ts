import { expect, it } from 'vitest';
import { isForOneHost, parseQueueUrl, urlForSwarm } from './address.js';

it('reads where the queue is', () => {
  const { connection } = parseQueueUrl('postgres://chaos@db.example.org:6000/queue?sslmode=require');
  expect(connection).toMatchObject({
    hosts: [{ host: 'db.example.org', port: 6000 }],
    user: 'chaos',
    database: 'queue',
  });
  expect(connection.security.sslmode).toBe('require');
});

it.each([
  ['db.example.org', 'expected postgres://USER'],
  ['postgress://u:secret@db/q', 'expected postgres://USER'],
  ['postgres://', 'expected one host'],
  ['postgres://a,b', 'expected one host'],
  ['postgres://db?sslmode=verfy-full', 'did you mean verify-full?'],
  ['postgres://db?password=secret', 'without a password'],
  ['host=db sslpassword=secret', 'without a password'],
])('refuses %s', (text, message) => expect(() => parseQueueUrl(text, {})).toThrow(message));

it.each(['verify-ca', 'verify-full'])("verifies fully by the system's authorities if %s has no root", (mode) => {
  const { security } = parseQueueUrl(`postgres://db?sslmode=${mode}`, { HOME: '/nonexistent' }).connection;
  expect(security).toMatchObject({ sslmode: 'verify-full', tls: { rejectUnauthorized: true } });
});

it('gives the workers of a Swarm the settings of the environment, but no password', () => {
  const env = { PGSSLROOTCERT: 'system', PGCHANNELBINDING: 'require', PGPASSWORD: 'secret' };
  expect(urlForSwarm(parseQueueUrl('postgres://u@db/q', env))).toBe(
    'postgresql://u@/q?host=db&sslrootcert=system&channel_binding=require',
  );
});

it.each(['postgres://50%@db/queue', 'postgres://chaos@db/50%'])('refuses what is not encoded: %s', (text) => {
  expect(() => parseQueueUrl(text)).toThrow(/write % as %25$/);
});

it('refuses a password, without repeating it', () => {
  expect(() => parseQueueUrl('postgres://chaos:secret@db')).toThrow(/^((?!secret).)*$/);
});

it('knows a queue that only this machine reaches, or that runs on the engine of all workers', () => {
  const hosts = ['localhost', '127.0.0.1:6000', '[::1]', 'engine:6000', 'db'];
  const engine = { host: 'engine' };
  const isShared = hosts.map((host) => isForOneHost(parseQueueUrl(`postgres://chaos@${host}/queue`), engine));
  expect(isShared).toEqual([true, true, true, true, false]);
});
