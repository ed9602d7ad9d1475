import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import type { LeadProblem } from '../history/step-stage.js';
import type { RunResult } from '../judge/run-result.js';
import { exampleRun } from '../report/testing/example.js';
import type { DrillName, Objectives } from '../rules/rule.js';
import { prepareDrill } from './drill-job.js';
import { readInput } from './input.js';
import { objectivesOf } from './objectives.js';
import { drillOutcomes, harmsOf, type Ending } from './outcomes.js';
import { drillTrials, planAudit } from './plan.js';
import { writeCluster } from './testing/plants.js';
import { verdictOf } from './verdict.js';

const { result: example } = exampleRun();
const sound = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'objectives-'))));
const defaults = await readInput({});

const turn = (node: string, problem?: LeadProblem) => ({
  ...{ name: 'lead', label: '', node, effect: 'load' as const, beganAtMs: 0, endedAtMs: 50_000 },
  ...{ outcome: 'seen', undone: null, missed: null, ...(problem && { problem }) },
});
const down = (ms: number, healMs = ms + 5000) => ({
  faults: example.faults.map((fault) => ({ ...fault, effectiveAtMs: 0, healingAtMs: healMs })),
  timings: {
    ...example.timings,
    writeOutage: { fromMs: 0, toMs: ms },
    otherWriteOutages: [],
    writeOutages: { count: 1, longestMs: ms, totalMs: ms, downAtEnd: false },
  },
});
const check = (name: string, verdict: 'fail' | 'inconclusive') => ({
  checks: [{ name, verdict, reason: name, expected: '', measured: '', evidence: [] }],
});
const HARMLESS: RunResult = {
  ...example,
  ...down(10_000),
  checks: [],
  harness: { ...example.harness, phasesMs: { 'final-read': 1 } },
  leader: { before: 'patroni1', after: 'patroni1', timelineBefore: 1, timelineAfter: 1 },
  writes: { ...example.writes, lost: 0 },
  reads: { ...example.reads, maxStalenessMs: 0 },
  steps: [turn('patroni2'), turn('patroni3'), turn('patroni1')],
};

type Runs = Partial<Record<DrillName, Partial<RunResult> | 'skipped'>>;

/** All other drills are harmless, and no rule has a say. */
async function judged(runs: Runs, objectives: Objectives = { rtoMs: 45_000, rpoMs: 0 }, input = sound, only?: string) {
  const plan = { ...(await planAudit(input, objectives, only)), warnings: [] };
  const endings = drillTrials(plan).map((trial): [string, Ending] => {
    const run = runs[trial.drill.name];
    return [trial.key, run === 'skipped' ? { refusal: 'no' } : { trial, run: 'run', result: { ...HARMLESS, ...run } }];
  });
  const drills = drillOutcomes(plan, new Map(endings));
  const all = objectivesOf(plan, drills);
  return {
    verdict: verdictOf({ state: 'complete', objectives: all, drills, findings: [], warnings: [] }),
    unmet: all.flatMap(({ name, state }) => (state === 'met' ? [] : `${name} ${state}`)),
    harms: harmsOf(drills).map(({ text }) => text),
  };
}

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
    expect(await judged({ [drill]: 'skipped' })).toMatchObject(undecided);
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
    const harness = { ...HARMLESS.harness, machine };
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
