import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LogMessage } from '../../history/log-message.js';
import { LogMask } from './mask-log.js';
import { MessageRecorder } from './message-recorder.js';

const INFO = '2026-01-01 10:00:00,123 INFO: ';
const POSTGRES = '2026-01-01 10:00:00.123 UTC [42] ';

function record(lines: readonly string[], { isDatabase = true, everyMs = 10 } = {}): LogMessage[] {
  const events: LogMessage[] = [];
  const node = { isDatabase };
  const recorder = new MessageRecorder((event) => void events.push(event as LogMessage), node);
  const log = new LogMask(isDatabase);
  for (const [index, line] of lines.entries())
    recorder.read(log.maskLine(line), {
      t: everyMs * index,
      unc: 0,
      src: 'log:db-2',
      node: 'db-2',
      lineNumber: index + 1,
    });
  recorder.flush();
  return events;
}

it.each([
  'a decision that no release has made yet',
  'no action. I am (db-2), a secondary, and following a leader (db-1)',
  "bootstrapped from replica 'db-1'",
  "Updating synchronous privilege temporarily from ['db-1', 'db-2'] to []",
  "Changed max_connections from '100' to '200' (restart might be required)",
])('records %s', (message) => {
  expect(record([INFO + message])).toMatchObject([{ kind: 'decision', node: 'db-2', message, count: 1 }]);
  expect(record([JSON.stringify({ levelname: 'INFO', message })])).toMatchObject([{ message }]);
});

it('records each line of what pg_rewind said', () => {
  const lines = [`${INFO} stdout=`, `${INFO} stderr=pg_rewind: servers diverged`, 'pg_rewind: no rewind required'];
  expect(record(lines).map(({ message }) => message)).toEqual(['pg_rewind: servers diverged', lines[2]]);
});

it.each([
  ['2026-01-01 10:00:00,123 DEBUG: API thread: GET /primary', 'patroni', 'info', 'API thread: GET /primary'],
  [`${POSTGRES}LOG:  standby "backup" is now a standby`, 'postgresql', 'info', 'standby "backup" is now a standby'],
  [`${POSTGRES}ERROR:  could not open file "base/5/1"`, 'postgresql', 'error', 'could not open file "base/5/1"'],
  [`${POSTGRES}LOG:  parameter "a" changed to "8MB"`, 'postgresql', 'info', 'parameter "a" changed to "8MB"'],
  ['2026-01-01 10:00:00.123 P00   INFO: archive-get command begin', 'other', 'info', 'archive-get command begin'],
  ['INFO: 2026/01/01 10:00:00.123 File uploaded', 'other', 'info', 'File uploaded'],
  ['Mon Jan  4 08:00:00 2027: Entering FAULT STATE', 'other', 'info', 'Entering FAULT STATE'],
])('records %s as no decision', (line, program, level, message) => {
  expect(record([line])).toMatchObject([{ kind: 'log-message', program, level, message }]);
});

it.each([
  ['{"level":"warn","ts":"2027","msg":"failed to apply","error":"no space"}', 'warning', 'failed to apply: no space'],
  ['2027-01-04 08:35:24.210227 W | etcdserver: too slow', 'warning', 'etcdserver: too slow'],
  ["[ALERT]    (30) : proxy 'rw' has no server available!", 'error', "proxy 'rw' has no server available!"],
  ['[WARNING]  (30) : Server rw/db-1 is DOWN', 'warning', 'Server rw/db-1 is DOWN'],
  ['2027-01-04T08:35:24.210Z [INFO]  agent: started', 'info', 'agent: started'],
])('records %s of a node without PostgreSQL', (line, level, message) => {
  expect(record([line], { isDatabase: false })).toMatchObject([
    { kind: 'log-message', program: 'other', level, message },
  ]);
});

it('leaves out the trace of a shell, and a statement that begins on the next line', () => {
  expect(record(['+ export A=b', `${POSTGRES}STATEMENT:`, '\tSELECT 1'])).toEqual([]);
});

it('joins a detail to its message, and leaves a traceback to the errors', () => {
  const lines = [`${POSTGRES}WARNING:  recovery has paused`, `${POSTGRES}DETAIL:  max_connections = 50 is lower`];
  const traceback = ['Traceback (most recent call last):', '  File "ha.py", line 1', 'KeyError: x'];
  expect(record([...lines, ...traceback])).toMatchObject([
    { message: 'recovery has paused: max_connections = 50 is lower' },
  ]);
});

it.each([
  [`${POSTGRES}LOG:  statement: ALTER ROLE app PASSWORD 'CANARY'`],
  [
    `${POSTGRES}LOG:  duration: 1 ms  execute <unnamed>: SELECT 1`,
    '\tCANARY',
    `${POSTGRES}DETAIL:  parameters: $1 = 'CANARY'`,
  ],
  [`${POSTGRES}LOG:  parameter "app.jwt" changed to "CANARY"`],
  [`${POSTGRES}LOG:  parameter "archive_command" changed to "push CANARY"`],
  [`${POSTGRES}LOG:  archive command failed`, `${POSTGRES}DETAIL:  The failed archive command was: push CANARY`],
  [`${POSTGRES}LOG:  server process was terminated`, `${POSTGRES}DETAIL:  Failed process was running: CALL f(CANARY)`],
  [`${POSTGRES}ERROR:  invalid input syntax for type integer: "CANARY"`, `${POSTGRES}STATEMENT:  CANARY`],
  [`${POSTGRES}ERROR:  syntax error at or near "CANARY"`],
  [`${POSTGRES}ERROR:  duplicate key`, `${POSTGRES}DETAIL:  Key (token)=(CANARY) already exists.`],
  ['2026-01-01 10:00:00.123 UTC,"a","b",7,,,,,,,0,ERROR,42601,"syntax error",,,,,,"SELECT', 'CANARY",,'],
  ['fence: login with --password CANARY failed'],
  ['{"level":"info","msg":"starting","args":["--token=CANARY"]}'],
])('hides the secret in %s', (...lines) => {
  const events = record(lines);
  expect(events).toHaveLength(1);
  expect(JSON.stringify(events)).not.toContain('CANARY');
});

it.each([
  'running pg_rewind from dbname=postgres password=CANARY',
  'Running custom bootstrap script: restore CANARY',
  'Trying to fetch the missing wal: fetch CANARY 000000010000000000000003',
  'Trying to archive 000000010000000000000003: push CANARY',
  "Changed archive_command from 'push CANARY' to 'true'",
  'Changed app.jwt from None to CANARY',
  "Terminating ['/bin/restore', 'CANARY']",
  'pre_promote script `fence CANARY` exited with 0',
  'Got response from db-1 https://admin:CANARY@db-1:8008/patroni: {"tags": {"own": "CANARY"}}',
])('hides the secret of %s', (message) => {
  expect(record([INFO + message]).map((event) => event.message.includes('CANARY'))).toEqual([false]);
});

it('counts a flood in one event a second, and keeps members and exit codes apart', () => {
  const flood = Array.from({ length: 250 }, (_, index) => `${INFO}pid=${1000 + index} lsn=0/${index}A`);
  expect(record(flood).map(({ count }) => count)).toEqual([100, 100, 50]);
  const different = ['Lock owner: db-10', 'Lock owner: db-11', 'I am 10.0.0.11', 'I am 10.0.0.12', 'code=0', 'code=1'];
  expect(record(different.map((message) => INFO + message))).toHaveLength(6);
  expect(record(Array.from({ length: 99 }, (_, index) => `${INFO}slot s${index}`))).toHaveLength(10);
});

it('keeps the count of endless repeats, and a new message after them', () => {
  const events = record([...Array.from({ length: 5000 }, () => 'again'), 'news'], { everyMs: 1000 });
  expect(events).toHaveLength(4003);
  expect(events.reduce((sum, { count }) => sum + count, 0)).toBe(5001);
  expect(events.filter(({ message }) => message === 'news')).toHaveLength(1);
});

it('says from when it leaves new messages out', () => {
  const spell = (index: number): string =>
    String(index).replaceAll(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
  const events = record(Array.from({ length: 1100 }, (_, index) => spell(index)));
  expect([events.length, events.at(-1)]).toMatchObject([1001, { kind: 'log-overflow', t: 10_000 }]);
});

it('makes short, printable messages of any lines', async () => {
  const line = fc.tuple(
    fc.constantFrom('', '{', INFO, 'pg_rewind: ', `${POSTGRES}LOG:  `, `${POSTGRES}DETAIL:  `),
    fc.string({ unit: 'binary-ascii', size: 'large' }),
  );
  const holds = (lines: string[][]): void => {
    for (const { message } of record(lines.map((parts) => parts.join('')))) expect(message).toMatch(/^\P{Cc}{1,401}$/u);
  };
  await fc.assert(fc.property(fc.array(line), holds), { seed: 1 });
});
