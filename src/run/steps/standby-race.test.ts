import { once } from 'node:events';
import type { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { prepareStandbyRace } from './standby-race.js';

interface Options {
  stdin: PassThrough;
  onOutput: (text: string) => void;
}

/** Runs the race against a leader whose script is `exec`, and returns what the history gets. */
async function race(exec: (options: Options) => Promise<void>) {
  const events: object[] = [];
  const context = {
    remoteOf: () => ({ exec: (_command: string[], options: Options) => exec(options) }),
    clock: { now: () => 0 },
    ttlMs: 30_000,
    record: (event: object) => events.push(event),
  };
  const release = await prepareStandbyRace({ name: 'db1' }, context);
  expect(events).toEqual([]);
  await release();
  return events;
}

const answer = (word: string) => async (options: Options) => {
  await Promise.resolve();
  options.onOutput('READY\n');
  await once(options.stdin, 'data');
  options.onOutput(word);
};

it('stops the WAL sender only at the moment of the fault', async () => {
  expect(await race(answer('STOPPED\n'))).toMatchObject([{ what: 'standby-ahead', reached: true }]);
});

it('records a sender that could not be stopped', async () => {
  expect(await race(answer('No such process\n'))).toMatchObject([{ what: 'standby-ahead', reached: false }]);
});

it('goes on without the race if the leader has no second standby, or the script fails', async () => {
  expect(await race(() => Promise.resolve())).toEqual([]);
  expect(await race(() => Promise.reject(new Error('no bash')))).toEqual([]);
});
