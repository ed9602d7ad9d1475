import { describe, expect, it } from 'vitest';
import { analyse } from '../../checks/analyse.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { replaceParts, span } from '../../judge/testing/parts.js';
import { onTwoRoutes } from '../../judge/testing/red-routes.js';
import { askWorstCase, timeOutage } from '../../judge/testing/timed-outage.js';
import { applyWorstCase, listRouteOutages, shareTimers, sortByWorstCase } from './route-records.js';

const listRecords = (builder: HistoryBuilder) =>
  analyse(askWorstCase(60_000), builder.events()).routeOutages[0].records;

it.each([
  ['a failure of the list', { isWorstCase: true }, true],
  ['a side of a change', { sideOf: { change: '..', against: 'main', isBase: false, command: '' } }, true],
  ["the user's own scenario", {}, false],
] as const)('counts the unused timers without a limit in %s', (_what, more, isCounted) => {
  const scenario = askWorstCase(0, {}, { isWorstCase: undefined, userOptions: undefined, ...more });
  const [record] = analyse(scenario, timeOutage().events()).routeOutages[0].records;
  expect(record?.timers.some(({ unusedMs }) => unusedMs > 0)).toBe(isCounted);
});

describe('the records of a route', () => {
  const interrupt = (builder: HistoryBuilder, from: number, to: number) =>
    builder
      .without(({ kind, t }) => kind === 'write' && t > from && t < to)
      .fails({ from: from + 100, to, every: 100 });

  it('give work and timers only to the outage that had them, and begin with the longest', () => {
    const thrice = () =>
      interrupt(interrupt(timeOutage({ lastWrite: 18_000, healing: 60_000 }), 12_000, 14_000), 55_000, 58_000);
    const restarted = thrice().log(55_100, 'patroni2', 'shutdown').log(57_900, 'patroni2', 'accepting');
    expect(listRecords(thrice())).toMatchObject([
      { fromMs: 28_000, workMs: 3000 },
      { fromMs: 55_000, workMs: 0, timers: [], leastMs: undefined },
      { fromMs: 12_000, workMs: 0, timers: [], leastMs: undefined },
    ]);
    expect(listRecords(restarted).map(({ workMs }) => workMs)).toEqual([3000, 3000, 0]);
  });

  it("allow for the work of Patroni's own restart", () => {
    const step = { fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold: '15s' };
    const events = timeOutage({ step, keyGone: null, firstWrite: 5600, healing: 15_000 }).events();
    expect(analyse(askWorstCase(5000, { step }), events).routeOutages[0].records[0].workMs).toBe(3000);
  });

  it('take the checks of the proxy that served the load', () => {
    const early = {
      kind: 'proxy-server',
      unc: 0,
      src: 'other',
      proxy: 'other',
      backend: 'postgres_rw',
      server: 'patroni2',
    };
    const route = { name: 'haproxy', router: 'haproxy', write: '5000', read: '5001', service: 'haproxy1' };
    const alone = () => timeOutage({ config: { route } });
    const builder = alone()
      .add({ ...early, t: 600, up: false })
      .add({ ...early, t: 41_000, up: true });
    const listTimes = (run: HistoryBuilder) =>
      listRecords(run)[0].timers.map(({ name, used, unusedMs }) => [name, used, unusedMs]);
    expect(listTimes(builder)).toEqual(listTimes(alone()));
  });

  it('blame the fault for a failover that it forced, also if the end of the key was not seen', () => {
    const whole = analyse(askWorstCase(60_000), timeOutage().events());
    const failovers = whole.failovers.map((one) => ({ ...one, milestones: { T4: one.milestones.T4 } }));
    const [{ leastMs }] = listRouteOutages(replaceParts(whole, { failovers, limits: {} }))[0].records;
    // The key outlives the fault by at least ttl less loop_wait.
    expect(leastMs).toBeGreaterThanOrEqual(20_000);
  });

  it.each([
    [900, undefined],
    [1500, 1500],
  ])('allow for a harness that was %i ms late only if that is over a second', (ms, lateMs) => {
    expect(listRecords(timeOutage().loopDelay({ from: 20_000, to: 21_000 }, ms))[0].lateMs).toBe(lateMs);
  });
});

it.each([
  [span(5000, 10_000), { timers: [{ of: 'the key' }], workMs: 3000, leastMs: 0 }],
  [span(5001, 10_000), { timers: [], workMs: 0, leastMs: undefined }],
  [span(20_000, 30_000), { timers: [], workMs: 1000, leastMs: undefined }],
  [span(0, 30_000), { timers: [{ of: 'the key' }], workMs: 4000, leastMs: 0 }],
])("a client that was down in %j shares each of the route's outages that it had half of", (part, shared) => {
  const records = [
    { ...span(0, 10_000), parts: [span(0, 10_000)], timers: [{ of: 'the key' }], workMs: 3000, leastMs: 8000 },
    { ...span(20_000, 30_000), parts: [span(20_000, 30_000)], timers: [], workMs: 1000 },
  ];
  expect(shareTimers([part], { records })).toEqual(shared);
});

it("a scenario's own limit does not ask whether the heal ended an outage, only whether it ended", () => {
  const records = [{ kind: 'endless', healMs: 1 }, { kind: 'never' }].map((end) => ({ timers: [], end }));
  expect(applyWorstCase(records, { limits: {}, scenario: { expect: {} } }).map(({ end }) => end?.kind)).toEqual([
    undefined,
    'never',
  ]);
});

it("each route is measured once, the load's first", () => {
  const { routeOutages } = analyse(askWorstCase(60_000), onTwoRoutes().events());
  expect(routeOutages).toMatchObject([{ isOfLoad: true }, { name: 'libpq', isOfLoad: false }]);
});

it('records are in the order of their worst case, and not of their measurement', () => {
  const longer = { parts: [span(0, 5000)], timers: [] };
  const worse = { parts: [span(0, 4000)], timers: [{ unusedMs: 2000, settings: [] }] };
  expect(sortByWorstCase([longer, worse])).toEqual([worse, longer]);
});
