import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { assert, describe, expect, it } from 'vitest';
import type { RunResult } from '../../verdict/judge/run-result.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import type { DrillName, Objectives } from '../../verdict/rules/rule.js';
import { prepareDrill } from './drill-job.js';
import { readInput } from './input.js';
import { objectivesOf } from './objectives.js';
import { drillOutcomes, harmsOf, type Ending } from './outcomes.js';
import { drillTrials, planAudit, type Plan } from './plan.js';
import { describeWorst } from './report/words.js';
import { writeCluster } from './testing/plants.js';
import { checksWith, down, DRILL_CHECKS, harmless, turn } from './testing/runs.js';
import { headlineOf, verdictOf } from './verdict.js';

const { result: example } = exampleRun();
const sound = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'objectives-'))));
const defaults = await readInput({});

const check = (name: string, verdict: 'fail' | 'inconclusive') => checksWith({ [name]: verdict });

type Runs = Partial<Record<DrillName, Partial<RunResult> | 'skipped'>>;

const STRICT = { rtoMs: 45_000, rpoMs: 0 };

/** All other drills are harmless, and no rule has a say. */
async function judged(runs: Runs, objectives: Objectives = STRICT, input = sound, only?: string) {
  const { verdict, unmet, harms } = judgedBy({ ...(await planAudit(input, objectives, only)), warnings: [] }, runs);
  return { verdict, unmet, harms };
}

function judgedBy(plan: Plan, runs: Runs) {
  const endings = drillTrials(plan).map((trial): [string, Ending] => {
    const run = runs[trial.drill.name];
    return [
      trial.key,
      run === 'skipped' ? { refusal: 'no' } : { trial, run: 'run', result: { ...harmless(trial.drill), ...run } },
    ];
  });
  const drills = drillOutcomes(plan, new Map(endings));
  const all = objectivesOf(plan, drills);
  const page = { state: 'complete' as const, objectives: all, drills, findings: [], warnings: [] };
  return {
    ...page,
    headline: headlineOf(page),
    verdict: verdictOf(page),
    unmet: all.flatMap(({ name, state }) => (state === 'met' ? [] : `${name} ${state}`)),
    harms: harmsOf(drills).map(({ text }) => text),
  };
}

const ALL_UNKNOWN = ['rto', 'rpo', 'one-primary', 'integrity'].map((name) => `${name} unknown`);

describe('a pass', () => {
  it.for([{}, down(60_000, 59_000), 'skipped' as const])('does not depend on the stalled disk', async (run) => {
    expect(await judged({ 'disk-stalls': run })).toMatchObject({ verdict: 'pass', unmet: [] });
  });

  it.for([
    ['dcs-lost', ['rto']],
    ['silent-cut', ['rto', 'one-primary']],
    ['diverged-leader-returns', ['rto', 'rpo', 'integrity']],
    ['every-node-leads', ['rto', 'integrity']],
  ] as const)('needs %s, whether it is skipped, left out or without effect', async ([drill, names]) => {
    const undecided = { verdict: 'inconclusive', unmet: names.map((name) => `${name} unknown`) };
    expect(await judged({ [drill]: 'skipped' })).toMatchObject({ verdict: 'inconclusive', unmet: ALL_UNKNOWN });
    expect(await judged({}, undefined, sound, `!${drill}`)).toMatchObject(undecided);
    expect((await judged({ [drill]: check('fault-effective', 'inconclusive') })).verdict).toBe('inconclusive');
  });

  it.for(['duplicated-writes', 'unexpected-writes', 'convergence'])('needs the invariant %s', async (name) => {
    expect(await judged({ 'disk-stalls': check(name, 'fail') })).toMatchObject({ unmet: ['integrity missed'] });
    expect(await judged({ switchover: check(name, 'inconclusive') })).toMatchObject({ unmet: ['integrity unknown'] });
  });

  it('needs a failover even without --rto', async () => {
    expect((await judged({ 'host-dies': down(60_000, 59_000) }, {})).unmet).toEqual(['rto missed']);
    expect((await judged({ 'dcs-lost': down(60_000, 59_000) }, {})).verdict).toBe('pass');
  });

  it('needs failsafe mode to hold, also where the leader gives up late', async () => {
    const { faults, timings } = down(15_000, 70_000);
    const late = { faults, timings: { ...timings, writeOutage: { fromMs: 60_000, toMs: 75_000 } } };
    expect((await judged({ 'dcs-lost': late })).unmet).toEqual(['rto missed']);
    const leader = { before: 'patroni1', after: 'patroni1', timelineBefore: 1, timelineAfter: 1 };
    expect((await judged({ 'dcs-lost': { ...late, leader } })).unmet).toEqual([]);
  });

  it('needs one primary, and names the unit that has left two', async () => {
    const splitBrain = { ...example.splitBrain, staleWrites: 9, unit: 'patroni.service' };
    const { unmet, harms } = await judged({ 'patroni-frozen': { splitBrain } });
    expect(unmet).toContain('one-primary missed');
    expect(harms.join()).toContain('beside the new one, since patroni.service had not started Patroni again');
  });

  it('needs a promotion for the RPO and for one primary, also without host-dies', async () => {
    const leaderless = { ...down(60_000, 59_000), failovers: [] };
    const runs = { 'silent-cut': leaderless, 'patroni-frozen': leaderless, 'diverged-leader-returns': leaderless };
    expect(await judged(runs, { rpoMs: 0 }, sound, '!host-dies')).toMatchObject({
      verdict: 'fail',
      unmet: ['rto missed', ...ALL_UNKNOWN.slice(1)],
    });
  });

  it('takes a promotion after the heal for none', async () => {
    expect((await judged({ 'patroni-frozen': down(0, 400) })).unmet).toEqual(ALL_UNKNOWN);
  });

  it('needs every drill that was planned, also one that no objective names', async () => {
    expect((await judged({ 'short-cut': 'skipped' }, {})).verdict).toBe('inconclusive');
  });

  it('is not proven by a load that was too thin', async () => {
    expect((await judged({ 'diverged-leader-returns': check('baseline', 'inconclusive') })).unmet).toEqual(ALL_UNKNOWN);
  });

  it('does not take an unknown outage for none', async () => {
    const timings = { ...down(0).timings, writeOutages: null };
    for (const checks of [checksWith(), check('write-outage', 'fail')])
      expect((await judged({ 'host-dies': { timings, ...checks } })).unmet).toContain('rto unknown');
  });

  it.for([
    [35_000, 'rto missed'],
    [60_000, 'rto unknown'],
  ] as const)('lets a busy machine excuse only what the settings do not foretell: %s ms', async ([ms, state]) => {
    const busy = { explainedByMachine: true, failedOnBusyMachine: true } as const;
    const { checks } = checksWith({ 'write-outage': 'inconclusive', machine: 'inconclusive' });
    const run = { ...down(ms), checks: checks.map((one) => (one.name === 'write-outage' ? { ...one, ...busy } : one)) };
    const plan = { ...(await planAudit(defaults, { rtoMs: 30_000 }, 'host-dies')), warnings: [] };
    expect(judgedBy(plan, { 'host-dies': run }).unmet).toContain(state);
  });

  it("counts a driver's lost writes", async () => {
    const clients = [{ name: 'jdbc', state: 'recovered', outageMs: 10_000, lost: 2 }] as RunResult['clients'];
    const { unmet } = await judged({ 'host-dies': { ...(clients && { clients }) } });
    expect(unmet).toEqual(['rpo missed']);
  });

  it('names cancelled commits beside the RPO, and in the headline where a drill had any', async () => {
    const plan = await planAudit(sound, STRICT);
    const rpoOf = (runs: Runs) =>
      judgedBy(plan, runs)
        .objectives.filter(({ name }) => name === 'rpo')
        .map(describeWorst);
    expect(rpoOf({})).toEqual([expect.stringMatching(/is cancelled returns as a success.* had none\.$/)]);
    const runs = {
      'host-dies': { writes: { ...example.writes, lost: 0, cancelled: { count: 3, lost: 1, unknown: 1 } } },
    };
    expect(rpoOf(runs)).toEqual([expect.stringContaining('had 3, and 1 of them is lost, and 1 may be.')]);
    expect(judgedBy(plan, runs).headline).toContain(
      '3 commits returned without a standby after a cancel, 1 of them lost.',
    );
  });

  it('is neither given nor refused for a watchdog device that the files do not tell', async () => {
    const stale = { 'patroni-frozen': { splitBrain: { ...example.splitBrain, staleWrites: 40 } } };
    expect((await judged(stale, {}, defaults)).unmet).toEqual(['one-primary unknown']);
    expect((await judged(stale, {})).unmet).toEqual(['one-primary missed']);
  });

  it.for([
    ['3.0.11', 'fail'],
    ['2.6.12', 'pass'],
    [undefined, 'pass'],
  ] as const)("with sessions that the twin's HAProxy froze, where the user runs %s: %s", async ([haproxy, verdict]) => {
    const places = [{ route: 'haproxy', where: 'HAProxy', hung: 2, bug: 'haproxy-frozen-connections' }];
    const switchover = { unanswered: { tried: 4, hung: 2, places, text: '', evidence: [] } };
    const input = { ...sound, ...(haproxy && { running: { haproxy } }) };
    expect((await judged({ switchover }, undefined, input)).verdict).toBe(verdict);
  });

  it('is never given to seconds of loss under asynchronous replication', async () => {
    expect((await judged({}, { rpoMs: 600_000 }, defaults)).unmet).toEqual(['rpo unknown']);
    expect((await judged({}, { rpoMs: 600_000 })).unmet).toEqual([]);
  });
});

describe('less evidence', async () => {
  const plan = await planAudit(sound, STRICT);
  const drills = plan.drills.filter(({ noRemedy }) => noRemedy === undefined);
  const ofFaults = drills.filter(({ kind }) => kind !== 'turns');
  const HARMS: Partial<RunResult>[] = [
    { ...down(50_000), ...check('write-outage', 'fail') },
    { writes: { ...example.writes, lost: 4 }, ...check('lost-writes', 'fail') },
    { splitBrain: { ...example.splitBrain, staleWrites: 4 }, ...check('stale-writes', 'fail') },
    { misroutes: { ...example.misroutes, writeSessionsOnReplica: 4 }, ...check('misroutes', 'fail') },
    check('duplicated-writes', 'fail'),
  ];
  const DECIDES: Record<string, string[]> = {
    'write-outage': ['rto'],
    misroutes: ['rto'],
    'lost-writes': ['rpo'],
    'stale-writes': ['one-primary'],
    'routed-split-brain': ['one-primary'],
    convergence: ['integrity'],
    'duplicated-writes': ['integrity'],
    'unexpected-writes': ['integrity'],
  };
  const ALL = ['rto', 'rpo', 'one-primary', 'integrity'];
  interface Weakening {
    /** The objectives that rest on what is taken away. */
    opens: string[];
    of: (run: RunResult) => RunResult | 'skipped';
  }
  const weakenings: Weakening[] = [
    { opens: ALL, of: () => 'skipped' },
    { opens: ALL, of: (run) => ({ ...run, checks: [] }) },
    { opens: ALL, of: (run) => ({ ...run, harness: { ...run.harness, phasesMs: {} } }) },
    { opens: ['rto'], of: (run) => ({ ...run, timings: { ...run.timings, writeOutages: null, writeOutage: null } }) },
    { opens: [], of: (run) => ({ ...run, failovers: [] }) },
    ...DRILL_CHECKS.map((name): Weakening => ({
      opens: DECIDES[name] ?? (/baseline|fault-|observation|harness-/.test(name) ? ALL : []),
      of: (run) => ({
        ...run,
        checks: run.checks.map((one) => (one.name === name ? { ...one, verdict: 'inconclusive', reason: name } : one)),
      }),
    })),
  ];

  it('may leave an objective undecided, and never makes it met', () => {
    const some = <T>(all: T[], minLength: number) =>
      fc.array(fc.tuple(fc.constantFrom(...ofFaults), fc.constantFrom(...all)), { minLength, maxLength: 3 });
    const property = fc.property(some(HARMS, 0), some(weakenings, 1), (harms, taken) => {
      const runs: Partial<Record<DrillName, RunResult | 'skipped'>> = {};
      for (const drill of drills) runs[drill.name] = harmless(drill);
      for (const [drill, harm] of harms) runs[drill.name] = { ...harmless(drill), ...harm };
      const before = judgedBy(plan, runs);
      expect(before.verdict).toBe(harms.length > 0 ? 'fail' : 'pass');
      for (const [{ name }, { of }] of taken) {
        const run = runs[name];
        if (typeof run === 'object') runs[name] = of(run);
      }
      const unmet = judgedBy(plan, runs).unmet.map((one) => one.split(' ')[0]);
      const expected = [...before.unmet.map((one) => one.split(' ')[0]), ...taken.flatMap(([, { opens }]) => opens)];
      expect(unmet).toEqual(expect.arrayContaining(expected));
    });
    fc.assert(property, { seed: 74, numRuns: 400 });
  });
});

describe('every node leads', () => {
  const stuck = (logLine?: string) => [turn('patroni2', { kind: 'stuck', node: 'patroni1', logLine })];

  it('names the node that does not follow, as the user calls it', async () => {
    expect(await judged({ 'every-node-leads': { steps: stuck(), ...check('convergence', 'fail') } })).toEqual({
      verdict: 'fail',
      unmet: ['rto unknown', 'integrity missed'],
      harms: ['db1 did not follow db2'],
    });
  });

  it('misses the RTO where clients do not get to one leader', async () => {
    const steps = [turn('patroni2'), turn('patroni3', { kind: 'no-route', node: 'patroni3' }), turn('patroni1')];
    expect((await judged({ 'every-node-leads': { steps } })).unmet).toEqual(['rto missed']);
  });

  it('blames a node on a saturated machine only with a line of its log', async () => {
    const machine = { measuredMs: 50_000, saturatedMs: 40_000, spells: [{ fromMs: 0, toMs: 40_000 }] };
    const harness = { ...example.harness, phasesMs: { 'final-read': 1 }, machine };
    expect((await judged({ 'every-node-leads': { steps: stuck(), harness } })).verdict).toBe('inconclusive');
    expect((await judged({ 'every-node-leads': { steps: stuck('no entry'), harness } })).verdict).toBe('fail');
  });
});

describe('a drill goes beyond the objective', () => {
  async function scenarioOf(name: DrillName, objectives: Objectives) {
    const [trial] = drillTrials(await planAudit(defaults, objectives, name));
    assert(trial);
    return (await prepareDrill(trial.drill, trial.stack, trial.standard, {})).scenario;
  }

  it('with a lasting fault, whose outage may begin ttl late', async () => {
    expect((await scenarioOf('dcs-lost', { rtoMs: 45_000 })).steps[0]).toMatchObject({ hold: { ms: 77_000 } });
  });

  it('with its wait for a failover', async () => {
    expect((await scenarioOf('host-dies', { rtoMs: 120_000 })).failoverTimeout?.ms).toBeGreaterThan(120_000);
  });

  it('with the writes that only the leader has', async () => {
    const { steps } = await scenarioOf('diverged-leader-returns', { rpoMs: 5000 });
    expect(steps[0]).toMatchObject({ hold: { ms: 9000 } });
  });
});
