import { describe, expect, it } from 'vitest';
import { findOutages, OutageFinder } from './find-outages.js';
import { chooseThresholds, type Attempt } from './outage.js';

let id = 0;
const attempt = (t: number, outcome: Attempt['outcome'] = 'ok', code?: string, startMs = t - 1): Attempt => ({
  id: ++id,
  t,
  startMs,
  outcome,
  ...(code === undefined ? {} : { code }),
});
const paced = (from: number, to: number) =>
  Array.from({ length: (to - from) / 10 }, (_, index) => attempt(from + index * 10));
const find = (successes: Attempt[], failures: Attempt[] = [], lastDueMs = successes.at(-1)?.t ?? 0) =>
  findOutages([...successes, ...failures], chooseThresholds(10), lastDueMs).map(({ fromMs, toMs }) => [fromMs, toMs]);

describe('an outage', () => {
  it('is a gap with failures in it', () => {
    expect(find([...paced(0, 100), ...paced(190, 300)], [attempt(120, 'rejected')])).toEqual([[90, 190]]);
  });
  it('is a long silence even without failures: the attempts hung', () => {
    expect(find([...paced(0, 100), ...paced(390, 500)])).toEqual([[90, 390]]);
  });
  it('is not a short silence without failures', () => {
    expect(find([...paced(0, 100), ...paced(290, 400)])).toEqual([]);
  });
  it('is not an attempt that the harness itself called off', () => {
    expect(find([...paced(0, 100), ...paced(190, 300)], [attempt(191, 'rejected', 'ABANDONED', 95)])).toEqual([]);
  });
  it('is not a failure among writes that are acknowledged at the usual pace', () => {
    expect(find(paced(0, 300), [attempt(125, 'rejected'), attempt(126, 'indeterminate')])).toEqual([]);
  });
  it('does not begin anew when an attempt times out after the service is back', () => {
    const back = [...paced(190, 200), ...paced(240, 400)];
    const late = [
      attempt(120, 'rejected'),
      attempt(220, 'rejected', 'TIMEOUT', 130),
      attempt(225, 'rejected', 'ABANDONED', 150),
    ];
    expect(find([...paced(0, 100), ...back], late)).toEqual([[90, 190]]);
  });
  it('is not a slow answer beside an attempt that failed because of another outage', () => {
    const successes = [...paced(0, 100), attempt(150), ...paced(900, 1000), ...paced(1060, 1100)];
    const timedOut = attempt(600, 'indeterminate', 'TIMEOUT', 100);
    const straggler = attempt(1020, 'rejected', 'READ_ONLY_SESSION', 800);
    expect(find(successes, [timedOut, straggler])).toEqual([[150, 900]]);
    expect(find(successes, [attempt(1020, 'rejected')])).toHaveLength(2);
  });
  it('is not a slow answer just before it, beside an attempt that then died with the server', () => {
    const died = attempt(170, 'indeterminate', 'CLOSED', 100);
    expect(find([...paced(0, 100), attempt(125), ...paced(900, 1000)], [died])).toEqual([[125, 900]]);
  });
  it('that never ended reaches to the last attempt that was due', () => {
    expect(find(paced(0, 100), [attempt(800, 'rejected')], 800)).toEqual([[90, 800]]);
  });
  it('is not the end of the load', () => {
    expect(find(paced(0, 100), [attempt(95, 'indeterminate', 'TIMEOUT', 94)], 95)).toEqual([]);
  });
});

describe('with thresholds of 30 ms and 250 ms', () => {
  const succeed = (...timesMs: number[]) => timesMs.map((t) => attempt(t));

  it.each([
    ['a gap of just a threshold is none', succeed(0, 30, 280), [attempt(10, 'rejected')], []],
    ['the time before the first success is none', [attempt(0, 'rejected'), ...succeed(500, 510)], [], []],
    ['requests may come in any order', succeed(0, 400, 200, 600), [], []],
    [
      'a timeout belongs to the gap in which it began',
      succeed(0, 10, 20, 120),
      [attempt(100, 'rejected', 'TIMEOUT', 5)],
      [],
    ],
    ['also at its very start', succeed(0, 10, 110), [attempt(100, 'rejected', 'TIMEOUT', 10)], [[10, 110]]],
  ])('%s', (_what, successes, failures, outages) => {
    expect(find(successes, failures)).toEqual(outages);
  });

  it('a finder has the time before the first success as a gap', () => {
    expect(new OutageFinder(chooseThresholds(10), 100).end(400)).toMatchObject([
      { fromMs: 100, toMs: 400, last: null },
    ]);
  });

  it('an outage knows from when to when requests failed', () => {
    const failures = [attempt(300, 'rejected', 'CLOSED', 290), attempt(600, 'rejected', 'TIMEOUT', 50)];
    const [outage] = findOutages([...succeed(100, 900), ...failures], chooseThresholds(10), 900);
    expect(outage.failures).toMatchObject({ firstMs: 100, lastMs: 290 });
  });

  it('a finder that forgets old gaps keeps the outages, and the gaps of requests under way', () => {
    const finder = new OutageFinder(chooseThresholds(10), 0, 500);
    const late = attempt(1540, 'rejected', 'TIMEOUT', 1450);
    for (const one of [...succeed(0), ...paced(300, 1410), ...paced(1500, 1540), late]) finder.add(one);
    const eager = new OutageFinder(chooseThresholds(10), 0, 100);
    for (const one of [...succeed(0), ...paced(100, 140), attempt(140, 'rejected', 'TIMEOUT', 50)]) eager.add(one);
    expect([finder.end(1540), eager.end(140)]).toMatchObject([[{ toMs: 300 }, { toMs: 1500 }], [{ toMs: 100 }]]);
  });
});
