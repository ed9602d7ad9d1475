import { expect, it } from 'vitest';
import { BaselineError, EnvironmentError, NotPossibleError } from '../../../core/errors.js';
import type { Engine } from '../../../infra/docker/engine.js';
import type { RoundQueue, Task } from './round-queue.js';
import { afterNoResult, afterRound, errorsInARow, work } from './worker.js';
import { parseQueueUrl } from './address.js';

/** What a worker does with a round that cannot begin, and was returned `retries` times before. */
async function endOfRound(retries: number, { isInterrupted = false } = {}): Promise<string[]> {
  const done: string[] = [];
  const interruption = new AbortController();
  // The worker would rest after the round.
  const stop = () => interruption.abort(new Error('interrupted'));
  const end = (how: string) => (_task: Task, reason: string) => {
    done.push(`${how}: ${reason}`);
    stop();
    return Promise.resolve();
  };
  const queue = {
    take: () => Promise.resolve({ id: 'a1', campaign: 'a', cell: 0, round: 1, retries }),
    giveBack: end('given back'),
    giveUp: end('given up'),
    tables: {
      campaign: () => {
        if (isInterrupted) stop();
        return Promise.reject(new Error('no stack'));
      },
    },
  } as unknown as RoundQueue;
  // Nothing listens there: the lock of the round is never held.
  const address = parseQueueUrl('postgres://127.0.0.1:1', {});
  const rest = { engine: {} as Engine, out: '', idleMs: 0, log: () => undefined };
  await expect(work({ queue, address, signal: interruption.signal, ...rest })).rejects.toThrow('interrupted');
  return done;
}

it('gives a round that cannot begin to other workers first, then ends it for all', async () => {
  expect(await endOfRound(1)).toEqual(['given back: no stack']);
  expect(await endOfRound(2)).toEqual(['given up: no stack']);
});

it('only gives the round of an interrupted worker back', async () => {
  expect(await endOfRound(2, { isInterrupted: true })).toEqual(['given back: no stack']);
});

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
