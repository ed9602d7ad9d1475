import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listArguments } from '../../core/secrets/commands.js';
import { forgetSecrets, keepNames, rememberSecret } from '../../core/secrets/mask.js';
import { describeResult } from '../../scenario/faults/node-command.js';
import { parseLogEntry } from './log-entry.js';
import { LogMask } from './mask-log.js';
import { formatMessage } from './format-message.js';

const STAMP = '2026-03-01 10:00:00.123 UTC';
const PATRONI = '2026-03-01 10:00:00,123';
const CSV = `${STAMP},,,7,,6.2a,1,,2026-03-01 10:00:00 UTC,,0,`;

/** Masks the lines of a log on a cluster that has `command` in a setting. */
function maskLines(lines: readonly string[], command = ''): string[] {
  forgetSecrets();
  keepNames(['pg17-db1']);
  listArguments(command).forEach(rememberSecret);
  const log = new LogMask(true);
  return lines.map((line) => log.maskLine(line));
}

const maskSecrets = (line: string): string => maskLines([line]).join();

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
  "patroni.service: Ignoring invalid environment assignment 'X'.",
  "2026-03-01 10:00:00,123 DEBUG: settings {'username': 'r', 'password': 'X'}",
  `${STAMP} [7] DETAIL:  The failed archive command was: PGPASSWORD=X push --to s3://id:X@store/wal`,
  'connecting to https://operator:X@db1:8008/',
])('hides the password of %s', async (line) => {
  await fc.assert(
    fc.property(fc.stringMatching(/^[a-z0-9!%/@ ]{0,8}$/), (rest) => {
      const secret = `hunter2${/:\/\/|password=/.test(line) ? rest.replaceAll(' ', '') : rest}tail`;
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
  `${PATRONI} INFO: Changed synchronous_standby_names from 'db2' to '*' (restart might be required)`,
  `${STAMP} [7] LOG:  parameter "primary_slot_name" changed to "db2"`,
  "KeyError: 'replication'",
  "cp: cannot stat 'pg_wal/x': No such file or directory",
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

it.each([
  [`${STAMP} [7] DETAIL:  The failed archive command was: sshpass -p X scp a b:/wal`, 'was: sshpass [hidden]'],
  [`${STAMP} [7] ERROR:  program "curl -u bob:X https://files.example/" failed`, 'program "curl [hidden]" failed'],
  [
    `${STAMP} [7] WARNING:  recovery_end_command "A=X notify X": exit code 1`,
    '"[hidden] notify [hidden]": exit code 1',
  ],
  [`${STAMP} [7] LOG:  parameter "archive_command" changed to "push X"`, 'changed to "push [hidden]"'],
  [`${STAMP} [7] LOG:  parameter "app.signing" changed to "X"`, 'changed to "[hidden]"'],
  [
    `${PATRONI} INFO: Changed app.signing from 'X' to 'X' (restart might be required)`,
    "'[hidden]' to '[hidden]' (restart",
  ],
  [`${PATRONI} INFO: Changed archive_command from 'a X' to 'b X to X'`, "from 'a [hidden]' to 'b [hidden]'"],
  [`${STAMP} [7] LOG:  invalid value for parameter "app.signing": "X"`, '"app.signing": "[hidden]"'],
  [`${STAMP} [7] DETAIL:  Key (login)=(X) already exists.`, 'Key (login)=[hidden]'],
  [`${PATRONI} ERROR: Failed to execute ['/bin/notify', 'X', 'on_stop']`, '[/bin/notify [hidden]]'],
  [`${PATRONI} INFO: Terminating ['push X']`, '[push [hidden]]'],
  [`${PATRONI} ERROR: Exception when calling \`fence X\`: OSError(2)`, '`fence [hidden]`: OSError(2)'],
  [
    `${PATRONI} ERROR: Error creating replica using method s3: fetch X exited with code=1`,
    '[hidden] exited with code=1',
  ],
  ['ERROR: 2026/03/01 10:00:00.1 Put "https://s3.example/wal?Sig=X": i/o timeout', '/wal?Sig=[hidden]": i/o timeout'],
  ['GET /replica?lag=1MB HTTP/1.0', 'GET /replica?lag=1MB HTTP/1.0'],
  ['GET /replica?lag=1MB&sig=X HTTP/1.0', 'GET /replica?lag=1MB&sig=[hidden] HTTP/1.0'],
  ['GET /primary?sig=X HTTP/1.0', 'GET /primary?sig=[hidden] HTTP/1.0'],
  ['+ export DB_LOGIN=X', '+ export [hidden]'],
  ['++ log X ERROR: now', '++ log [hidden]'],
])('hides the secret in %s, and keeps the rest', (line, rest) => {
  const masked = maskSecrets(line.replaceAll(/\bX\b/g, 'swordfish'));
  expect(masked).not.toContain('swordfish');
  expect(masked).toContain(rest);
});

it('leaves a line of JSON or CSV in its form', () => {
  const [message, detail] = ['archive command failed', 'The failed archive command was: push "swordfish"'];
  const json = JSON.stringify({ error_severity: 'LOG', message, detail, statement: 'swordfish' });
  const csv = `${CSV}LOG,00000,"${message}","${detail.replaceAll('"', '""')}",,,,,"SELECT`;
  const masked = maskLines([json, csv, 'swordfish', 'swordfish",,,"","archiver"', 'cp: no space']);
  const entry = { level: 'LOG', message, detail: 'The failed archive command was: push [hidden]' };
  expect(masked.slice(0, 2).map(parseLogEntry)).toMatchObject([entry, entry]);
  expect(masked.join()).not.toContain('swordfish');
  expect(masked.at(-1)).toBe('cp: no space');
});

it.each([
  ['push X', 'cannot log in with X: denied'],
  ['LOGIN=X push', 'ERROR: cannot log in with X: denied'],
  ['push --login=bob:X %p', '2026-03-01 10:00:00.123 P00   INFO: login X: denied'],
  ['test -f %p && push -sX', 'unknown option -sX: denied'],
  ['sh -c "push \'X\'"', "unknown login 'X': denied"],
  ['cp %p /archive/X/%f', "cp: cannot create regular file '/archive/X/000000010000000000000003': denied"],
  ['curl https://hooks.example/services/X', 'no hook at https://hooks.example/services/X: denied'],
])('hides what %s repeats of its arguments, and keeps the reason', async (command, line) => {
  const holds = (rest: string): void => {
    const secret = `swordfish${rest}`;
    const [masked] = maskLines([line.replace('X', secret)], command.replace('X', secret));
    expect(masked).not.toContain('swordfish');
    expect(masked).toMatch(/: denied$/);
  };
  await fc.assert(fc.property(fc.stringMatching(/^[a-zA-Z0-9+_.!*-]{0,8}[a-z0-9]$/), holds), { seed: 1, numRuns: 50 });
});

it('learns the arguments of a command that is set during the run', () => {
  const lines = [`${STAMP} [7] LOG:  parameter "archive_command" changed to "push swordfish"`, 'refused swordfish'];
  expect(maskLines(lines)[1]).toBe('refused [hidden]');
});

it.each([
  `${PATRONI} INFO: promoted self to leader by acquiring session lock`,
  'INFO: no action. I am (pg17-db1), the leader with the lock',
  'ERROR: failed to update leader lock',
  `${STAMP} [7] LOG:  could not open file "/var/lib/postgresql/17/main/base": No space left on device`,
  'pg_rewind: servers diverged at WAL location 0/3000000 on timeline 1',
  "patroni.service: State 'stop-sigterm' timed out. Killing.",
  'Server writes/pg17-db1 is DOWN',
  'waiting for checkpoint',
])('keeps %s, whichever words a command has', (line) => {
  const words =
    'checkpoint promoted leader lock pg17-db1 pg17-db /var/lib/postgresql/17/main pg_rewind servers timed patroni';
  expect(maskLines([line], `notify ${words}`)).toEqual([line]);
});

it.each([
  [`${STAMP} [7] ПОДРОБНОСТИ:  Ключ "(email)=(X)" уже существует.`],
  [`${STAMP} [7] ОШИБКА:  неверный синтаксис для типа integer: "X"`],
  [`${STAMP} [7] DETAIL:  Schlüssel »(email)=(X)« existiert bereits.`],
  [`${STAMP} [7] ANWEISUNG:  UPDATE cards SET pin = 4711 /* X */`],
  [`${STAMP} [7] LOG:  Anweisung: SELECT X FROM cards`],
  [`${STAMP} [7] LOG:  Parameter »app.signing« auf »X« gesetzt`],
  [`${STAMP} [7] LOG:  Archivbefehl ist fehlgeschlagen`, `${STAMP} [7] DETAIL:  Der Archivbefehl war: push X`],
  [`${STAMP} [7] ERROR:  la sintaxis de entrada no es válida para tipo integer: «X»`],
  [`${STAMP} [7] INSTRUCTION :  SELECT X`],
  [`${STAMP} [7] 文:  SELECT X`],
  [`${STAMP} [7] DETAIL:  Partition key of the failing row contains (email) = (X).`],
  [`${STAMP} [7] DETAIL:  Token "X" is invalid.`],
  [`${STAMP} [7] ERROR:  "X" is not a valid binary digit`],
  [`[5-1] ${STAMP} [7] STATEMENT:  UPDATE cards`, '[5-2] \tSET pin = 4711 /* X */'],
  ['Mar  1 10:00:00 db1 postgres[7]: [5-2] #011SET note = ERROR X'],
  [`${STAMP} [7] STATEMENT:  UPDATE cards`, 'SET note = X'],
  [`${CSV}ОШИБКА,23505,"повторяющееся значение","Ключ ""(email)=(X)"" уже существует.",,,,,"INSERT X",,`],
  [JSON.stringify({ error_severity: 'FEHLER', message: 'ungültige Eingabe: »X«', detail: 'Token »X« ist ungültig.' })],
])('hides the value in %s, whatever the language and the destination', (...lines) => {
  expect(maskLines(lines.map((line) => line.replaceAll(/\bX\b/g, 'seahorse'))).join()).not.toContain('seahorse');
});

it.each([
  [`${STAMP} [7] ERROR:  duplicate key value violates unique constraint "orders_pkey"`],
  [`${STAMP} [7] STATEMENT:  START_REPLICATION SLOT "db2" 0/3000000 TIMELINE 1`],
  [`${STAMP} [7] LOG:  checkpoint starting: end-of-recovery immediate wait`],
  [`${STAMP} [7] PANIC:  could not access status`, `${STAMP} [7] DETAIL:  Could not open file "pg_xact/0000": Gone.`],
  [`${STAMP} [7] СООБЩЕНИЕ:  система БД готова принимать подключения`],
])('keeps the message %s', (...lines) => expect(maskLines(lines)).toEqual(lines));

it.each([
  ['program "false --gate X" failed', 'program "false [hidden]" failed'],
  ['program "push --gate "X" \'X\'" failed', 'program "push [hidden]" failed'],
  ['could not execute command "push X": Out of memory', 'could not execute command "push [hidden]": Out of memory'],
  ['invalid input syntax for type integer: "X"', 'invalid input syntax for type integer: [hidden]'],
  ['role "nosuch" does not exist', 'role "nosuch" does not exist'],
])('masks %s alike in the log, in an sql step and in an exec step', (message, shown) => {
  const stderr = `ERROR:  ${message.replaceAll('X', 'seahorse')}`;
  const result = { exitCode: 1, stdout: '', stderr };
  const login = { user: 'postgres', password: '', database: 'app' };
  expect(maskSecrets(`${STAMP} [7] ${stderr}`)).toBe(`${STAMP} [7] ERROR:  ${shown}`);
  expect(describeResult({ sql: '', login }, result)).toBe(`error: ERROR: ${shown}`);
  expect(describeResult({ argv: [], user: 'root' }, result)).toBe(`exit code 1: ERROR: ${shown}`);
});
