import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { simulateTime } from '../../core/testing/simulate-time.js';
import type { NewEvent } from '../../history/events.js';
import type { FaultStep, ScenarioInput } from '../../scenario/file/schema.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { createAimer } from './aim.js';

type Asked = Partial<ScenarioInput> & { loopWaitMs?: number; isRunning?: boolean; canWait?: boolean };

/** Aims a kill at a user's Patroni that has no log. `answer` gives `dcs_last_seen` for each request; null: nonsense. */
async function aimAt(
  answer: (request: number) => number | null,
  { loopWaitMs = 100, isRunning = false, canWait = false, ...more }: Asked = {},
) {
  simulateTime();
  const answeredMs: number[] = [];
  const server = createServer((_request, response) => {
    const seen = answer(answeredMs.push(performance.now()));
    const status = {
      state: 'running',
      role: 'primary',
      dcs_last_seen: seen,
      patroni: { version: '4.0.7', scope: 'a' },
    };
    response.end(seen === null ? 'busy' : JSON.stringify(status));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => server.close().closeAllConnections());
  const rest = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const node = { name: 'db1', role: 'patroni', ref: {}, ports: new Map([['rest', rest]]) };
  const events: NewEvent[] = [];
  const context = {
    cluster: { isUserProject: true, nodes: [node] },
    view: { leader: 'db1', lastFaultAt: 0 },
    clock: { now: () => performance.now(), toWall: (ms: number) => ms },
    remoteOf: () => ({ clock: () => Promise.resolve({ offset: 0 }) }),
    signal: new AbortController().signal,
    record: (event: NewEvent) => void events.push(event),
    loopWaitMs,
    ttlMs: 30_000,
  };
  const asked = scenario({ isWorstCase: true, ...more });
  if (isRunning) asked.stack.project = {} as never;
  const aimer = createAimer({ scenario: asked, settings: { primaryStartTimeout: 300 } } as never, context as never);
  const { dueMs, strikeMs } = (await aimer?.awaitMoment(asked.steps[0] as FaultStep, [node] as never, canWait)) ?? {};
  const leftMs = dueMs && dueMs - performance.now();
  const findMeetingInMs = (takesMs: number) => {
    context.view.lastFaultAt = performance.now() + takesMs;
    const metMs = aimer?.findMeetingMs(asked.steps[0] as FaultStep);
    return metMs && metMs - performance.now();
  };
  return {
    leftMs,
    strikesInMs: strikeMs && strikeMs - performance.now(),
    findMeetingInMs,
    requests: answeredMs.length,
    sinceMs: performance.now() - (answeredMs.at(-1) ?? 0),
    events,
  };
}

it('a fault waits for the next cycle, and for the renewal that follows its read of the DCS', async () => {
  const { requests, sinceMs, events } = await aimAt((request) => (request < 3 ? 1 : 2));
  expect([requests, events]).toEqual([3, []]);
  expect(sinceMs).toBeGreaterThanOrEqual(200);
});

it('a bad answer does not end that wait', async () => {
  expect(await aimAt((request) => [null, 1, null, 1][request - 1] ?? (request > 4 ? 2 : null))).toMatchObject({
    requests: 5,
    events: [],
  });
});

it.each([
  ['a brief fault has to be in force before the cycle', '5s', 3000, expect.closeTo(1200, -2) as number],
  ['a lasting fault meets a later cycle', '30s', 3000, undefined],
  ['a short loop has no moment to miss', '5s', 1000, undefined],
])('%s', async (_what, hold, loopWaitMs, leftMs) => {
  const steps = [{ fault: 'pause', target: 'all-dcs', hold }] as ScenarioInput['steps'];
  expect((await aimAt((request) => (request < 3 ? 1 : 2), { steps, loopWaitMs })).leftMs).toEqual(leftMs);
});

it.each([
  ['a brief fault has no known moment', '5s', null],
  ['a lasting fault needs none', '30s', undefined],
])('without a cycle, %s', async (_what, hold, leftMs) => {
  const steps = [{ fault: 'pause', target: 'all-dcs', hold }] as ScenarioInput['steps'];
  expect((await aimAt(() => null, { steps, loopWaitMs: 1600 })).leftMs).toBe(leftMs);
});

it.each([
  ['from the cycle that it was aimed at', 3000, 100, expect.closeTo(1500, -2) as number],
  ['from the first cycle of a short loop', 1000, 100, expect.closeTo(500, -2) as number],
  ['from its injection if that came late', 3000, 2000, undefined],
])('the hold of a stall counts %s', async (_what, loopWaitMs, takesMs, inMs) => {
  const steps = [{ fault: 'pause', target: 'all-dcs', hold: '5s' }] as ScenarioInput['steps'];
  const { findMeetingInMs } = await aimAt((request) => (request < 3 ? 1 : 2), { steps, loopWaitMs });
  expect(findMeetingInMs(takesMs)).toEqual(inMs);
});

const withUnit = (unit: object) => ({ stack: { layout: { nodes: { patroni1: { unit } } } } }) as Asked;

it.each<[string, Asked, boolean]>([
  ['restarts it at once', withUnit({ restart: 'always', killMode: 'process' }), false],
  ['races the key', withUnit({ restart: 'always', restartDelayMs: 25_000, killMode: 'mixed' }), true],
  ['leaves PostgreSQL running for good', withUnit({ restart: 'no', killMode: 'process' }), true],
  ['sleeps beside PostgreSQL', withUnit({ restart: 'always', sleepMs: 45_000, killMode: 'process' }), true],
  ['ends PostgreSQL for good', withUnit({ restart: 'no', killMode: 'mixed' }), false],
  ['is that of a running cluster', { isRunning: true }, true],
])('a Patroni whose supervisor %s', async (_what, asked, isKilledBeforeCycle) => {
  const steps = [{ fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold: '48s' }] as const;
  const { leftMs } = await aimAt((request) => (request < 3 ? 1 : 2), { ...asked, steps: [...steps], loopWaitMs: 3000 });
  expect(leftMs !== undefined).toBe(isKilledBeforeCycle);
});

it('a kill that can wait on its node is asked for early, and strikes shortly before it is due', async () => {
  const steps = [{ fault: 'process', target: 'leader', process: 'patroni', signal: 'kill' }] as ScenarioInput['steps'];
  const asked = { steps, loopWaitMs: 4000, isRunning: true, canWait: true };
  const { leftMs = 0, strikesInMs } = await aimAt((request) => (request < 3 ? 1 : 2), asked);
  expect([strikesInMs, leftMs]).toEqual([expect.closeTo(2000, -2), expect.closeTo(2700, -2)]);
});

it('an aim that failed is in the history', async () => {
  const { events } = await aimAt(() => null);
  expect(events).toMatchObject([{ kind: 'waited', what: 'worst-moment', reached: false }]);
});
