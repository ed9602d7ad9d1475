import { expect, it } from 'vitest';
import { simulateTime } from '../../core/testing/simulate-time.js';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { ClusterView } from '../observe/view.js';
import { awaitLateOutage } from './late-outage.js';

const NOW_MS = 10_000;
const WHOLE_MS = 6000;

it.each([
  ['nothing is down', 'write', NOW_MS, NOW_MS, false, 10],
  ['writes are back in time', 'write', 7000, 15_000, true, 15],
  ['writes stay down beyond the limit', 'write', 7000, Infinity, true, 39],
  ['reads are back in time', 'read', 7000, 15_000, true, 15],
  ['reads were down before the recovery already', 'read', 1000, Infinity, false, 10],
])('the load ends as soon as it can if %s', async (_what, downKind, downMs, backMs, isLate, endS) => {
  simulateTime();
  const view = new ClusterView();
  const answer = (kind: string, t: number) => view.follow({ kind, outcome: 'ok', t, writer: 0 } as never);
  let nowMs = NOW_MS;
  const now = (): number => {
    nowMs += 20;
    for (const kind of ['write', 'read']) answer(kind, kind === downKind && nowMs < backMs ? downMs : nowMs);
    return nowMs;
  };
  const context = { view, clock: { now }, signal: new AbortController().signal } as never;
  expect(await awaitLateOutage(scenario({ userOptions: { rtoMs: 30_000 } }), context, WHOLE_MS)).toBe(isLate);
  expect(Math.round(nowMs / 1000)).toBe(endS);
});
