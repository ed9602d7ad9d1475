import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { listCutLengths } from './lengthen-fault.js';
import { runRounds, type StepContext } from './run-steps.js';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const TIMERS = { loopWaitMs: 10_000, retryTimeoutMs: 10_000, ttlMs: 30_000 };
const now = () => Number(vi.getMockedSystemTime());
const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs the fault against a leader whose cycles end at multiples of 10 s, and that a longer cut demotes. */
async function cutLeader(limitMs: number, injectionsMs: number[] = []) {
  const cuts: { fromMs: number; toMs: number }[] = [];
  const events: NewEvent[] = [];
  const view = { leader: 'patroni1', demotedAt: new Map<string, number>(), lastFaultAt: 0 };
  const context = {
    view,
    clock: { now },
    signal: new AbortController().signal,
    record: (event: NewEvent) => void events.push(event),
    loop: { ...TIMERS, awaitCycle: () => pause(10_000 - (now() % 10_000)).then(() => now()) },
    injector: {
      awaitArmed: () => Promise.resolve(),
      inject: () => pause(injectionsMs.shift() ?? 300).then(() => void (view.lastFaultAt = now())),
    },
    actions: {
      heal: () => {
        cuts.push({ fromMs: view.lastFaultAt, toMs: now() });
        if (now() - view.lastFaultAt > limitMs) view.demotedAt.set('patroni1', now());
        return Promise.resolve();
      },
    },
    awaitRecovered: () => Promise.resolve(true),
  };
  const { steps } = scenario({ steps: [{ fault: 'partition', target: 'leader', repeat: 'until-demotion' }] });
  const done = runRounds({ steps, rounds: 1 }, context as unknown as StepContext);
  await vi.advanceTimersByTimeAsync(2_000_000);
  await done;
  return { cuts, events };
}

it('begins each cut just before a cycle, and stops at the first that demotes the leader', async () => {
  const { cuts } = await cutLeader(7000);
  expect(cuts.map(({ fromMs }) => 10_000 - (fromMs % 10_000))).toEqual([900, 700, 700, 700, 700]);
  expect(cuts.map(({ toMs }) => toMs % 10_000)).toEqual([2333, 3333, 4333, 5333, 6333]);
});

it('heals a cut at once that has missed its cycle, and tries that length again', async () => {
  const { cuts } = await cutLeader(5000, [2000, 2000, 2000, 2000]);
  expect(cuts.map(({ fromMs, toMs }) => toMs - fromMs)).toEqual([0, 3033, 4033, 5033]);
});

it('ends at ttl, and sees a cycle after the last cut, if no cut demotes the leader', async () => {
  const { cuts, events } = await cutLeader(Infinity);
  expect(cuts).toHaveLength(28);
  expect(events.at(-1)?.t).toBeGreaterThan(cuts.at(-1)?.toMs ?? Infinity);
});

it('keeps the lengths of short timers half a second apart', () => {
  expect(listCutLengths({ retryTimeoutMs: 3000, ttlMs: 20_000 }).slice(0, 3)).toEqual([0, 500, 1000]);
});
