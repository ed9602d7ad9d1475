import { expect, it } from 'vitest';
import { BaselineError, EnvironmentError, InterruptedError, UsageError, type ChaosError } from '../core/errors.js';
import type { RunResult } from '../verdict/explain/run-result.js';
import { exitCodeOf } from './exit-code.js';
import type { Verdict } from '../verdict/checks/result.js';

const run = (verdict: Verdict, failure: ChaosError | null = null) => ({ result: { verdict } as RunResult, failure });

/** The gravest first. */
const OUTCOMES = [
  [run('inconclusive', new InterruptedError()), 130],
  [run('error', new UsageError('bad')), 64],
  [run('fail'), 1],
  [run('error'), 3],
  [run('inconclusive'), 2],
  [run('pass'), 0],
] as const;

it.each(OUTCOMES.map(([outcome, code], index) => ({ outcome, code, index })))(
  'exit code $code outranks all milder ones, in any order',
  ({ outcome, code, index }) => {
    const milder = OUTCOMES.slice(index + 1).map(([one]) => one);
    expect([exitCodeOf([outcome, ...milder]), exitCodeOf([...milder, outcome])]).toEqual([code, code]);
  },
);

it.each([
  ['a skipped run', run('skipped'), 2],
  ['a failure that was proven before the machine gave up', run('fail', new BaselineError('slow')), 1],
  ['a failure whose report could not be written', run('fail', new EnvironmentError('full')), 1],
  ['a pass whose report could not be written', run('pass', new EnvironmentError('full')), 3],
])('%s has its own code', (_what, outcome, code) => {
  expect(exitCodeOf([outcome])).toBe(code);
});
