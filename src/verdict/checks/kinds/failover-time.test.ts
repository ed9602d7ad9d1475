import { describe, expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { runCheck } from '../run-check.js';
import { scenario } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { abortAt, beginRun, replaceParts, span } from '../../judge/testing/parts.js';
import { timeOutage } from '../../judge/testing/timed-outage.js';
import { writeOutage } from './failover-time.js';

const analyseFor = (limit: string, builder: HistoryBuilder) =>
  analyse(scenario({}, { writeOutage: limit }), builder.events());

describe('writes that are down from 10 s to 15 s without a fault, where 2 s are promised', () => {
  const down = (lateMs = 5, atMs = 15_000) =>
    beginRun()
      .acks({ from: 9000, to: 10_001, every: 100 })
      .fails({ from: 10_100, to: 15_000, every: 100 })
      .acks({ from: 15_000, to: 16_000, every: 100 })
      .loopDelay({ from: atMs - 1000, to: atMs }, lateMs);

  it.each([
    ['any', 12_500, 5, 'inconclusive'],
    ['any', 15_900, 5, 'inconclusive'],
    ['none', 12_500, 5, 'fail'],
    ['promised', 12_500, 499, 'fail'],
    ['promised', 12_500, 500, 'inconclusive'],
  ])('against %s, with an abort at %i ms and a harness %i ms late: %s', (limit, ms, lateMs, verdict) => {
    expect(writeOutage.judge(analyseFor(limit, abortAt(down(lateMs, 2000), ms))).verdict).toBe(verdict);
  });

  // The lateness shortens the least length to 4.3 s, and writes may have worked unseen for as long again.
  it.each([
    ['> 3.5s', 600, 'pass'],
    ['> 4s', 600, 'inconclusive'],
    ['>= 4s', 600, 'inconclusive'],
    ['> 6s', 600, 'inconclusive'],
    ['any', 3000, 'pass'],
    ['promised', 2999, 'fail'],
    ['promised', 3000, 'inconclusive'],
  ])('against %s, with a harness %i ms late at their end: %s', (limit, lateMs, verdict) => {
    const check = runCheck(writeOutage, analyseFor(limit, down(lateMs)));
    expect(check).toMatchObject({ verdict, ...(verdict !== 'pass' && { doubts: [{ kind: 'measurement' }] }) });
  });

  it('are undecided if the run stopped waiting for them', () => {
    const run = down().without(({ t, outcome }) => outcome === 'ok' && t > 10_000);
    run.add({ kind: 'waited', t: 15_000, isCutShort: true });
    expect(writeOutage.judge(analyseFor('any', run)).verdict).toBe('inconclusive');
  });

  it('may have been lengthened by any stall in that time', () => {
    const whole = analyseFor('promised', down());
    const records = [{ ...span(0, 5000), parts: [], timers: [] }, ...whole.routeOutages[0].records];
    const delay = writeOutage.judge(replaceParts(whole, { routeOutages: [{ records }] }), [])?.delay;
    expect([delay?.during, delay?.neededMs]).toMatchObject([[span(10_000, 15_000)], undefined]);
  });

  it.each([
    [1, '> 3s', 'fail'],
    [1, '> 500ms', 'inconclusive'],
    [2, '> 3s', 'pass'],
  ])('count beside a main outage of no length only in one of several rounds: %i, %s', (rounds, limit, verdict) => {
    const whole = analyseFor(limit, down());
    const parts = { scenario: { ...whole.scenario, rounds }, outage: { ...whole.outage, main: null } };
    expect(writeOutage.judge(replaceParts(whole, parts)).verdict).toBe(verdict);
  });
});

it('a failover that takes longer than promised is excused only by a stall of half its length', () => {
  const delay = writeOutage.judge(analyseFor('promised', timeOutage({ firstWrite: 80_000 })), [])?.delay;
  expect(delay?.neededMs).toBeCloseTo(40_000, -3);
});

// The bounds may be off by two paced writes and a new session: 211 ms.
it.each([
  [34_109, 40_000, 'demonstration', 'pass'],
  [34_110, 40_000, 'demonstration', 'inconclusive'],
  [34_306, 40_000, 'demonstration', 'fail'],
  [34_306, 40_000, 'prediction', 'pass'],
  [30_000, 34_094, 'demonstration', 'pass'],
  [30_000, 34_093, 'demonstration', 'inconclusive'],
])('an outage of 33,898 to 34,305 ms against %i to %i ms, as a %s: %s', (minMs, maxMs, origin, verdict) => {
  const whole = analyseFor('predicted', timeOutage().loopDelay({ from: 44_000, to: 45_000 }, 300));
  const predictions = { ...whole.predictions, outage: { minMs, maxMs } };
  const parts = { predictions, limits: { writeOutage: { origin } } };
  expect(writeOutage.judge(replaceParts(whole, parts)).verdict).toBe(verdict);
});

it.each([
  ['< 30s', true],
  ['< 31s', undefined],
  ['predicted', true],
  ['any', undefined],
])('a promotion after 30.5 s misses %s on any route: %s', (limit, isMissed) => {
  const whole = analyseFor(limit, timeOutage());
  const predictions = { ...whole.predictions, outage: { minMs: 0, maxMs: 30_000 } };
  expect(writeOutage.judge(replaceParts(whole, { predictions })).isMissedOnAnyRoute).toBe(isMissed);
});

it.each([
  ['predicted', 'inconclusive'],
  ['promised', 'inconclusive'],
  ['< 60s', 'pass'],
])('with a blind watch of the DCS, %s is: %s', (limit, verdict) => {
  const blindness = [{ kind: 'dcs', node: null, totalMs: 2000 }];
  expect(runCheck(writeOutage, replaceParts(analyseFor(limit, timeOutage()), { blindness })).verdict).toBe(verdict);
});

it("an undecided outage is no mere note in an application's test that has a limit for it", () => {
  const whole = analyseFor('<= 34200ms', timeOutage());
  const check = runCheck(
    writeOutage,
    replaceParts(whole, { scenario: { ...whole.scenario, testExpects: ['writeOutage'] } }),
  );
  expect([check.verdict, check.isNote]).toEqual(['inconclusive', undefined]);
});
