import { expect, it } from 'vitest';
import type { ProgramName } from './program.js';
import { ignoredBy, linesOf, refusalOf, type ProgramLog } from './refusals.js';

const logOf = (program: ProgramName, file: string, ...lines: string[]): ProgramLog => ({
  ...{ program, host: 'proxy1', node: 'proxy1', file, lines },
});
const EXIT = 'exited with code 1';
const PGBOUNCER = '2026-01-01 00:00:00.000 UTC [7]';

it.each([
  [
    logOf('etcd', '--name=a\n--electon-timeout=9', 'flag provided but not defined: -electon-timeout', 'Usage:'),
    2,
    'etcd on proxy1 does not start: flag provided but not defined: -electon-timeout',
  ],
  [
    logOf(
      'etcd',
      'ETCD_NAME=a\nETCD_AUTO_COMPACTION_MODE=daily',
      '{"level":"warn","ts":"1","msg":"failed to verify flags","error":"unknown auto-compaction-mode \\"daily\\""}',
    ),
    2,
    'failed to verify flags: unknown auto-compaction-mode "daily"',
  ],
  [
    logOf(
      'pgbouncer',
      '',
      ...[`${PGBOUNCER} ERROR an earlier attempt`, EXIT],
      `${PGBOUNCER} ERROR invalid value "x" for parameter pool_mode in configuration (/etc/p.ini:4)`,
      ...[`${PGBOUNCER} FATAL cannot load config file`, EXIT, `${PGBOUNCER} ERROR the next attempt`],
    ),
    4,
    'start: ERROR invalid value "x" for parameter pool_mode in configuration',
  ],
  [
    logOf(
      'pgbouncer',
      '',
      `${PGBOUNCER} ERROR unknown parameter: pgbouncer/pool_mdoe`,
      `${PGBOUNCER} ERROR invalid value "hidden" for parameter pool_mdoe in configuration (/etc/p.ini:6)`,
      EXIT,
    ),
    6,
    'start: ERROR unknown parameter: pgbouncer/pool_mdoe',
  ],
  [logOf('vip-manager', 'ip: a\ndcs-type: etdc', 'type not supported: etdc', EXIT), 2, 'not supported: etdc'],
])('a refusal has the words of its program and their line: %#', (log, line, words) => {
  const { text, setting } = refusalOf(log) ?? {};
  expect(setting).toBe(`programs.${log.program}.proxy1.${line}`);
  expect(text?.slice(-words.length)).toBe(words);
});

it('names each ignored line once, and no other line of the log', () => {
  const unknown = "Thu Jan  1 00:00:00 2026: (/etc/k.conf: Line 7) Unknown keyword 'prority'";
  const lines = [unknown, '(Line 9) Truncating auth_pass to 8 characters', 'Entering MASTER STATE', unknown];
  expect(ignoredBy(logOf('keepalived', '', ...lines))).toMatchObject([
    { setting: 'programs.keepalived.proxy1.7', text: "keepalived on proxy1 ignores a line: Unknown keyword 'prority'" },
  ]);
});

it('tells the programs of one container apart', () => {
  const lines = ['keepalived: a', 'b', 'pgbouncer: c'];
  expect(linesOf('keepalived', false, lines)).toEqual(['a']);
  expect(linesOf('vip-manager', false, lines)).toEqual([]);
  expect(linesOf('etcd', true, ['b'])).toEqual(['b']);
});

it.each(['./run: 3: exec: vip-manager: not found', 'exited with code 127'])('blames our image for %j', (line) => {
  expect(() => refusalOf(logOf('vip-manager', '', line))).toThrow("the twin's image cannot run");
});
