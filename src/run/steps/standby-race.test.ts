import { once } from 'node:events';
import { expect, it } from 'vitest';
import { prepareStandbyRace } from './standby-race.js';

/** Runs the race against a leader whose script is `exec`, and returns what the history gets. */
async function race(exec) {
  const events = [];
  const context = {
    remoteOf: () => ({ exec: (_command, options) => exec(options) }),
    clock: { now: () => 0 },
    ttlMs: 30_000,
    record: (event) => events.push(event),
  };
  const release = await prepareStandbyRace({ name: 'db1' }, context);
  expect(events).toEqual([]);
  await release();
  return events;
}

const answer = (word) => async (options) => {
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
