import { describe, expect, it } from 'vitest';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { judge } from '../judge/judge.js';
import { replicasOnReadWrite, scenario, steady, STEADY_SCENARIO } from '../judge/testing/cases.js';
import { checkOf } from '../judge/testing/check-of.js';
import type { HistoryBuilder } from '../judge/testing/history.js';
import { beginRun, listFacts, span } from '../judge/testing/parts.js';
import { paused } from '../judge/testing/red-histories.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../judge/testing/timed-outage.js';
import { findLoadDoubt } from './load-doubt.js';

type Edit = (builder: HistoryBuilder) => HistoryBuilder;

const after = (fromMs: number, toMs: number) => ({ from: FAULT_MS + fromMs, to: FAULT_MS + toMs });
const saturate =
  (fromMs: number, toMs: number): Edit =>
  (builder) =>
    builder.machine(after(fromMs, toMs));
const stall =
  (fromMs: number, toMs: number): Edit =>
  (builder) =>
    builder.stall(after(fromMs, toMs));
const expecting = ({ step }: Timing, expected: Partial<ScenarioInput['expect']>) =>
  scenario(
    { steps: [step, { heal: 'all' }] as ScenarioInput['steps'] },
    { writeOutage: 'any', timeline: 'any', ...expected },
  );

describe('a failover whose first write comes 10 s late, with a worst case of 48.7 s', () => {
  it.each<[string, Edit, number, string]>([
    ['a saturated machine explains 3 s of work', saturate(0, 50_000), 46_000, 'inconclusive'],
    ['and no more', saturate(0, 50_000), 45_000, 'fail'],
    ['and nothing while the key expires', saturate(0, 27_000), 48_000, 'fail'],
    ['and nothing after the outage', saturate(45_000, 50_000), 48_000, 'fail'],
    ['a stall explains its length too', stall(35_000, 42_000), 39_000, 'inconclusive'],
    ['and no more', stall(35_000, 40_000), 40_000, 'fail'],
    ['and nothing while the key expires', stall(2000, 20_000), 48_000, 'fail'],
    ['and nothing below the floor', stall(28_000, 44_000), 38_000, 'fail'],
  ])('%s (%#)', (_what, edit, rtoMs, verdict) => {
    const check = checkOf('write-outage', askWorstCase(rtoMs), edit(timeOutage({ firstWrite: 44_200 })));
    expect(check.verdict).toBe(verdict);
  });
});

describe('a leader that has to stay, and demotes itself 12 s after a brief fault', () => {
  const timing = {
    step: { fault: 'pause', target: 'leader', hold: '1s' },
    healing: 1000,
    lastWrite: 12_000,
    keyGone: 13_000,
  };
  const demoted = () => timeOutage(timing).log(FAULT_MS + 12_000, 'patroni1', 'demoting');
  const staying = expecting(timing, { leader: 'stays', writeOutage: '< 2s', timeline: 'same' });

  it.each<[string, Edit, string]>([
    ['a saturated machine', saturate(0, 30_000), 'fail'],
    ['a stall that came first, and outlasted retry_timeout', stall(1500, 11_600), 'inconclusive'],
    ['a shorter stall', stall(2500, 11_600), 'fail'],
    ['a stall that outlasted it only afterwards', stall(5000, 16_000), 'fail'],
    ['a stall that came later', stall(20_000, 31_000), 'fail'],
  ])('is excused or not by %s', (_what, edit, verdict) => {
    const { checks } = judge(staying, edit(demoted()).events());
    const own = checks.filter(({ name }) => name === 'leader' || name === 'timeline');
    expect(own.map((check) => check.verdict)).toEqual([verdict, verdict]);
  });

  it('is not excused by a stall that was over long before', () => {
    const late = timeOutage({ ...timing, lastWrite: 18_000, keyGone: 19_000 }).log(
      FAULT_MS + 18_000,
      'patroni1',
      'demoting',
    );
    expect(checkOf('leader', staying, stall(1500, 12_000)(late)).verdict).toBe('fail');
  });

  it.each([
    [22_000, 'inconclusive'],
    [20_000, 'fail'],
  ])('whose key expires after a stall until %i ms is: %s', (toMs, verdict) => {
    const expired = timeOutage({ ...timing, lastWrite: 1500, keyGone: 23_000 });
    expect(judge(staying, stall(1500, toMs)(expired).events()).verdict).toBe(verdict);
  });

  it('is not excused where the fault cost it the key anyway', () => {
    const forced = timeOutage({ ...timing, healing: 40_000, keyGone: 28_000 }).log(
      FAULT_MS + 12_000,
      'patroni1',
      'demoting',
    );
    expect(checkOf('leader', staying, stall(1500, 27_000)(forced)).verdict).toBe('fail');
  });
});

it.each<[string, Edit, string]>([
  ['a saturated machine', saturate(-9000, 9000), 'fail'],
  ['a stall that outlasted the request to a member', stall(-2100, 0), 'fail'],
  ['such a stall during the operation', stall(100, 3000), 'inconclusive'],
  ['a shorter one', stall(1500, 3000), 'fail'],
])('a refused switchover after %s', (what, edit, verdict) => {
  const step = { fault: 'operation', operation: 'switchover', target: 'leader', hold: 'until-failover' };
  const refused = steady().fault(
    { fault: 'operation', target: 'leader', node: 'patroni1', outcome: 'refused' },
    { injecting: FAULT_MS, effective: FAULT_MS + (what.includes('outlasted') ? 8000 : 3000) },
  );
  expect(checkOf('answers', expecting({ step }, { leader: 'any' }), edit(refused)).verdict).toBe(verdict);
});

describe('errors', () => {
  const step = { fault: 'process', process: 'session', signal: 'kill', target: 'leader' };
  const failing = (ms: number) => timeOutage({ step, keyGone: null, firstWrite: ms });
  const withoutReads = () =>
    steady()
      .without(({ kind, t }) => kind === 'read' && t > 5000 && t < 15_000)
      .failedReads({ from: 5010, to: 15_000 });

  it.each<[string, number, Edit, string]>([
    ['a saturated machine', 600, saturate(-5000, 9000), 'fail'],
    ['a stall that no timeout is as short as', 600, stall(0, 600), 'fail'],
    ['a stall for as long as they lasted', 3000, stall(0, 3000), 'inconclusive'],
    ['a shorter stall', 3000, stall(0, 2000), 'fail'],
    ['a stall afterwards', 3000, stall(4000, 9000), 'fail'],
  ])('of writes are excused or not by %s', (_what, ms, edit, verdict) => {
    const { checks } = judge(
      expecting({ step }, { leader: 'stays', writeOutage: 'none', failedWrites: 0 }),
      edit(failing(ms)).events(),
    );
    const own = checks.filter(({ name }) => name === 'write-outage' || name === 'failed-writes');
    expect(own.map((check) => check.verdict)).toEqual([verdict, verdict]);
  });

  it.each<[string, Edit, string]>([
    ['three busy seconds', saturate(0, 3000), 'fail'],
    ['a machine that was saturated all the time', saturate(-9000, 10_000), 'fail'],
    ['a stall of three seconds', stall(0, 3000), 'fail'],
    ['a stall for as long as they lasted', stall(-5000, 5000), 'inconclusive'],
  ])('of reads for 10 s are excused or not by %s', (_what, edit, verdict) => {
    expect(checkOf('read-outage', STEADY_SCENARIO, edit(withoutReads())).verdict).toBe(verdict);
  });

  it.each([
    ['Layer7 timeout L7TOUT', 'inconclusive'],
    ['L7STS/503', 'fail'],
  ])('go on after a stall while HAProxy takes back a server that it dropped with %s', (detail, verdict) => {
    const dropped = { kind: 'proxy-server', t: 7000, unc: 0, src: 'haproxy-stats', proxy: 'haproxy1' } as const;
    const builder = withoutReads().add({ ...dropped, backend: 'postgres_ro', server: 'patroni2', up: false, detail });
    expect(checkOf('read-outage', STEADY_SCENARIO, stall(-5000, 3500)(builder)).verdict).toBe(verdict);
  });
});

describe('a stall', () => {
  const listStalls = (builder: HistoryBuilder) =>
    judge(STEADY_SCENARIO, builder.events()).harness.machine?.stalls ?? [];
  const IDLE = { idleShare: 0.8, cpuStalledShare: 0.1 };
  const probe = {
    kind: 'probe',
    unc: 0,
    src: 'probe',
    stage: 'execute',
    target: 'patroni3',
    outcome: 'indeterminate',
  } as const;
  const late = (thread: 'main' | 'workload', maxMs = 4000) =>
    ({ kind: 'loop-delay', t: 9000, unc: 0, src: thread, thread, periodMs: maxMs, maxMs, p99Ms: 0 }) as const;
  const time = { from: 5000, to: 9000 };
  const found = [{ fromMs: 5000, toMs: 9000 }];
  const silent = () => steady().without(({ kind, t }) => kind === 'probe' && t > 5000 && t < 9000);

  it.each<[string, HistoryBuilder, object[]]>([
    ['a time in which no node answered on a saturated machine', steady().stall(time), found],
    ['no such time on an idle machine', steady().stall(time, 'patroni3', IDLE), []],
    [
      'no time in which another node answered',
      steady()
        .machine(time)
        .add({ ...probe, startMs: 5000, t: 9000 }),
      [],
    ],
    [
      'no silence of a node that a fault has hit',
      steady().stall(time).fault({ fault: 'pause', target: 'patroni3', node: 'patroni3' }, { effective: 4000 }),
      [],
    ],
    [
      'a series of probes that gave up',
      silent()
        .machine(time)
        .add({ ...probe, startMs: 5000, t: 6900 })
        .add({ ...probe, startMs: 7000, t: 9000 }),
      found,
    ],
    ['a late timer of the load on a saturated machine', steady().machine(time).add(late('workload')), found],
    ['no timer that was only a little late', steady().machine(time).add(late('workload', 90)), []],
    ['no late timer of one thread on an idle machine', steady().machine(time, IDLE).add(late('workload')), []],
    ['no late timer of the main thread alone', steady().machine(time).add(late('main')), []],
    ['a pause of the whole process', steady().machine(time, IDLE).add(late('workload')).add(late('main')), found],
  ])('is %s', (_what, builder, stalls) => {
    expect(listStalls(builder)).toEqual(stalls);
  });

  it.each([
    [{ ioStalledShare: 0.9 }, 'ok', 1],
    [{ ioStalledShare: 0.9 }, 'indeterminate', 0],
    [{ idleShare: 0, cpuStalledShare: 0.95 }, 'ok', 0],
  ] as const)('is a slow commit only while tasks wait for the disk: %j, %s', (pressure, outcome, count) => {
    const builder = steady()
      .machine({ from: 1000, to: 4000 }, { ioStalledShare: 0.02 })
      .phase('faults', 4500)
      .machine(time, pressure)
      .add({ ...probe, kind: 'direct-write', target: 'patroni1', seq: 0, outcome, startMs: 5000, t: 9000 });
    expect(listStalls(builder)).toHaveLength(count);
  });
});

it('fails a run that had proven its harm when the machine broke it off', () => {
  const aborted = { kind: 'aborted', t: 19_000, unc: 0, src: 'runner', reason: 'inconclusive' } as const;
  const events = replicasOnReadWrite()
    .add({ ...aborted, code: 'BASELINE_NOT_REACHED', message: 'too slow' })
    .events();
  const { verdict, cause } = judge(STEADY_SCENARIO, events);
  expect([verdict, cause]).toEqual(['fail', expect.stringContaining('write sessions to read-only nodes')]);
});

it('blames a pause in the writes on the machine if no core was idle, not on the measurement', () => {
  const { checks } = judge(STEADY_SCENARIO, steady(paused).machine({ from: 14_000, to: 16_000 }).events());
  expect(checks[0]).toMatchObject({
    doubts: [{ kind: 'load' }],
    reason: expect.stringMatching(/waited for a core/) as string,
  });
  expect(checks.at(-1)).toMatchObject({
    name: 'machine',
    verdict: 'inconclusive',
    reason: expect.stringMatching(/for a moment.* write-outage$/) as string,
  });
});

describe('what a stall from 10 s to 13 s explains, with a retry_timeout of 3 s', () => {
  const ALL = Infinity;
  const UNDECIDED = { verdict: 'inconclusive', evidence: [] };
  const refuseRead = () => beginRun().add({ kind: 'final-read', t: 1, node: 'patroni1', ok: false, isRefused: true });
  const BUSY = { stalls: [], doubtfulSpells: [span(0, 1000)], spells: [], suspensions: [], worst: {} };

  function explain({ run = beginRun(), during = span(0, 60_000), neededMs = 0, finding = {}, ...parts }) {
    const machine = {
      stalls: [span(1000, 1000), span(10_000, 13_000)],
      doubtfulSpells: [],
      spells: [],
      suspensions: [],
      worst: {},
    };
    const analysis = {
      facts: listFacts(run),
      failovers: [],
      injections: [],
      leadership: { after: 'patroni1' },
      machine,
      ...parts,
    };
    const failure = { verdict: 'fail', delay: { during: [during], neededMs }, ...finding };
    const doubt = findLoadDoubt({ waitsFor: ['reads'] }, failure, analysis);
    return doubt ? (doubt.explainsMs ?? ALL) : 0;
  }
  const demote = (t: number, tag = 'demoting') => beginRun().log(t, 'patroni1', tag);
  const drop = (t: number) =>
    beginRun({ haproxy: { rwRise: 4 } }).add({
      kind: 'proxy-server',
      t,
      server: 'patroni2',
      up: false,
      detail: 'L7TOUT',
    });
  const waitInVain = (fromMs: number) =>
    beginRun().add({ kind: 'waited', what: 'reads', reached: false, fromMs, t: 13_000 });
  const forced = {
    leadership: { before: 'patroni1', causedBy: { beganMs: 0 } },
    milestones: {},
    predictions: { mode: 'switchover', phases: { detection: {} } },
  };

  it.each([
    ['its length, if that is needed', { neededMs: 3000 }, 3000],
    ['all after a demotion', { run: demote(18_000) }, ALL],
    ['no more after another log line', { run: demote(13_000, 'dcs-error') }, 3000],
    ['no more after a demotion that a fault forced', { run: demote(13_000), failovers: [forced] }, 3000],
    ['no more after a fault that took effect', { injections: [{ effective: { t: 13_000 } }, {}] }, 3000],
    ['all that began soon after the demotion', { run: demote(13_000), during: span(17_999, 30_000) }, ALL],
    ['nothing that began later', { run: demote(13_000), during: span(18_000, 30_000) }, 0],
    ['all that ended just before it', { run: demote(13_000), during: span(0, 8000) }, ALL],
    ['nothing that ended earlier', { run: demote(13_000), during: span(0, 7999) }, 0],
    ['a vain wait of which it took half', { run: waitInVain(7000), finding: { delay: undefined } }, 3000],
    ['no longer wait', { run: waitInVain(6999), finding: { delay: undefined } }, 0],
    ['four more checks of a server that it cost its place', { run: drop(17_999), injections: [{ node: 'db' }] }, 7000],
    ['none of a server that a fault hit', { run: drop(12_000), injections: [{ node: 'patroni2' }] }, 3000],
    ['none of a server that was dropped before', { run: drop(10_000) }, 3000],
    ['none of a server that was dropped much later', { run: drop(18_000) }, 3000],
    ['its length in a run without settings', { run: beginRun().without(({ kind }) => kind === 'config') }, 3000],
    ['an undecided finding on a busy machine', { finding: UNDECIDED, machine: BUSY }, ALL],
    ['none that was measured later', { finding: UNDECIDED, machine: BUSY, during: span(7000, 9000) }, 0],
    ['none that has measured nothing', { finding: { ...UNDECIDED, delay: undefined }, machine: BUSY }, 0],
    ['none if the leader refuses the last read', { finding: UNDECIDED, machine: BUSY, run: refuseRead() }, 0],
    ['no finding that is undecided anyway', { finding: UNDECIDED, run: demote(13_000) }, 0],
  ])('is %s', (_what, given, ms) => {
    expect(explain(given)).toBe(ms);
  });
});
