import { expect, it } from 'vitest';
import { calibrationTargets } from './calibration-targets.js';

it.each([
  [1, 25, true],
  [2, 26, false],
])('with %i of 30 outside, and an error and a rate of %i, the targets are met: %s', (outside, value, met) => {
  const rows = Array.from({ length: 30 }, (_row, index) => ({
    holds: index >= outside,
    errorMs: -value,
    newPerSecond: value,
  }));
  expect(calibrationTargets(rows).map(({ isMet }) => isMet)).toEqual([met, met, met]);
});
