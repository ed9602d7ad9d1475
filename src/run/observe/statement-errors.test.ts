import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { StatementErrorRecorder } from './statement-errors.js';

const READ_ONLY = 'cannot execute INSERT in a read-only transaction';
const logged = (level: string, text: string) => `2026-01-01 00:00:00.000 UTC [7] ${level}:  ${text}`;

function record(lines: string[], stepMs = 0) {
  const events: NewEvent[] = [];
  const recorder = new StatementErrorRecorder((event) => void events.push(event));
  for (const [index, line] of lines.entries())
    recorder.read(line, { t: index * stepMs, unc: 0, src: 'log:patroni1', node: 'patroni1', lineNumber: index + 1 });
  return events.map((event) => (event.kind === 'statement-error' ? [event.message, event.statement, event.count] : []));
}

it.each([
  ['a plain log', [logged('STATEMENT', "INSERT INTO orders VALUES ('secret')")], 'INSERT INTO orders VALUES'],
  ['a line break', [logged('CONTEXT', 'a function'), logged('STATEMENT', ''), '\tINSERT INTO t (a)'], 'INSERT INTO t'],
  ['the load', [logged('STATEMENT', ''), '\tINSERT INTO patroni_chaos.ledger (writer)'], undefined],
  ['no statement', [logged('LOG', 'checkpoint starting'), logged('STATEMENT', 'SELECT')], undefined],
])('reads an error with %s', (_what, lines, statement) => {
  expect(record([logged('ERROR', READ_ONLY), ...lines])).toEqual(statement ? [[READ_ONLY, statement, 1]] : []);
});

it('reads JSON, and leaves out the errors of the probes there too', () => {
  const line = (statement: string) => JSON.stringify({ error_severity: 'ERROR', message: READ_ONLY, statement });
  expect(record([line('INSERT INTO patroni_chaos.direct'), line('INSERT INTO t')])).toEqual([[READ_ONLY, '', 1]]);
});

it.each([
  ['duplicate key value', [1, 5, 5]],
  [READ_ONLY, Array(11).fill(1)],
])('records the first “%s” at once, and counts quick repeats', (message, counts) => {
  const lines = Array.from({ length: 11 }, () => [logged('ERROR', message), logged('STATEMENT', 'INSERT')]).flat();
  expect(record(lines, 100).map(([, , count]) => count)).toEqual(counts);
});

it('never keeps a quoted value of a statement', async () => {
  const property = fc.property(fc.string(), (value) => {
    const events = record([logged('ERROR', READ_ONLY), logged('STATEMENT', `UPDATE t SET a = '${value}'`)]);
    expect(events).toEqual([[READ_ONLY, 'UPDATE t SET a', 1]]);
  });
  await fc.assert(property, { seed: 1 });
});
