import { expect, it } from 'vitest';
import { clientOutages } from './outages.js';

/** A request each `stepMs`: `+` succeeds, `x` fails, and at `.` nothing ends. */
function writesOf(pattern: string, stepMs = 200) {
  return pattern.split('').flatMap((sign, index) => {
    const outcome = sign === '+' ? ('ok' as const) : ('rejected' as const);
    return sign === '.' ? [] : [{ t: index * stepMs, startMs: index * stepMs - 5, outcome }];
  });
}

const STEADY = '+'.repeat(11);

it.each([
  ['a short pause', `+++...${STEADY}`, []],
  ['errors', `+++xx${STEADY}`, [[400, 1000, false]]],
  ['a hang', `+++......${STEADY}`, [[400, 1800, false]]],
  ['a pool with some bad connections', '+++x++x++x++', [[400, 2400, true]]],
  ['a hang to the end', '+++......', [[400, 1800, true]]],
  [
    'two failovers',
    `+++x${STEADY}x${STEADY}`,
    [
      [400, 800, false],
      [2800, 3200, false],
    ],
  ],
  ['an error before the fault', `+x+${STEADY}`, []],
])('measures %s', (_what, pattern, expected) => {
  const outages = clientOutages(writesOf(pattern), 500, pattern.length * 200);
  expect(outages.map(({ fromMs, toMs, isOpen }) => [fromMs, toMs, isOpen])).toEqual(expected);
});

it('does not take the pace of a slow client for outages', () => {
  expect(clientOutages(writesOf('++++++', 3000), 7000, 16_000)).toEqual([]);
});

it('does not take a request that hung alone for an outage', () => {
  expect(clientOutages([...writesOf(STEADY), { t: 2050, startMs: 600, outcome: 'indeterminate' }], 500, 2100)).toEqual(
    [],
  );
});
