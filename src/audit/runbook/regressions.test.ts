import { expect, it } from 'vitest';
import { regressionsOf } from './regressions.js';

const OF_DRILL = { drill: 'switchover', situations: [], text: '', value: 0 };
const outage = (seconds: number, isHarm: boolean, more = {}) => ({
  ...OF_DRILL,
  kind: 'outage',
  unit: 'ms',
  value: 1000 * seconds,
  isHarm,
  ...more,
});
const failed = (...keys: string[]) => ({
  ...OF_DRILL,
  kind: 'failed-check',
  isHarm: keys.length > 0,
  failures: keys.map((key) => ({ key, reason: key })),
});
const NO_LOSS = { ...OF_DRILL, kind: 'loss', isHarm: false };

it.each([
  ['an outage that now misses its limit', [outage(20, false)], outage(35, true), true],
  ['the same by no more than the spread', [outage(29.5, false)], outage(30.2, true), false],
  ['an old miss that stays', [outage(40, true)], outage(43, true), false],
  ['an old miss that grows', [outage(40, true)], outage(60, true), true],
  ['the same on a busy machine', [outage(40, true)], outage(60, true, { isMachineBusy: true }), false],
  ['an old miss that no longer ends', [outage(40, true)], outage(40, true, { lastsUntilHeal: true }), true],
  ['a check that passed', [failed()], failed('rejoin'), true],
  ['a check that failed', [failed('steps 1'), failed('rejoin')], failed('rejoin'), false],
  ['another check than the one that failed', [failed('steps 1')], failed('rejoin'), true],
  ['a further step of the check that failed', [failed('steps 1')], failed('steps 1', 'steps 3'), true],
  ['a harm that was not measured', [], failed('rejoin'), false],
])('after a fix: %s', (_what, before, after, isWorse) => {
  const found = regressionsOf({ observations: [NO_LOSS, ...before], findSpreadMs: () => 1000 }, [after]);
  expect(found).toEqual(isWorse ? [after] : []);
});
