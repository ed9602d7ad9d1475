import { expect, it } from 'vitest';
import { simulateTime } from '../../core/testing/simulate-time.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { ClusterView } from '../observe/view.js';
import { makePatient, outlastOutage, outlastRto } from './outlast-rto.js';

it.each([
  [undefined, '30s', 30_000],
  [20_000, '30s', 30_000],
  [45_000, '30s', 47_000],
  [45_000, '2s', 2000],
])('with an RTO of %s ms, a timeout of %s becomes %i ms', (rtoMs, statementTimeout, expectedMs) => {
  expect(makePatient(scenario({ userOptions: { rtoMs }, load: { statementTimeout } })).statementTimeout.ms).toBe(
    expectedMs,
  );
});

it.each<[string, Partial<ScenarioInput>, number[], number]>([
  ['ends at once without an RTO', { userOptions: {} }, [], 25],
  ['ends when all sessions have written', {}, [0, 1], 25],
  ['outlasts the RTO while one session hangs', {}, [0, 2], 47],
  ['outlasts the RTO with a client', { clients: 'all' }, [0, 1], 47],
])('after a failover at 25 s, the fault %s', async (_name, change, writers, endS) => {
  simulateTime();
  const view = new ClusterView();
  for (const writer of writers) view.lastWriteOf.set(writer, 25_200);
  let nowMs = 25_000;
  const context = { view, clock: { now: () => (nowMs += 100) }, signal: new AbortController().signal };
  await outlastRto(scenario({ userOptions: { rtoMs: 45_000 }, load: { writers: 2 }, ...change }), context as never);
  expect(Math.round(nowMs / 1000)).toBe(endS);
});

it.each([
  ['until that route takes writes', 36_000, 36],
  ['until the RTO is over', Infinity, 47],
])('with a second route that is still down, the fault lasts %s', async (_name, backMs, endS) => {
  simulateTime();
  const asked = scenario({ isWorstCase: true, userOptions: { rtoMs: 45_000 }, load: { writers: 1 } });
  for (const outlast of [outlastRto, outlastOutage]) {
    const view = new ClusterView();
    view.extraRoutes = ['libpq'];
    let nowMs = 25_000;
    const write = (writer: number, route?: string) =>
      view.follow({ kind: 'write', outcome: 'ok', t: nowMs, writer, route } as never);
    const now = (): number => {
      nowMs += 250;
      write(0);
      if (nowMs >= backMs) for (const writer of [1000, 1001, 1002]) write(writer, 'libpq');
      return nowMs;
    };
    const loop = { ttlMs: 20_000, loopWaitMs: 1000 };
    await outlast(asked, { view, clock: { now }, signal: new AbortController().signal, loop } as never);
    expect(Math.round(nowMs / 1000)).toBe(endS);
  }
});

it('a leader that took writes for 10 s more keeps its fault until the RTO is over for them', async () => {
  simulateTime();
  const view = new ClusterView();
  view.follow({ kind: 'write', outcome: 'ok', t: 10_000, writer: 0 } as never);
  let nowMs = 30_000;
  const loop = { ttlMs: 30_000, loopWaitMs: 10_000 };
  const context = { view, clock: { now: () => (nowMs += 250) }, signal: new AbortController().signal, loop };
  await outlastOutage(scenario({ isWorstCase: true, userOptions: { rtoMs: 45_000 } }), context as never);
  expect(Math.round(nowMs / 1000)).toBe(57);
});
