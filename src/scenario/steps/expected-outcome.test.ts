import { expect, it } from 'vitest';
import type { CommandResult } from '../../infra/docker/exec.js';
import { isAsExpected, type ExpectedOutcome } from './expected-outcome.js';

const RESULTS: Record<string, CommandResult> = {
  ten: { exitCode: 0, stdout: '10\n', stderr: '' },
  refused: { exitCode: 3, stdout: '10\n', stderr: 'WARNING:  25P01: no transaction\nFEHLER:  25006: read-only\n' },
  late: { exitCode: null, stdout: '10\n', stderr: '' },
};

it.each<[ExpectedOutcome, string[]]>([
  ['ok', ['ten']],
  ['error', ['refused']],
  ['timeout', ['late']],
  ['any', ['ten', 'refused', 'late']],
  [{ output: 10 }, ['ten']],
  [{ output: 1 }, []],
  [{ contains: '1.' }, []],
  [{ matches: '^1.$' }, ['ten']],
  [{ matches: '^$' }, []],
  [{ exitCode: 3, contains: 'read-only' }, ['refused']],
  [{ sqlstate: '25006' }, ['refused']],
  [{ sqlstate: '25P01' }, []],
])('%j is met by %j', (expected, names) => {
  expect(Object.entries(RESULTS).flatMap(([name, result]) => (isAsExpected(expected, result) ? name : []))).toEqual(
    names,
  );
});
