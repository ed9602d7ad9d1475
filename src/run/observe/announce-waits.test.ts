import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { nameWait } from '../../core/open-waits.js';
import { sleep, waitFor, within } from '../../core/wait.js';
import type { HistoryEvent } from '../../history/events.js';
import { briefReporter, plainReporter } from '../../verdict/report/live.js';
import { announceWaits } from './announce-waits.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns the announcements of a run that does `work`. */
async function listen(work: (record: (event: object) => void) => Promise<unknown>) {
  const events: HistoryEvent[] = [];
  const listeners: ((event: HistoryEvent) => void)[] = [];
  const record = (event: HistoryEvent): void => {
    events.push(event);
    for (const listener of listeners) listener(event);
  };
  const beganMs = performance.now();
  const clock = { now: () => performance.now() - beganMs };
  const recorder = { subscribe: (listener: (typeof listeners)[number]) => listeners.push(listener) } as never;
  const done = announceWaits({ clock, record, recorder }, () => work(record));
  await vi.advanceTimersByTimeAsync(200_000);
  await done;
  return events.filter((event) => event.kind === 'waiting');
}

const pollInVain = (timeoutMs: number): Promise<unknown> => {
  const look = async () => ({
    done: false as const,
    saw: await within(
      sleep(900).then(() => 'pg2 silent'),
      'a look',
      1000,
    ),
  });
  return waitFor(look, { what: 'a leader', timeoutMs }).catch(() => undefined);
};

it('says after 15 s, and then every 30 s, what the innermost wait is for and what it last saw', async () => {
  const told = await listen(() => nameWait({ what: 'the outer wait' }, () => pollInVain(80_000)));
  expect(told.map(({ t }) => t)).toEqual([15_000, 45_000, 75_000]);
  expect(told[0]).toMatchObject({ what: 'a leader', fromMs: 0, timeoutMs: 80_000, saw: 'pg2 silent' });
  expect(plainReporter()(told[0])).toMatch(/15\.0 s.*80\.0 s.*pg2 silent/);
  expect(told.map(briefReporter('mine')).map(Boolean)).toEqual([false, true, true]);
});

it('names the phase during a wait that has no name', async () => {
  const told = await listen(async (record) => {
    record({ kind: 'phase', phase: 'tear-down' });
    await sleep(20_000);
  });
  expect(told).toMatchObject([{ t: 15_000, what: 'the clean-up' }]);
});

it('does not let several short waits add up to a long silence', async () => {
  const told = await listen(async () => {
    for (const what of ['one', 'two', 'three', 'four']) await within(sleep(9000), what, 10_000);
  });
  expect(told.map(({ what }) => what)).toEqual(['two', 'four']);
});

it('does not name the phase in the moment between two waits', async () => {
  const told = await listen(async () => {
    await within(sleep(35_000), 'the first', 60_000);
    await within(sleep(5000), 'the second', 60_000);
  });
  expect(told.map(({ what }) => what)).toEqual(['the first', 'the second']);
});

it('says nothing while steps follow each other, or after the run', async () => {
  const told = await listen(async (record) => {
    for (let step = 0; step < 5; step += 1) await pollInVain(10_000).then(() => record({ kind: 'step' }));
  });
  expect(told).toEqual([]);
});

it('keeps the waits of two runs in one process apart', async () => {
  const both = await Promise.all(['a', 'b'].map((what) => listen(() => within(sleep(20_000), what, 30_000))));
  expect(both.map((told) => told.map(({ what }) => what))).toEqual([['a'], ['b']]);
});
