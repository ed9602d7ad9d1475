import { expect, it, onTestFinished, vi } from 'vitest';
import { EnvironmentError, InterruptedError, UsageError, type ChaosError } from '../core/errors.js';
import { packageVersion } from '../core/paths.js';
import { endWith, failureOf } from './ending.js';

function end(failure: ChaosError | null, json = false, exitCode = 1) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const ending = { exitCode, failure, resume: 'again', document: { runs: 2 }, summary: () => 'two runs\n' };
  return { ...endWith(ending, json), stderr: write.mock.calls.map(([text]) => String(text)).join('') };
}

it('ends with the verdict of the runs', () => {
  expect(end(null)).toEqual({ exitCode: 1, stdout: '\ntwo runs\n', stderr: '' });
});

it('says last how to go on after Ctrl-C, which is no error', () => {
  expect(end(new InterruptedError('SIGINT'))).toEqual({
    exitCode: 130,
    stdout: '\ntwo runs\n\nTo resume: again\n',
    stderr: '',
  });
});

it('keeps stdout to the one document after an error', () => {
  const { exitCode, stdout, stderr } = end(new EnvironmentError('no engine', { hint: 'Start it.' }), true, 0);
  expect([exitCode, JSON.parse(stdout)]).toEqual([3, { harnessVersion: packageVersion(), runs: 2 }]);
  expect(stderr).toBe('error: no engine\n  Start it.\n\nTo resume: again\n');
});

it('lets no error hide a proven failure', () => {
  expect(end(new EnvironmentError('no engine')).exitCode).toBe(1);
});

it('has no summary for bad usage', async () => {
  await expect(failureOf(Promise.reject(new UsageError('no such drill')))).rejects.toThrow('no such drill');
});
