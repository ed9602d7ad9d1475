import { expect, it } from 'vitest';
import { simulateTime } from '../../core/testing/simulate-time.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { ClusterView } from '../observe/view.js';
import { makePatient, outlastRto } from './outlast-rto.js';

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
