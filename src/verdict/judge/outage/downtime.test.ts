import { expect, it } from 'vitest';
import { AT, leaderKill, scenario } from '../testing/cases.js';
import { checkOf } from '../testing/check-of.js';
import type { HistoryBuilder } from '../testing/history.js';

function withoutAcks(builder: HistoryBuilder, fromMs: number, toMs: number): HistoryBuilder {
  return builder.without(({ kind, t }) => kind === 'write' && t > fromMs && t < toMs);
}

it.each([
  [300, '< 28s', 'fail', /^29\.1 s in 2 outages/],
  [300, '< 30s', 'pass', /^29\.1 s in 2 outages/],
  [300, 'predicted', 'fail', /^29\.1 s in 2 outages/],
  [5_100, '< 28s', 'pass', /^21\.1 s/],
])('with writes back for %i ms between two outages, %s is a %s', (backMs, writeOutage, verdict, measured) => {
  const from = AT.firstAck + backMs;
  const builder = withoutAcks(leaderKill(), from, from + 8_000).fails({ from: from + 5, to: from + 8_000 });
  const check = checkOf('write-outage', scenario({}, { writeOutage }), builder);
  expect([check.verdict, check.measured]).toEqual([verdict, expect.stringMatching(measured)]);
});

it.each([
  [800, 5, /^21\.1 s \(/],
  [1_500, 5, /^22\.6 s in 2 outages/],
  [1_500, 900, /^21\.1 s \(/],
])(
  'after a pause of %i ms without a failed write, and a harness %i ms late, measures %s',
  (pauseMs, lateMs, measured) => {
    const builder = withoutAcks(leaderKill(), 34_000, 34_000 + pauseMs).loopDelay({ from: 34_500, to: 35_500 }, lateMs);
    expect(checkOf('write-outage', scenario({}, { writeOutage: '< 30s' }), builder).measured).toMatch(measured);
  },
);
