import { expect, it } from 'vitest';
import { BaselineError, EnvironmentError, NotPossibleError } from '../../../core/errors.js';
import { afterNoResult, afterRound, errorsInARow } from './after-round.js';

const campaign = { runs: 10 };
const unmeasured = { leftOut: 'no leader' };

it('takes an error of the harness for the result of its round, and holds it against the host in a campaign', () => {
  const failure = new EnvironmentError('no leader');
  expect(afterRound(failure, unmeasured, campaign)).toMatchObject({ isGivenBack: false, isOfHost: true });
  expect(afterRound(failure, unmeasured, { runs: 1 })).toMatchObject({ isGivenBack: false, isOfHost: false });
});

it('gives a round without a result back twice, whatever the error, and rests so that other hosts get it', () => {
  for (const failure of [new EnvironmentError('no stack'), new NotPossibleError('no netem')]) {
    const after = [0, 1, 2].map((retries) => afterNoResult(failure, { retries }, false));
    expect(after.map(({ isGivenBack }) => isGivenBack)).toEqual([true, true, false]);
    expect(after.every(({ restMs }) => restMs > 0)).toBe(true);
    expect(afterNoResult(failure, { retries: 2 }, true).isGivenBack).toBe(true);
  }
});

it('counts the errors of a host in a row, whatever single jobs fail between them', () => {
  const failure = new EnvironmentError('no leader');
  const first = errorsInARow(0, { failure, isOfHost: true });
  const other = errorsInARow(first, { failure, isOfHost: false });
  expect([first, other, errorsInARow(other, { failure, isOfHost: true })]).toEqual([1, 1, 2]);
  expect(errorsInARow(2, { failure: null, isOfHost: false })).toBe(0);
});

it('delivers a round that was skipped, or that a busy machine could not run', () => {
  for (const failure of [new NotPossibleError('no netem'), new BaselineError('too busy')])
    expect(afterRound(failure, unmeasured, campaign)).toMatchObject({
      isGivenBack: false,
      isOfHost: false,
    });
});

it('rests after a round that another host may measure', () => {
  const rests = (leftOut: string | null, runs: number) => afterRound(null, { leftOut }, { runs }).restMs > 0;
  expect([rests(null, 10), rests('too busy', 10), rests('too busy', 1)]).toEqual([false, true, false]);
});
