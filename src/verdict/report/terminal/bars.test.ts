import { expect, test } from 'vitest';
import { phaseLines } from './bars.js';
import { colorsFor } from './text.js';

const timing = (measuredMs: number) => ({ measuredMs, uncertaintyMs: 0 });

test('the bars of the phases are in proportion, and a phase without a length has none', () => {
  const phases = { detection: timing(10_000), election: timing(5000), promotion: timing(1), routing: timing(0) };
  const bars = phaseLines({ phases }, 80, colorsFor(false)).map((line) => /[█-▏]*$/.exec(line)?.[0] ?? '');
  const [, longest = '', half = '', ...others] = bars;
  expect([half.length, ...others]).toEqual([Math.ceil(longest.length / 2), '▏', '']);
});
