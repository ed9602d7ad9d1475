import { expect, it } from 'vitest';
import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { predict, type FailureMode } from '../failover/predictions.js';
import { CONFIG } from '../testing/example-stack.js';

function outageMs(mode: FailureMode, differs: object): number {
  const patroni = { ...CONFIG.patroni, loopWaitMs: 5000, ...differs };
  const config = { ...CONFIG, kind: 'config' as const, id: 1, t: 0, unc: 0, src: 'run', patroni };
  return predict({ config, mode, dcs: recordedDcs(), writePacingMs: 10, members: 3 }).outage.maxMs;
}

it.each([
  ['gone', 10_000],
  ['frozen', 65_000],
  ['crash-in-place', 0],
] as const)('a primary_race_backoff of 60 s costs a leader that is %s up to %i ms', (mode, ms) => {
  expect(outageMs(mode, { raceBackoffMs: 60_000 }) - outageMs(mode, {})).toBe(ms);
});

it('strict mode has no upper bound where the third member never confirms a commit', () => {
  expect(outageMs('gone', { synchronousModeStrict: true })).toBeLessThan(60_000);
  expect(outageMs('gone', { synchronousModeStrict: true, unconfirmingReplicas: 1 })).toBe(Infinity);
});
