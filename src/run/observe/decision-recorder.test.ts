import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Decision } from '../../history/decision.js';
import { DecisionRecorder } from './decision-recorder.js';

const INFO = '2026-01-01 10:00:00,123 INFO: ';

function record(lines: readonly string[]): Decision[] {
  const events: Decision[] = [];
  const recorder = new DecisionRecorder((event) => void events.push(event as Decision), ['db-1', 'db-2']);
  for (const [index, line] of lines.entries())
    recorder.read(line, { t: 10 * index, unc: 0, src: 'log:db-2', node: 'db-2', lineNumber: index + 1 });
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
  '2026-01-01 10:00:00,123 DEBUG: API thread: GET /primary',
  '2026-01-01 10:00:00.123 UTC [42] INFO:  vacuuming "public.users"',
  '2026-01-01 10:00:00.123 P00   INFO: archive-get command begin',
  'INFO: 2026/01/01 10:00:00.123 File uploaded',
  'localhost:5432 - accepting connections',
])('leaves out %s', (line) => expect(record([line])).toEqual([]));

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
  expect(record(Array.from({ length: 99 }, (_, index) => `${INFO}slot s${index}`))).toHaveLength(50);
});

it('makes short, printable messages of any lines', () => {
  const line = fc.tuple(
    fc.constantFrom('', '{', INFO, 'pg_rewind: '),
    fc.string({ unit: 'binary-ascii', size: 'large' }),
  );
  const holds = (lines: string[][]): void => {
    for (const { message } of record(lines.map((parts) => parts.join('')))) expect(message).toMatch(/^\P{Cc}{1,301}$/u);
  };
  fc.assert(fc.property(fc.array(line), holds), { seed: 1 });
});
