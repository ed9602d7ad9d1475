import { expect, it } from 'vitest';
import type { Engine } from '../../../infra/docker/engine.js';
import type { RoundQueue, Task } from './round-queue.js';
import { work } from './worker.js';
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
