import { describe, expect, it } from 'vitest';
import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { analyse } from '../../checks/analyse.js';
import { judge } from '../../judge/judge.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { beginRun, listFacts, parseFault, span } from '../../judge/testing/parts.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../../judge/testing/timed-outage.js';
import { listTimers } from './timers.js';

type Edit = (builder: HistoryBuilder) => HistoryBuilder;

/** The load's record in seconds: its floor, its measurement, and what each timer has left unused. */
function measure(timing: Timing, edit: Edit = (builder) => builder) {
  const [record] = judge(askWorstCase(600_000, timing), edit(timeOutage(timing)).events()).outages;
  const seconds = (ms = Number.NaN) => Math.round(ms / 100) / 10;
  const unused = record?.unused.map(({ of, ms }) => `${of} ${seconds(ms)}`);
  return {
    floor: seconds(record?.floorMs),
    measured: seconds(record?.measuredMs),
    worst: seconds(record?.worstMs),
    unused,
  };
}

const hold = 'until-failover';
const log =
  (ms: number, tag: Parameters<HistoryBuilder['log']>[2], node = 'patroni1'): Edit =>
  (builder) =>
    builder.log(FAULT_MS + ms, node, tag);
const onRoute = (router: string, more: object = {}) => ({
  route: { name: router, router, write: '10.0.0.99', read: '10.0.0.99', ...more },
});

describe('a dead leader', () => {
  it("waits for its key, for its REST API and for HAProxy's checks", () => {
    expect(measure({})).toEqual({
      floor: 38.5,
      measured: 34.3,
      worst: 38.8,
      unused: ['the leader key 2.5', "HAProxy's checks 2"],
    });
  });

  it.each([30_500, 30_050, 27_000, 20_600])('has the same worst case if its key lasted %i ms', (keyGone) => {
    expect(measure({ keyGone })).toMatchObject({ floor: 38.5, worst: 38.8 });
  });

  it.each([3000, 4500, 6000])('has the same worst case if HAProxy took %i ms', (ms) => {
    expect(measure({ admitted: 30_200 + ms })).toMatchObject({ floor: 38.5, worst: 38.8 });
  });

  it.each<[string, Timing, object]>([
    ['a key that outlasted its ttl is no timer', { keyGone: 35_000 }, { floor: 38.5, worst: 43.3 }],
    ['a check that came late leaves nothing unused', { admitted: 38_200 }, { floor: 38.5, worst: 40.8 }],
    ['a slow promotion hides the checks', { writable: 37_200, firstWrite: 37_300 }, { floor: 38.5, worst: 39.8 }],
    ['no more than one interval is unused', { admitted: 30_700 }, { worst: 36.3 }],
    ['a client that lags adds its time', { firstWrite: 36_200 }, { floor: 38.5, worst: 40.7 }],
    ['an election without a timeout is all work', { keyTaken: 29_900 }, { floor: 36.5, worst: 38.5 }],
    ['ZooKeeper rounds a session up to a tick', { dcs: 'zookeeper' }, { floor: 41, worst: 41.3 }],
    ['a replica may miss the last second of a cycle with Consul', { dcs: 'consul' }, { floor: 39.5, worst: 39.6 }],
    ['no replica is woken in Kubernetes', { dcs: 'kubernetes', keyTaken: 33_000 }, { floor: 48.5, worst: 48.6 }],
  ])('%s', (_what, timing, figures) => {
    expect(measure(timing)).toMatchObject(figures);
  });

  it('waits for a whole new ttl once the DCS has its quorum back', () => {
    const timing = { keyGone: 17_000 + 32_000 };
    const builder = timeOutage(timing);
    for (const [index, node] of ['etcd1', 'etcd2'].entries()) {
      const times = {
        injecting: FAULT_MS - 900,
        effective: FAULT_MS - 800,
        healing: FAULT_MS + 17_000,
        healed: FAULT_MS + 18_000,
      };
      builder.fault({ fault: 'kill', target: 'dcs-majority', node, injection: 2 + index }, times);
    }
    const steps = ['dcs-majority', 'leader'].map((target) => ({ fault: 'kill', target, hold: '1s' }));
    const { routeOutages, predictions } = analyse(askWorstCase(600_000, timing, { steps }), builder.events());
    const [record] = routeOutages[0].records;
    // Our heal has brought the quorum back, so `predicted` must not allow for that time.
    expect(predictions.outage.maxMs).toBeLessThan(timing.keyGone);
    expect(record.timers.slice(0, 2)).toMatchObject([
      { name: 'dcs-election', used: span(FAULT_MS + 17_000, FAULT_MS + 20_000), unusedMs: 1500 },
      { name: 'leader-key', used: span(FAULT_MS + 20_000, FAULT_MS + 49_000) },
    ]);
  });

  it.each([{ sessionCheck: 'serfHealth' }, { removesServers: true }])('leaves no ttl unused with %j', (dcs) => {
    const { unused } = measure({ dcs: 'consul', keyGone: 22_000, config: { dcs: dcs as never } });
    expect(unused).toEqual(["the replicas' HA loop 0.8", "HAProxy's checks 2"]);
  });

  it.each([
    [41_000, 'the leader key 2'],
    [55_000, 'the leader key 8'],
  ])("takes ZooKeeper's limit of 40 s as raised only if a key lasted longer: %i ms", (keyGone, key) => {
    const config = { patroni: { ttlMs: 60_000, loopWaitMs: 20_000 }, dcs: { isUnread: true } } as const;
    expect(measure({ dcs: 'zookeeper', keyGone, config }).unused?.[0]).toBe(key);
  });

  it.each([28_000, 21_000])('hangs at worst until HAProxy has dropped it, if its key lasted %i ms', (keyGone) => {
    // inter + 9 checks that time out + 8 pauses, of 3 s each.
    const haproxy = { fall: 9, timeoutCheckMs: 3000 };
    expect(measure({ keyGone, config: { haproxy } }).worst).toBe(54);
  });

  it('leaves nothing unused where the fault did not cost it the key', () => {
    expect(measure({ healing: 1000 }).unused).toEqual(["HAProxy's checks 2"]);
  });
});

describe('each router', () => {
  const vip = { advertIntMs: 1000, checkIntervalMs: 10_000, vipManagerIntervalMs: 10_000 };
  const arrives: Edit = (builder) =>
    builder.add({ kind: 'vip', t: FAULT_MS + 33_200, unc: 0, src: 'vip', node: 'patroni2', address: 'a', held: true });
  const pgbouncer = { host: 'haproxy1', serverLoginRetryMs: 15_000, serverConnectTimeoutMs: 15_000 };
  const behind =
    (more: object): Edit =>
    (builder) => {
      const config = builder.events().find(({ kind }) => kind === 'config');
      return builder.without(({ kind }) => kind === 'config').add({ ...config, ...more } as never);
    };

  it.each<[string, Edit, string[]]>([
    ['vip-manager', arrives, ["vip-manager's checks 7"]],
    ['keepalived-leader', arrives, ["keepalived's checks 10"]],
    ['vip-manager-haproxy', arrives, ["vip-manager's checks 6"]],
    ['keepalived', arrives, ["HAProxy's checks 2"]],
    ['libpq', arrives, []],
    ['pgbouncer-haproxy', behind({ pgbouncer }), ["HAProxy's checks 2", "PgBouncer's next attempt 14.9"]],
    [
      'address',
      behind({ pooler: { isCentral: true, loginRetryMs: 5000 } }),
      ["HAProxy's checks 2", "PgBouncer's next attempt 4.9"],
    ],
    ['address', behind({ pooler: { loginRetryMs: 5000 } }), ["HAProxy's checks 2"]],
  ])('adds what it has not used of its own interval: %s', (router, edit, unused) => {
    expect(measure({ config: { vip, ...onRoute(router) } }, edit).unused).toEqual(['the leader key 2.5', ...unused]);
  });
});

describe('a leader that goes on writing', () => {
  const cut = { step: { fault: 'partition', target: 'leader', hold }, lastWrite: 18_000, config: onRoute('libpq') };
  const withoutDcs = { ...cut, step: { ...cut.step, from: 'all-dcs' } };
  const withoutPatroni = {
    step: { fault: 'process', process: 'patroni', signal: 'keep-down', target: 'leader', hold },
  };

  it('counts from the cut, for clients that are cut off too', () => {
    expect(measure(cut, log(18_000, 'demoting'))).toMatchObject({
      floor: 32.5,
      measured: 16.3,
      unused: ['the cut 18', 'the leader key 2.5'],
    });
  });

  it.each(['demoting', 'watchdog-reset'] as const)('has no worse moment if it ended by %s', (tag) => {
    expect(measure(withoutDcs, log(18_000, tag)).unused).toEqual(['the leader key 0.5']);
  });

  it.each<[string, Edit]>([
    ['a replica', log(18_000, 'demoting', 'patroni3')],
    ['the leader before the fault', log(-5000, 'demoting')],
    ['the leader after its writes had stopped', log(25_000, 'demoting')],
    ['the leader for another reason', log(18_000, 'dcs-error')],
  ])('has a worse one if that was logged by %s', (_who, edit) => {
    expect(measure(withoutDcs, edit).unused).toEqual(['the leader key 2.5']);
  });

  it.each([6000, 7500, 9000])(
    'has the same worst case if HAProxy dropped it %i ms after its Patroni died',
    (lastWrite) => {
      expect(measure({ ...withoutPatroni, lastWrite }).worst).toBe(32.8);
    },
  );

  it('is dropped later if its Patroni only hangs', () => {
    const frozen = { step: { fault: 'process', process: 'patroni', signal: 'stop', target: 'leader', hold } };
    expect(measure({ ...frozen, lastWrite: 10_000 }).unused).toContain("HAProxy's checks 1");
  });
});

describe('a crash of PostgreSQL', () => {
  const step = { fault: 'process', process: 'postmaster', signal: 'kill', target: 'leader', hold: '1s' };

  it.each([1000, 6000, 10_000])('has the same worst case if Patroni restarted it after %i ms', (ms) => {
    const timing = { step, keyGone: null, firstWrite: ms + 1500 };
    const edit: Edit = (builder) => log(ms, 'holdup')(log(-500, 'holdup')(log(200, 'holdup', 'patroni3')(builder)));
    expect(measure(timing, edit)).toMatchObject({ floor: 10, measured: ms / 1000 + 1.5, worst: 11.5 });
  });

  it.each([1000, 9000])('has the same worst case if Patroni gave the key up after %i ms', (keyGone) => {
    const timing = { step, keyGone, keyTaken: keyGone + 200, config: { patroni: { primaryStartTimeoutMs: 0 } } };
    expect(measure(timing)).toMatchObject({ floor: 16, worst: 16.3 });
  });
});

it('a switchover waits for no key, but for one poll of the shutdown', () => {
  const timing = {
    step: { fault: 'operation', operation: 'switchover', target: 'leader', hold },
    config: onRoute('libpq'),
  };
  expect(measure({ ...timing, keyGone: 1200, keyTaken: 3400, firstWrite: 3800 })).toEqual({
    floor: 1,
    measured: 3.8,
    worst: 3.8,
    unused: [],
  });
});

describe('a synchronous standby', () => {
  const lose = (fault: string, firstWrite: number, patroni: object = {}, more: Timing = {}): Timing => ({
    step: { fault, target: 'sync-standby', hold: '60s' },
    node: 'patroni2',
    config: { patroni: { synchronousMode: true, ...patroni } },
    keyGone: null,
    firstWrite,
    ...more,
  });

  it.each([19_500, 31_000, 39_000])('that is silent for %i ms costs its key and one cycle of the leader', (ms) => {
    expect(measure(lose('pause', ms))).toMatchObject({ floor: 40.5, worst: 40.5 });
  });

  it('whose host died silently costs as much as one that is frozen', () => {
    const timing = lose('kill', 31_000);
    const events = timeOutage(timing)
      .events()
      .map((event) => (event.stage === 'effective' ? { ...event, isSilent: true } : event));
    expect(judge(askWorstCase(60_000, timing), events).outages[0].worstMs).toBeCloseTo(40_500, -2);
  });

  it.each([2000, 9000])('that died, and was replaced after %i ms, costs one cycle of the leader', (ms) => {
    expect(measure(lose('kill', ms))).toMatchObject({ floor: 10, worst: 10 });
  });

  it.each([
    ['patroni2', 10],
    ['patroni3', 2],
  ])('is known by the key sync, which names %s, whatever the target', (standby, worst) => {
    const value = JSON.stringify({ leader: 'patroni1', sync_standby: standby });
    const name: Edit = (builder) =>
      builder.add({ kind: 'dcs-key', t: 700, unc: 0, src: 'etcd', key: 'sync', op: 'put', value });
    const step = { fault: 'kill', target: 'commit-standby', hold: '60s' };
    expect(measure(lose('kill', 2000, {}, { step }), name).worst).toBe(worst);
  });

  it.each([11_000, 19_500])('that a wal_sender_timeout of 10 s gave up after %i ms costs that and a cycle', (ms) => {
    const timing = lose('pause', ms);
    const scenario = askWorstCase(60_000, timing, { stack: { postgresql: { wal_sender_timeout: '10s' } } });
    expect(judge(scenario, timeOutage(timing).events()).outages[0].worstMs).toBeCloseTo(20_000, -2);
  });

  it.each<[string, Timing, number]>([
    ['was given up by its WAL sender', lose('pause', 12_000), 22],
    ['was silent for less than a cycle', lose('pause', 5000), 5],
    ['was replaced late', lose('pause', 45_000), 45],
    ['came back by the heal', lose('pause', 31_000, {}, { healing: 30_000 }), 31],
    ['is one of a quorum', lose('kill', 2000, { quorumCommit: true }), 2],
    ['is none', lose('kill', 2000, { synchronousMode: false }), 2],
    ['was stopped in good order', lose('stop', 2000), 2],
    ['died long before writes stopped', lose('kill', 8000, {}, { lastWrite: 5000 }), 3],
  ])('that %s', (_what, timing, worst) => {
    expect(measure(timing).worst).toBe(worst);
  });
});

describe('an outage from 10 s to 20 s, with a ttl of 20 s, a cycle of 1 s and checks that take 0.5 s to 1.5 s', () => {
  /** patroni1 took the last write before it, and `first` the first one after it. */
  function list({ run = beginRun(), first = 'patroni2', ...parts }) {
    const outage = { ...span(10_000, 20_000), last: { node: 'patroni1' }, first: first && { node: first } };
    const analysis = {
      facts: listFacts(run),
      scenario: { stack: {} },
      failovers: [],
      injections: [],
      leadership: {},
      ...parts,
    };
    const timers = listTimers(outage, listFacts(run), analysis).filter(({ name }) => name !== 'promotion');
    return timers.map(({ of, used, unusedMs, unknownMs, isOfRouter }) => ({
      of,
      used,
      unusedMs,
      unknownMs,
      isOfRouter,
    }));
  }
  const inject = (fault: string | object, ms: number, more = {}) => ({
    step: parseFault(typeof fault === 'string' ? { fault } : fault),
    node: 'patroni1',
    beganMs: ms - 100,
    effective: { t: ms },
    healing: null,
    ...more,
  });

  it.each([
    ['that lasts', [inject('partition', 5000)], 'patroni2', [{ of: 'the cut', unusedMs: 5000 }]],
    ['that is healed meanwhile', [inject('partition', 5000, { healing: { t: 15_000 } })], 'patroni2', []],
    ['that the leader survives', [inject('partition', 5000)], 'patroni1', []],
    ['of another node', [inject('partition', 5000, { node: 'patroni3' })], 'patroni2', []],
    ['that comes later', [inject('partition', 11_000)], 'patroni2', []],
    ['that is none', [inject('kill', 5000), inject('kill', 5000, { step: null })], 'patroni2', []],
  ])('and a cut %s', (_what, injections, first, timers) => {
    expect(list({ injections, first })).toEqual(timers);
  });

  it.each([
    ['the leader was killed', {}, [{ of: 'the leader key', unusedMs: 0, unknownMs: 1000 }]],
    ['the end of its key was seen', { run: beginRun().keyDelete(15_000) }, []],
    ['a failover was seen', { failovers: [{ leadership: {}, milestones: {} }] }, []],
    ['it came back', { first: 'patroni1' }, []],
    ['no fault is known', { leadership: {} }, []],
    ['another node was killed', { leadership: { causedBy: inject('kill', 10_000, { node: 'patroni3' }) } }, []],
    ['it gave its key up', { leadership: { causedBy: inject('stop', 10_000) } }, []],
  ])('may have an unseen key, or not, if %s', (_what, parts, timers) => {
    expect(list({ leadership: { causedBy: inject('kill', 10_000) }, ...parts })).toEqual(timers);
  });

  const failOver = (goneMs?: number, takenMs?: number, mode = 'gone', causedBy = inject('kill', 10_000)) => [
    {
      leadership: { causedBy, before: 'patroni1' },
      milestones: {
        T3: goneMs && { atMs: goneMs, uncertaintyMs: 0 },
        T4: takenMs && { atMs: takenMs, uncertaintyMs: 0 },
      },
      predictions: { mode, config: listFacts(beginRun()).config, dcs: recordedDcs() },
    },
  ];
  const key = { of: 'the leader key', used: span(10_000, 18_000), unusedMs: 12_500 };

  it.each([
    [18_000, 20_000, [key, { used: span(18_000, 20_000) }]],
    [18_000, 21_000, [key, { used: span(18_000, 20_000) }]],
    [18_000, 21_001, []],
    [9000, 10_000, []],
    [18_000, undefined, [key]],
    [undefined, 20_000, []],
    [undefined, undefined, []],
  ])('and a key that is gone at %s ms and taken at %s ms', (goneMs, takenMs, timers) => {
    expect(list({ failovers: failOver(goneMs, takenMs) })).toMatchObject(timers);
  });

  it('dates a fault that was never proven by the last write', () => {
    expect(list({ failovers: failOver(18_000, undefined, 'gone', inject('kill', 5000, { effective: null })) })).toEqual(
      [key],
    );
  });

  it('still waits for the key of a leader that has demoted itself', () => {
    const run = beginRun().log(10_500, 'patroni1', 'demoting');
    expect(list({ run, failovers: failOver(18_000) })).toEqual([{ ...key, unusedMs: 500 }]);
  });

  it.each([
    ['the key was taken within the outage', 18_000, 21_050],
    ['the replicas waited for the dead leader', 18_000, 19_950],
  ])('allows for the uncertainty of a stamp by which %s', (_what, goneMs, takenMs) => {
    const failovers = failOver(goneMs, takenMs);
    const exact = list({ failovers }).length;
    failovers[0].milestones.T4.uncertaintyMs = 88;
    expect([exact < 2, list({ failovers }).length]).toEqual([true, 2]);
  });

  it.each([
    ['orphaned', {}, [{ of: "HAProxy's checks", unusedMs: 1000, isOfRouter: true }]],
    ['gone', {}, []],
    ['orphaned', { vip: { vipManagerIntervalMs: 10_000 }, ...onRoute('vip-manager') }, []],
    ['orphaned', onRoute('libpq'), []],
  ])('may begin sooner if a proxy drops a leader that is %s: %j', (mode, config, timers) => {
    const failovers = failOver(18_000, undefined, mode, inject('kill', 5000));
    expect(list({ run: beginRun(config), failovers }).slice(1)).toEqual(timers);
  });

  it.each([
    ['crash-in-place', 9000, [{ used: span(9000, 10_000) }]],
    ['crash-in-place', 8999, []],
    ['crash-failover', 10_000, []],
  ])('without a failover has the cycle of a %s at %i ms, or not', (mode, ms, timers) => {
    const leadership = { causedBy: inject('kill', ms) };
    expect(list({ first: 'patroni1', leadership, milestones: {}, predictions: { mode } })).toMatchObject(timers);
  });

  /** Events of other nodes, other backends and earlier times, which must change nothing. */
  const distract = (config = {}) =>
    beginRun(config)
      .keyPut(600, 'patroni2')
      .keyPut(12_000, 'patroni3')
      .server(13_000, 'patroni3', false)
      .server(13_100, 'patroni3', true)
      .server(13_200, 'patroni2', false, 'postgres_ro')
      .server(13_300, 'patroni2', true, 'postgres_ro')
      .server(14_000, 'patroni2', true)
      .directWrites('patroni2', { from: 9000, to: 9001 }, 1)
      .directWrites('patroni2', { from: 11_000, to: 11_001 }, null)
      .directWrites('patroni3', { from: 12_000, to: 12_001 }, 1);
  const write = (builder: HistoryBuilder, ms: number) => builder.directWrites('patroni2', { from: ms, to: ms + 1 }, 2);
  const admit = (builder: HistoryBuilder) => builder.server(14_500, 'patroni2', false).server(16_000, 'patroni2', true);
  const elect = (builder: HistoryBuilder) => builder.keyPut(15_000, 'patroni2');

  it.each([
    ['from the key to the admission', write(admit(elect(distract())), 15_200), span(15_000, 16_000), 500],
    ['until a late promotion', write(admit(elect(distract())), 16_200), span(15_000, 16_200), 300],
    ['from the promotion, if the key was not seen', write(admit(distract()), 15_200), span(15_200, 16_000), 700],
    ['in full, if no admission was seen', write(elect(distract()), 15_200), span(15_000, 16_500), 0],
  ])("waits for HAProxy's checks %s", (_what, run, used, unusedMs) => {
    expect(list({ run })).toEqual([{ of: "HAProxy's checks", used, unusedMs, isOfRouter: true }]);
  });

  it("counts PgBouncer's next attempt among the router's timers", () => {
    const pooler = { isCentral: true, loginRetryMs: 5000 };
    const run = elect(beginRun().without(({ kind }) => kind === 'config'));
    run.add({ ...listFacts(beginRun(onRoute('address'))).config, pooler });
    expect(list({ run }).map(({ isOfRouter }) => isOfRouter)).toEqual([true, true]);
  });

  it('waits for a virtual IP until the new leader holds it', () => {
    const run = write(elect(distract({ vip: { vipManagerIntervalMs: 10_000 }, ...onRoute('vip-manager') })), 15_200);
    for (const [t, node, held] of [
      [700, 'patroni2', true],
      [15_500, 'patroni2', false],
      [16_000, 'patroni3', true],
      [17_000, 'patroni2', true],
    ])
      run.add({ kind: 'vip', t, node, held });
    expect(list({ run })).toMatchObject([{ used: span(15_000, 17_000), unusedMs: 8000 }]);
  });

  const hit = (fault: string, more = {}, target = 'sync-standby') =>
    inject({ fault, target }, 10_000, { node: 'patroni2', ...more });

  it.each([
    ['a silent standby', [hit('pause')], [{ used: span(10_000, 20_000) }, { unusedMs: 1000 }]],
    ['a dead one, beside another fault', [hit('kill'), hit('stop')], [{ used: span(10_000, 11_000), unusedMs: 0 }]],
    ['a dead replica', [hit('kill', {}, 'any-replica'), hit('kill', { step: null })], []],
    ['a silent leader or DCS', [hit('pause', { node: 'patroni1' }), hit('pause', { node: 'etcd1' })], []],
    ['a standby that is hit later', [hit('pause', { beganMs: 21_000 })], []],
  ])('in synchronous mode, with %s', (_what, injections, timers) => {
    const run = beginRun({ patroni: { synchronousMode: true } });
    expect(list({ run, injections, first: 'patroni1' })).toMatchObject(timers);
    expect(list({ run, injections, first: 'patroni3' })).toEqual([]);
  });
});
