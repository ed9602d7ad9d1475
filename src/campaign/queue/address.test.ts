import { expect, it } from 'vitest';
import { isForOneHost, parseQueueUrl } from './address.js';

it('reads where the queue is', () => {
  const { connection } = parseQueueUrl('postgres://chaos@db.example.org:6000/queue?sslmode=require');
  const ssl = { rejectUnauthorized: false };
  expect(connection).toEqual({ host: 'db.example.org', port: 6000, user: 'chaos', database: 'queue', ssl });
  expect(parseQueueUrl('postgresql://db').connection).toEqual({ host: 'db' });
  expect(parseQueueUrl('postgres://[::1]/q?sslmode=disable').connection).toEqual({
    ...{ host: '::1', database: 'q', ssl: false },
  });
});

it.each(['db.example.org', 'http://db', 'postgres://', 'postgress://u:secret@db/q'])('refuses %s', (text) => {
  expect(() => parseQueueUrl(text)).toThrow(/^expected the URL of a PostgreSQL in --queue, got something else$/);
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
