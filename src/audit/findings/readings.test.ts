import { expect, it } from 'vitest';
import { outage } from './readings.js';

it.each([
  [undefined, '12.0 s'],
  ['healed', 'at least 12.0 s, until the heal'],
  ['endless', 'at least 12.0 s, until the heal'],
])('gives an outage whose record has the end %s as "%s"', (end, short) => {
  const timings = { writeOutages: { count: 1, longestMs: 12_000, totalMs: 12_000 } };
  expect(
    outage(
      { timings, outages: [{ kind: 'route', measuredMs: 12_000, worstMs: 12_000, unused: [], end }] } as never,
      false,
    ),
  ).toMatchObject({
    short,
    lastsUntilHeal: end === 'endless',
  });
});
