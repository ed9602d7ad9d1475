import fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatMessage, maskSecrets } from './mask-secrets.js';

const STAMP = '2026-03-01 10:00:00.123 UTC';

it.each([
  `${STAMP} [7] LOG:  statement: ALTER ROLE app PASSWORD 'X'`,
  `${STAMP} [7] LOG:  duration: 120.5 ms  execute <unnamed>: SELECT login($1) -- X`,
  `${STAMP} [7] DETAIL:  parameters: $1 = 'X'`,
  `${STAMP} [7] ERROR:  syntax error at or near "'X'"`,
  `${STAMP} [7] LOG:  parameter "primary_conninfo" changed to "user=r password=X host=db1"`,
  `${STAMP},"dba","app",7,"[local]",1,2,"CREATE ROLE",,,0,ERROR,42710,"role exists",,,,,,"create role failsafe password $$X$$",,`,
  `${STAMP},"dba","app",7,,,,,,,0,ERROR,23505,"failsafe",,,,,,"insert into logins values ('bob', 'X')",,`,
  '{"timestamp":"2026-03-01","message":"role exists","statement":"call set_login(X)"}',
  '\tX',
  "  'X';",
  "patroni.service: Ignoring invalid environment assignment 'X'.",
  "2026-03-01 10:00:00,123 DEBUG: settings {'username': 'r', 'password': 'X'}",
  `${STAMP} [7] DETAIL:  The failed archive command was: PGPASSWORD=X push --to s3://id:X@store/wal`,
  'connecting to https://operator:X@db1:8008/',
])('hides the password of %s', (line) => {
  fc.assert(
    fc.property(fc.stringMatching(/^[a-z0-9!%/@ ]{0,8}$/), (rest) => {
      const secret = `hunter2${line.includes('://') ? rest.replaceAll(' ', '') : rest}tail`;
      expect(maskSecrets(line.replaceAll('X', secret))).not.toMatch(/hunter2|tail/);
    }),
    { seed: 1, numRuns: 20 },
  );
});

it.each([
  `${STAMP} [7] FATAL:  password authentication failed for user "replicator"`,
  `${STAMP} [7] FATAL:  requested timeline 3 is not a child of this server's history`,
  `${STAMP} [7] LOG:  started streaming WAL from primary at 0/3000000 on timeline 2`,
  "2026-03-01 10:00:00,123 INFO: trying to bootstrap from leader 'db1'",
  'Server writes/db1 is DOWN, reason: Layer7 wrong status, code: 503, info: "Service Unavailable"',
  `${STAMP} [7] LOG:  could not bind IPv4 address "0.0.0.0": Address already in use`,
  "etcd.service: Failed with result 'signal'.",
  "patroni@17-demo.service: State 'stop-sigterm' timed out. Killing.",
  "[ALERT]    (312) : proxy 'writes' has no server available!",
])('keeps %s', (line) => {
  expect(maskSecrets(line)).toBe(line);
});

it('keeps the star that stands for any standby', () => {
  const message = "Assigning synchronous standby status to ['*']";
  expect(formatMessage(message)).toBe(message);
});
