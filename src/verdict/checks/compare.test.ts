import { describe, expect, it } from 'vitest';
import { Comparison } from '../../core/comparison.js';
import { FIRST_CLIENT_WRITER } from '../../history/client.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { WITHIN_ERROR } from './check.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario, steady } from '../judge/testing/cases.js';
import { checkOf } from '../judge/testing/check-of.js';
import type { HistoryBuilder } from '../judge/testing/history.js';
import { span } from '../judge/testing/parts.js';
import { onTwoRoutes } from '../judge/testing/red-routes.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../judge/testing/timed-outage.js';
import { compareOutage, pickGravest } from './compare.js';
import { dropUnused, recordWait } from '../measure/outage/record.js';
import { findLoadWorstCase } from '../explain/load-outages.js';

const check = (rtoMs: number, builder: HistoryBuilder = timeOutage(), more: Partial<ScenarioInput> = {}) =>
  checkOf('write-outage', askWorstCase(rtoMs, {}, more), builder);
const wait = (builder: HistoryBuilder, what: string, more = {}) =>
  builder.add({ kind: 'waited', t: 44_000, fromMs: 40_000, what, reached: false, saw: 'nothing', ...more });
const saturate = (builder: HistoryBuilder) => builder.machine({ from: FAULT_MS, to: 60_000 });

describe('an outage of 34.3 s, with a floor of 38.5 s and a worst case of 38.8 s', () => {
  it.each([
    [30_000, 'fail'],
    [38_400, 'fail'],
    [38_550, 'fail'],
    [38_750, 'inconclusive'],
    [38_900, 'pass'],
  ])('against %i ms is: %s', (rtoMs, verdict) => {
    expect(check(rtoMs).verdict).toBe(verdict);
  });

  it('gives both figures, and by how much the limit is missed', () => {
    const result = judge(askWorstCase(36_000), timeOutage().events());
    expect(result).toMatchObject({
      outages: [{ measuredMs: 34_300, worstMs: 38_800 }],
      limitsMs: { writeOutage: 36_000 },
    });
    expect(findLoadWorstCase(result)).toEqual({ outageMs: 38_800, of: "the leader key and HAProxy's checks" });
    expect(check(36_000).excessMs).toBeCloseTo(2600, -2);
    expect(check(30_000).reason).toMatch(/ 34\.3 s, but --rto .* 30\.0 s\.$/);
  });

  it('counts at its worst in a drill as well', () => {
    const drill = scenario({}, { writeOutage: '<= 36s', worstCase: true });
    expect(checkOf('write-outage', drill, timeOutage()).verdict).toBe('fail');
  });

  it("counts at its worst in the user's own scenario and test too", () => {
    expect(check(36_000, timeOutage(), { isWorstCase: undefined }).verdict).toBe('fail');
  });

  it("counts as measured against a scenario's own limit", () => {
    expect(check(60_000, timeOutage(), { expect: { leader: 'any', writeOutage: '< 36s' } }).verdict).toBe('pass');
  });

  it('has no second figure where every timer ran to its end', () => {
    const run = timeOutage({ keyGone: 30_500, admitted: 38_700 });
    expect(findLoadWorstCase(judge(askWorstCase(60_000), run.events()))).toBeUndefined();
  });

  it.each([
    [38_400, 'fail'],
    [38_550, 'inconclusive'],
    [38_900, 'pass'],
  ])('on a saturated machine, against %i ms is: %s', (rtoMs, verdict) => {
    expect(check(rtoMs, saturate(timeOutage())).verdict).toBe(verdict);
  });

  it.each([
    [39_000, 'inconclusive'],
    [49_000, 'pass'],
  ])('without a view of the key, against %i ms is: %s', (rtoMs, verdict) => {
    expect(
      check(
        rtoMs,
        timeOutage().without(({ kind }) => kind === 'leader-key'),
      ).verdict,
    ).toBe(verdict);
  });
});

it('takes the failure with the longest worst case, and not the longest measurement', () => {
  const twice = timeOutage({ healing: 80_000 })
    .without((event) => event.kind === 'write' && event.t > 55_000 && event.t < 91_000)
    .fails({ from: 55_100, to: 91_000, every: 100 });
  const { outages } = judge(askWorstCase(60_000, {}, { departures: [{ kind: 'restart', why: '' }] }), twice.events());
  expect(outages.map(({ measuredMs }) => measuredMs)).toEqual([34_300, 36_000]);
  expect(findLoadWorstCase({ outages })?.outageMs).toBe(38_800);
  expect(check(37_000, twice, { departures: [{ kind: 'restart', why: '' }] }).verdict).toBe('fail');
});

it('a limit within the error of the worst case is undecided', () => {
  const record = {
    ...recordWait('haproxy', span(0, 10_000), []),
    timers: [{ of: 'the key', unusedMs: 2000, settings: [] }],
  };
  const compare = (ms: number) =>
    compareOutage({ ...record, between: { minMs: 9800, maxMs: 10_000 } }, new Comparison('<=', ms, `${ms}ms`));
  expect([11_700, 11_900, 12_000].map(compare)).toMatchObject([
    { verdict: 'fail' },
    { verdict: 'inconclusive', reason: WITHIN_ERROR },
    { verdict: 'pass' },
  ]);
});

describe('an outage that the heal ends', () => {
  const healedAt = (healing: number, more: Timing = {}) => timeOutage({ healing, firstWrite: healing + 3000, ...more });

  it('is endless, and misses any RTO', () => {
    const { checks, outages } = judge(askWorstCase(600_000), healedAt(45_100).events());
    expect(checks.find(({ name }) => name === 'write-outage')).toMatchObject({
      verdict: 'fail',
      measured: expect.stringMatching(/^at least 48\.1 s, until .* healed/) as string,
    });
    expect(outages[0]?.end).toBe('endless');
  });

  it.each<[string, HistoryBuilder]>([
    ['Patroni had no time to act', healedAt(44_000)],
    ['the route was still on its way to the new leader', healedAt(46_000, { keyTaken: 40_000 })],
  ])('decides nothing if %s', (_why, builder) => {
    expect(check(600_000, builder).verdict).toBe('inconclusive');
    expect(check(40_000, builder).verdict).toBe('fail');
  });

  it('has a length if the fault is meant to be brief', () => {
    const step = { fault: 'kill', target: 'leader', hold: '5s' };
    const brief = timeOutage({ step, keyGone: null, healing: 5000, firstWrite: 8000 });
    const { checks, headline } = judge(askWorstCase(60_000, { step }), brief.events());
    expect([checks.find(({ name }) => name === 'write-outage')?.verdict, headline]).toEqual([
      'pass',
      expect.stringContaining('Writes were down for 8.00 s.'),
    ]);
  });

  it("meets no RTO in the user's own scenario either", () => {
    expect(check(600_000, healedAt(46_000), { isWorstCase: undefined }).verdict).toBe('fail');
  });

  it.each([
    ['with a fixed hold', '46s', 'pass'],
    ['that has waited for a failover', 'until-failover', 'fail'],
  ])("is a lower bound under the scenario's own limit, for a fault %s", (_what, hold, verdict) => {
    const step = { fault: 'kill', target: 'leader', hold };
    const builder = healedAt(46_000, { step });
    if (hold === 'until-failover') wait(builder, 'failover', { t: FAULT_MS + 45_900, reached: false });
    const own = scenario({ steps: [step, { heal: 'all' }] }, { leader: 'any', writeOutage: '< 60s', timeline: 'any' });
    const { checks, headline, outages } = judge(own, builder.events());
    expect(checks.find(({ name }) => name === 'write-outage')?.verdict).toBe(verdict);
    expect(outages).toMatchObject([{ measuredMs: 49_000, end: 'endless' }]);
    expect(headline).toMatch(/healed .* at least 49\.0 s/);
  });

  it('gives the true length of a fault that was held longer', () => {
    const builder = wait(healedAt(58_000), 'hold', { t: FAULT_MS + 57_990, reached: true });
    expect(judge(askWorstCase(45_000), builder.events()).notes?.[0]).toMatch(
      /^The fault lasted 58\.0 s, .* your limit/,
    );
  });
});

describe('every sender', () => {
  const withPools = (builder: HistoryBuilder) =>
    builder.events().map((one) => (one.kind === 'run-start' ? { ...one, load: { ...one.load, writers: 10 } } : one));

  it.each([undefined, 'libpq'])('misses the RTO if half of its writes never work again: route %s', (route) => {
    const half = onTwoRoutes().fails({
      from: AT.firstAck + 5,
      to: AT.drain,
      every: route ? 100 : 10,
      ...(route && { route }),
    });
    const { checks } = judge(askWorstCase(25_000), withPools(half));
    expect(checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name)).toEqual(['hung-sessions']);
    const drill = scenario({}, { writeOutage: '<= 25s', worstCase: true, hungSessions: '<= 25s' });
    expect(judge(drill, withPools(half)).checks.find(({ name }) => name === 'hung-sessions')?.verdict).toBe('fail');
  });

  it.each([
    [21_000, 'fail'],
    [22_000, 'pass'],
  ])('counts the unused key on a second route: %i ms is a %s', (rtoMs, verdict) => {
    expect(checkOf('routes', askWorstCase(rtoMs), onTwoRoutes()).verdict).toBe(verdict);
  });

  /** A service that is down from the fault until `backMs`, with five requests a second. */
  function serve(builder: HistoryBuilder, route: string, fromMs: number, backMs: number): HistoryBuilder {
    const base = { unc: 0, src: 'app', client: 'app' };
    const service = { request: 'GET /', checksData: false, proofRequests: 10 };
    builder.add({ ...base, kind: 'client-start', t: 900, writer: FIRST_CLIENT_WRITER, route, settings: {}, service });
    for (let startMs = 1100; startMs < 53_000; startMs += 200) {
      const outcome = startMs < fromMs || startMs > backMs ? 'ok' : 'indeterminate';
      builder.add({ ...base, kind: 'client-write', startMs, t: startMs + 5, seq: startMs, outcome });
    }
    return builder.add({ ...base, kind: 'client-end', t: 53_000, healthyMs: 48_000 });
  }

  it.each([
    ['haproxy', FAULT_MS, 41_900, 'fail'],
    ['libpq', FAULT_MS, 39_900, 'pass'],
    ['haproxy', 40_000, 7400, 'pass'],
  ])('gives a service on %s, down from %i ms on, a worst case of %i ms', (route, fromMs, worstMs, verdict) => {
    const { outages, checks } = judge(
      askWorstCase(40_500),
      serve(timeOutage({ healing: 39_000 }), route, fromMs, 47_200).events(),
    );
    expect(outages.find(({ kind }) => kind === 'service')).toMatchObject({ sender: 'app', worstMs });
    expect(checks.find(({ name }) => name === 'clients')?.verdict).toBe(verdict);
  });

  it('gives a service that only the heal has freed no length, and no pass', () => {
    const { outages, checks, headline } = judge(
      askWorstCase(90_000),
      serve(timeOutage(), 'haproxy', FAULT_MS, 47_400).events(),
    );
    expect(outages.find(({ kind }) => kind === 'service')?.end).toBe('healed');
    expect(checks.find(({ name }) => name === 'clients')?.verdict).toBe('inconclusive');
    expect(headline).toMatch(/^The service app .* healed .* at least/);
  });

  it.each([
    ['by itself', 50_000, 'pass'],
    ['by the heal', 55_100, 'inconclusive'],
  ])('compares a session that hung and was freed %s', (_how, t, verdict) => {
    const hang = { kind: 'write', t, unc: 0, src: 'writer', startMs: FAULT_MS, writer: 3, seq: 9999, stage: 'execute' };
    const builder = timeOutage({ healing: 45_000 }).add({ ...hang, outcome: 'indeterminate' } as never);
    const { checks } = judge(askWorstCase(90_000), withPools(builder));
    expect(checks.find(({ name }) => name === 'hung-sessions')?.verdict).toBe(verdict);
  });

  it.each([
    ['answered within the limit', 60_000, 'ok', 50_000, 'pass'],
    ['answered after the limit', 39_500, 'ok', 50_000, 'fail'],
    ['closed by the heal', 60_000, 'failed', 55_100, 'inconclusive'],
    ['still waiting before the limit', 60_000, 'unanswered', 60_000, 'inconclusive'],
    ['still waiting after the limit', 45_000, 'unanswered', 60_000, 'fail'],
  ])('compares a connection without a timeout that was %s', (_how, rtoMs, outcome, t, verdict) => {
    const attempt = { kind: 'untimed-connect', unc: 0, src: 'untimed', port: 'write', startMs: 10_300, t, outcome };
    const builder = timeOutage({ healing: 45_000 }).add(attempt as never);
    expect(checkOf('never-answered', askWorstCase(rtoMs), builder).verdict).toBe(verdict);
  });

  it('fails a second route that is over its limit, even if the run then stopped waiting for it', () => {
    const builder = wait(onTwoRoutes({ backMs: null }), 'routes', { isCutShort: true });
    expect(checkOf('routes', askWorstCase(30_000), builder).verdict).toBe('fail');
  });
});

describe('what a pass has not tested', () => {
  const list = (builder: HistoryBuilder, more: Partial<ScenarioInput> = {}) =>
    judge(askWorstCase(60_000, {}, more), builder.events()).notTested?.map(({ text }) => text);

  it('is a lagging replica, where an asynchronous cluster has met an RPO above 0', () => {
    const result = judge(
      askWorstCase(
        60_000,
        {},
        { userOptions: { rpoMs: 60_000 }, expect: { leader: 'any', writeOutage: 'any', lostWrites: '>= 0' } },
      ),
      leaderKill({ lost: 5 }).events(),
    );
    expect([result.verdict, result.notTested]).toEqual([
      'pass',
      [{ text: expect.stringMatching(/^A replica that lags/) as string }],
    ]);
    expect(list(leaderKill(), { userOptions: { rpoMs: 0 } })).toBeUndefined();
  });
});

describe('a record of 9.8 s to 10.1 s, whose timer ran for 6 s and left 2 s unused', () => {
  const key = { of: 'the key', used: span(0, 6000), unusedMs: 2000, settings: [] };
  const between = { minMs: 9800, maxMs: 10_100 };
  const record = { ...span(0, 10_000), parts: [span(0, 10_000)], between, timers: [key], leastMs: 0, evidence: [] };
  const unseen = { timers: [{ ...key, unknownMs: 1000 }] };

  it.each([
    [7999, {}, { verdict: 'fail', isCertain: true }],
    [11_500, { lateMs: 500 }, { verdict: 'fail', excessMs: 300, doubts: [{ explainsMs: 500 }] }],
    [12_099, {}, { verdict: 'inconclusive' }],
    [13_099, unseen, { verdict: 'inconclusive' }],
    [5999, dropUnused(record), { verdict: 'fail', isCertain: true }],
    [10_100, dropUnused({ ...record, ...unseen }), { verdict: 'pass' }],
    [60_000, { end: { kind: 'cut-short' } }, { verdict: 'inconclusive' }],
    [60_000, { end: { kind: 'never' } }, { verdict: 'fail', isCertain: false, delay: { neededMs: 2000 } }],
  ])('is compared with %i ms (%#)', (ms, more, finding) => {
    expect(compareOutage({ ...record, ...more }, new Comparison('<=', ms, `${ms}ms`))).toMatchObject(finding);
  });
});

it('of several findings, the one that is hardest to excuse decides', () => {
  const rising = [
    { verdict: 'pass' },
    { verdict: 'inconclusive' },
    { verdict: 'fail', excessMs: 0.5 },
    { verdict: 'fail', excessMs: 5000 },
    { verdict: 'fail' },
    { verdict: 'fail', excessMs: 1, isCertain: true },
  ];
  expect(rising.map((_one, index) => pickGravest(rising.slice(0, index + 1)))).toEqual(rising);
});

it.each([
  [1, 'fail'],
  [3, 'pass'],
])("counts HAProxy's checks during Patroni's restart at their worst, with fall %i: %s", (fall, verdict) => {
  const step = { fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold: '15s' };
  const times = { injecting: 9950, effective: 10_000, healing: 15_000, healed: 15_100 };
  const builder = steady()
    .without(({ kind }) => kind === 'config')
    .config({ haproxy: { interMs: 3000, fastinterMs: 3000, fall } })
    .fault({ ...step, node: 'patroni1' }, times);
  const { checks } = judge(askWorstCase(5000, { step }), builder.events());
  expect(checks.find(({ name }) => name === 'write-outage')?.verdict).toBe(verdict);
});
