import { expect, it } from 'vitest';
import type { ScenarioInput } from '../../../scenario/file/schema.js';
import { judge } from '../../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../../judge/testing/timed-outage.js';

const step = { fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold: '48s' };

function findWorstMs(timing: Timing, unit?: object, resetMs?: number): number | undefined {
  const stack = unit && ({ layout: { nodes: { patroni1: { unit } } } } as ScenarioInput['stack']);
  const builder = timeOutage({ step, ...timing });
  if (resetMs !== undefined) builder.log(FAULT_MS + resetMs, 'patroni1', 'watchdog-reset');
  return judge(askWorstCase(600_000, { step }, stack && { stack }), builder.events()).outages[0]?.worstMs;
}

it.each([
  ['no known unit', undefined, 0, undefined],
  ['a unit that ends PostgreSQL', { restart: 'no', killMode: 'mixed' }, 0, undefined],
  ['a watchdog that fires in time', { restart: 'no', killMode: 'process' }, 5000, 5000],
])('with %s, a kill before the cycle has the worst case of one after it', (_what, unit, lastWrite, resetMs) => {
  const after = findWorstMs({ lastWrite, keyGone: 30_000 }, unit, resetMs) ?? 0;
  expect(findWorstMs({ lastWrite, keyGone: 21_500 }, unit, resetMs)).toBeCloseTo(after, -2);
  expect(after).toBeGreaterThan(30_000);
});
