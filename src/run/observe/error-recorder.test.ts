import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { LogError } from '../../history/log-error.js';
import { LogMask } from './mask-log.js';
import { maskEvent } from '../../history/mask-event.js';
import { ErrorRecorder } from './error-recorder.js';

const PG = '2026-01-01 10:00:00.123 UTC [42] ';
const PATRONI = '2026-01-01 10:00:00,123 ';
const CSV = '2026-01-01 10:00:00.123 UTC,,,42,,6.2a,1,,2026-01-01 10:00:00 UTC,,0,';
const REFUSED = 'connection to server at "db1", port 5432 failed: fe_sendauth: no password supplied';
const trace = (file: string, exception: string): string[] => [
  'Traceback (most recent call last):',
  `  File "/usr/lib/python3/dist-packages/patroni/${file}.py", line 1, in run`,
  exception,
];

function record(lines: readonly string[]): LogError[] {
  const events: LogError[] = [];
  const recorder = new ErrorRecorder((event) => {
    maskEvent(event as LogError);
    events.push(event as LogError);
  });
  const log = new LogMask(true);
  for (const [index, line] of lines.entries())
    recorder.read(log.maskLine(line), { t: 10 * index, unc: 0, src: 'log:db2', node: 'db2', lineNumber: index + 1 });
  recorder.flush();
  return events;
}

it.each([
  ['a new error', [`${PG}FATAL:  a new error`]],
  [
    'yaml.scanner.ScannerError: no mapping here: in "/etc/patroni.yml", line 9, column 4',
    [
      ...trace('config', 'yaml.scanner.ScannerError: no mapping here'),
      '  in "/etc/patroni.yml", line 9, column 4',
      '    password: x',
    ],
  ],
  [
    'yaml.parser.ParserError: in a block: in "a.yml", line 1: expected its end: in "a.yml", line 9',
    [
      ...trace('config', 'yaml.parser.ParserError: in a block'),
      '  in "a.yml", line 1',
      'expected its end',
      '  in "a.yml", line 9',
      'other output',
    ],
  ],
  [`${'a'.repeat(300)}…${'b'.repeat(96)} end`, [`${PG}FATAL:  ${'a'.repeat(400)}${'b'.repeat(400)} end`]],
  ['a new error', ['FATAL:  XX000: a new error']],
  ['a new error', ['2026-01-01 10:00:00 UTC [42]: [1-1] user=,db= PANIC:  a new error']],
  ['a new error', [`${PATRONI}- ERROR - a new error`]],
  ['no "x": Why.', [`${PG}FATAL:  no "x"`, `${PG}DETAIL:  Why.`]],
  ['no "x": Why.', [`${CSV}FATAL,XX000,"no ""x""","Why.",,,,,,,,"","startup",,0`]],
  ['no "x": Why.', [JSON.stringify({ error_severity: 'FATAL', message: 'no "x"', detail: 'Why.' })]],
  ['no sockets: could not bind', [`${PG}LOG:  could not bind`, `${PG}HINT:  Look.`, `${PG}FATAL:  no sockets`]],
  [
    `Exception when working with leader: psycopg2.OperationalError: ${REFUSED}`,
    [
      `${PATRONI}ERROR: Exception when working with leader`,
      `${PG}LOG:  waiting for WAL`,
      ...trace('rewind', `psycopg2.OperationalError: ${REFUSED}`),
    ],
  ],
  [
    'Oh: OSError: full',
    [JSON.stringify({ levelname: 'ERROR', message: 'Oh', exc_info: trace('ha', 'OSError: full').join('\n') })],
  ],
  ["PermissionError: denied: '/etc/patroni.yml'", trace('config', "PermissionError: denied: '/etc/patroni.yml'")],
  ['pg_rewind: error: no file', [`${PATRONI}INFO:  stderr=pg_rewind: error: no file`]],
  ['pg_basebackup: error: FATAL: no', ['pg_basebackup: error: FATAL:  no']],
  [
    'script `/bin/fence [hidden]` exited with 3: no BMC',
    ['no BMC', '+ exit 3', `${PATRONI}INFO: script \`/bin/fence x\` exited with 3`],
  ],
])('finds %s', (message, lines) => expect(record(lines)).toMatchObject([{ message }]));

it.each([
  [`${PG}ERROR:  cannot execute INSERT in a read-only transaction`],
  [`${PG}FATAL:  the database system is starting up`],
  [`${PG}FATAL:  password authentication failed for user "app"`],
  [`${PG}FATAL:  terminating walreceiver process due to administrator command`],
  [`${PG}FATAL:  out of memory`, `${PG}STATEMENT:  SELECT 1`],
  [`${PG}LOG:  statement: SELECT 'FATAL:  no'`, '\tFATAL:  no'],
  [`${PG}LOG:  invalid record length at 0/40310A8`, 'cp: cannot stat: No such file or directory'],
  [`${PATRONI}WARNING: Exception happened during processing`, ...trace('ha', 'BrokenPipeError: Broken pipe')],
  [`${PATRONI}WARNING: Loop time exceeded, rescheduling immediately.`],
  [`${PATRONI}ERROR: get_postgresql_status`, ...trace('api', 'psycopg2.OperationalError: closed')],
  [`${PATRONI}ERROR: Can not fetch local timeline`, ...trace('ha', 'psycopg2.OperationalError: timeout expired')],
])('takes %s for noise', (...lines) => expect(record(lines)).toEqual([]));

it.each([
  `${PG}FATAL:  bad "host=a password=CANARY"`,
  `${PG}FATAL:  invalid connection string syntax: missing "=" after "CANARY"`,
  `${PG}FATAL:  recovery_end_command "notify CANARY": exit code 127`,
  `${CSV}FATAL,XX000,"bad postgres://a:CANARY@b",`,
  `${PATRONI}ERROR: failed: ConsulError('denied: token=CANARY')`,
  `${PATRONI}ERROR: failed: EtcdError('no https://a:CANARY@b')`,
  `${PATRONI}ERROR: Failed to execute ['fence', 'CANARY']`,
  `${PATRONI}INFO: pre_promote script \`fence CANARY\` exited with 1`,
  `usage: fence CANARY\n${PATRONI}INFO: pre_promote script \`fence CANARY\` exited with 1`,
  `${PG}FATAL:  archive command failed\n${PG}DETAIL:  The failed archive command was: push CANARY`,
])('hides the secret of %s', (line) => {
  expect(record(line.split('\n')).map(({ message }) => message.includes('CANARY'))).toEqual([false]);
});

it.each([
  "Error communicating with DCS: EtcdConnectionFailed('No more machines in the cluster')",
  "get_cluster: patroni.utils.RetryFailedError: 'Exceeded retry deadline'",
  "Request failed: ProtocolError('Connection aborted.', ConnectionResetError(104, 'Connection reset by peer'))",
  `cycle: patroni.exceptions.PostgresConnectionException: "'Too many retry attempts'"`,
  "<Unavailable error: 'etcdserver: no leader', code: 14>",
])('keeps the harmless text of %s', (message) => {
  expect(record([`${PATRONI}ERROR: ${message}`])).toMatchObject([{ message }]);
});

it('records a warning of Patroni as such, with its reason', () => {
  const line = `${PATRONI}WARNING: Request failed to db1: NewConnectionError('<urllib3.HTTPConnection object at 0x7f4a>: refused')`;
  const message = "Request failed to db1: NewConnectionError('refused')";
  expect(record([line])).toMatchObject([{ message, isWarning: true }]);
});

it('counts a flood in one event a second', () => {
  const flood = Array.from({ length: 250 }, (_, index) => `${PG}FATAL:  nothing at 0/${index.toString(16)}`);
  expect(record(flood).map(({ count, lineNumber }) => [count, lineNumber])).toEqual([
    [100, 100],
    [100, 200],
    [50, 250],
  ]);
});

it('makes printable messages of any lines', async () => {
  const start = fc.constantFrom(
    '',
    '{',
    `${PG}FATAL:  `,
    `${PATRONI}ERROR: `,
    `${CSV}FATAL,XX000,"`,
    ...trace('ha', 'Oh: '),
  );
  const line = fc.tuple(start, fc.string({ unit: 'binary-ascii' })).map((parts) => parts.join(''));
  const holds = (lines: string[]): void => {
    for (const { message } of record(lines)) expect(message).toMatch(/^\P{Cc}+$/u);
  };
  await fc.assert(fc.property(fc.array(line), holds), { seed: 1 });
});
