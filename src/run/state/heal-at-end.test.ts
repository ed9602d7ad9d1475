import { expect, it } from 'vitest';
import { EnvironmentError, InterruptedError } from '../../core/errors.js';
import { healAtEnd } from './heal-at-end.js';
import { StateLog } from './log.js';

async function listLines(reason: Error, hasLastingFault: boolean, failure?: Error): Promise<string[]> {
  const lines: string[] = [];
  const options = { project: {}, stateListener: new StateLog((line) => lines.push(line)) };
  const heal = (): Promise<void> => {
    lines.push('heal');
    return failure ? Promise.reject(failure) : Promise.resolve();
  };
  const run = { signal: AbortSignal.abort(reason), options };
  await healAtEnd(run as never, { heal }, { injector: { hasLastingFault } } as never).catch(() => lines.push('thrown'));
  return lines.map((line) => line.replace(/[.:].*/, ''));
}

it('after Ctrl-C, says that the fault is undone as soon as it is, and only then', async () => {
  const interrupt = new InterruptedError('SIGINT');
  expect(await listLines(interrupt, true)).toEqual(['heal', 'The fault is undone']);
  expect(await listLines(interrupt, false)).toEqual(['heal', 'No fault is in force']);
  expect(await listLines(interrupt, true, new Error('no'))).toEqual(['heal', 'A fault could not be undone', 'thrown']);
  expect(await listLines(new EnvironmentError('lost'), true)).toEqual(['heal']);
});
