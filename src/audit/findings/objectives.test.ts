import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { upgradeStack } from '../../scenario/file/upgrade.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { Objectives, Warning } from '../../rules/rule.js';
import { prepareDrill } from '../twin/drill-job.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { objectivesOf } from './objectives.js';
import { drillOutcomes, harmsOf } from './outcomes.js';
import { drillTrials, planAudit, type Plan } from '../plan/plan.js';
import { describeWorst } from '../report/words.js';
import { writeWithUnit } from '../../rules/testing/sample.js';
import { endingsOf, type Shown } from '../testing/runs.js';
import { describeCaveats } from '../report/caveats.js';
import { verdictOf } from './verdict.js';

const sound = await readInput(writeWithUnit(mkdtempSync(join(tmpdir(), 'objectives-'))));
const defaults = await readInput({});

const check = (name: string, verdict: 'fail' | 'inconclusive') => ({ checks: { [name]: verdict } });
const UNTIL_HEAL = { downMs: 60_000, untilHeal: true };

type Runs = Record<string, Shown | 'skipped'>;

const STRICT = { rtoMs: 45_000, rpoMs: 0 };

/** All other drills are harmless, and no rule has a say. */
async function judged(runs: Runs, objectives: Objectives = STRICT, input = sound, only?: string) {
  const { verdict, unmet, harms } = await judgedBy(
    { ...(await planAudit(input, objectives, only)), warnings: [] },
    runs,
  );
  return { verdict, unmet, harms };
}

async function judgedBy(plan: Plan, runs: Runs) {
  const foretold = (name: string) =>
    plan.drills.find((one) => one.name === name)?.isSurvived
      ? {}
      : { downMs: 30_000, untilHeal: name === 'etcd-quorum-loss' };
  const drills = drillOutcomes(plan, await endingsOf(plan, (name) => runs[name] ?? foretold(name)));
  const all = objectivesOf(plan, drills);
  const page = { state: 'complete' as const, subject: '', objectives: all, drills, findings: [], warnings: [] };
  return {
    ...page,
    caveats: describeCaveats(page),
    verdict: verdictOf(page),
    unmet: all.flatMap(({ name, state }) => (state === 'met' ? [] : `${name} ${state}`)),
    harms: harmsOf(drills).map(({ text }) => text),
  };
}

const ALL_UNKNOWN = ['rto', 'rpo', 'one-primary', 'integrity'].map((name) => `${name} unknown`);

describe('a pass', () => {
  it.for([
    ['etcd-quorum-loss', ['rto']],
    ['leader-network-loss', ['rto', 'one-primary']],
    ['leader-diverged', ['rto', 'rpo', 'integrity']],
    ['every-node-leads', ['rto', 'integrity']],
  ] as const)('needs %s, whether it is skipped, left out or without effect', async ([drill, names]) => {
    const undecided = { verdict: 'inconclusive', unmet: names.map((name) => `${name} unknown`) };
    expect(await judged({ [drill]: 'skipped' })).toMatchObject({ verdict: 'inconclusive', unmet: ALL_UNKNOWN });
    expect(await judged({}, undefined, sound, `!${drill}`)).toMatchObject(undecided);
    expect((await judged({ [drill]: check('fault-effective', 'inconclusive') })).verdict).toBe('inconclusive');
  });

  it.for(['duplicated-writes', 'unexpected-writes', 'convergence'])('needs the invariant %s', async (name) => {
    expect(await judged({ 'short-cut': check(name, 'fail') })).toMatchObject({ unmet: ['integrity missed'] });
    expect(await judged({ switchover: check(name, 'inconclusive') })).toMatchObject({ unmet: ['integrity unknown'] });
  });

  it('needs one primary, and names the unit that has left two', async () => {
    const splitBrain = { staleWrites: 9, routedStaleWrites: 0, dualWritableMs: 0, nodes: [], unit: 'patroni.service' };
    const { unmet, harms } = await judged({ 'patroni-freeze': { stale: 9, other: { splitBrain } } });
    expect(unmet).toContain('one-primary missed');
    expect(harms.join()).toContain('since patroni.service had not started Patroni');
  });

  it('needs every drill that was planned, also one that no objective names', async () => {
    expect((await judged({ 'short-cut': 'skipped' }, {})).verdict).toBe('inconclusive');
  });

  it('is not proven by a load that was too thin', async () => {
    expect((await judged({ 'leader-diverged': check('baseline', 'inconclusive') })).unmet).toEqual(ALL_UNKNOWN);
  });

  it('does not take an unknown outage for none', async () => {
    const spoil: Shown['spoil'] = (history) => history.without((event) => event.kind === 'write');
    expect((await judged({ 'leader-kill': { spoil } })).unmet).toContain('rto unknown');
  });

  it.for([
    [32_000, 'rto unknown'],
    [60_000, 'rto missed'],
  ] as const)('lets a busy machine excuse only what it can have cost: %s ms', async ([ms, state]) => {
    const spoil: Shown['spoil'] = (history) => history.machine({ from: 1000, to: 80_000 });
    const plan = { ...(await planAudit(defaults, { rtoMs: 30_000 }, 'leader-kill')), warnings: [] };
    expect((await judgedBy(plan, { 'leader-kill': { downMs: ms, spoil } })).unmet).toContain(state);
  });

  it.for([
    ['loss', ['rpo missed']],
    ['failed-check', ['integrity missed']],
  ] as const)("counts a driver's %s for its own objective", async ([harm, unmet]) => {
    const plan = { ...(await planAudit(sound, STRICT)), warnings: [] };
    const endings = await endingsOf(plan, (name) => (name === 'leader-kill' ? check('clients', 'fail') : {}));
    const ending = endings.get('leader-kill');
    assert(ending && 'runs' in ending);
    for (const one of ending.runs.flatMap(({ result }) => result.checks))
      if (one.name === 'clients') one.harms = [harm];
    const missed = objectivesOf(plan, drillOutcomes(plan, endings)).filter(({ state }) => state === 'missed');
    expect(missed.map(({ name }) => `${name} missed`)).toEqual(unmet);
  });

  it('names cancelled commits beside the RPO, and below the headline where a drill had any', async () => {
    const plan = await planAudit(sound, STRICT);
    const rpoOf = async (runs: Runs) =>
      (await judgedBy(plan, runs)).objectives.filter(({ name }) => name === 'rpo').map(describeWorst);
    expect(await rpoOf({})).toEqual([expect.stringMatching(/is cancelled returns as a success.* had none\.$/)]);
    const writes = { lost: 0, cancelled: { count: 3, lost: 1, unknown: 1 } } as RunResult['writes'];
    const runs = { 'leader-kill': { other: { writes } } };
    expect(await rpoOf(runs)).toEqual([expect.stringContaining('had 3, and 1 of them is lost, and 1 may be.')]);
    expect((await judgedBy(plan, runs)).caveats).toContain(
      '3 commits returned without a standby after a cancel, 1 of them lost, and 1 may be.',
    );
  });

  it('names the commits of all runs that had no standby beside the RPO', async () => {
    const alone = (withoutStandby: number) => ({
      other: { writes: { lost: 0, withoutStandby } as RunResult['writes'] },
    });
    const { objectives } = await judgedBy(await planAudit(sound, STRICT), {
      'leader-kill': alone(73),
      'replica-kill': alone(800),
    });
    expect(objectives.filter(({ name }) => name === 'rpo').map(describeWorst)).toEqual([
      expect.stringContaining('873 commits had no standby'),
    ]);
  });

  it('is neither given nor refused for a watchdog device that the files do not tell', async () => {
    const stale = { 'patroni-freeze': { stale: 40 } };
    expect((await judged(stale, {}, defaults)).unmet).toEqual(['one-primary unknown']);
    expect((await judged(stale, {})).unmet).toEqual(['one-primary missed']);
  });

  it('is given to an RPO above 0 under asynchronous replication, by the span that was lost', async () => {
    expect((await judged({}, { rpoMs: 600_000 }, defaults)).unmet).toEqual([]);
    expect((await judged({ 'leader-kill': { lost: 30 } }, { rpoMs: 100 }, defaults)).unmet).toEqual(['rpo missed']);
    const { objectives } = await judgedBy(await planAudit(defaults, { rpoMs: 600_000 }), {});
    expect(objectives.find(({ name }) => name === 'rpo')?.except).toMatch(/^Not tested: A replica that lags/);
  });
});

describe('every node leads', () => {
  const stuck = (logLine?: string) => ({ problem: { kind: 'stuck' as const, node: 'patroni1', logLine } });

  it('names the node that does not follow, as the user calls it', async () => {
    expect(await judged({ 'every-node-leads': { ...stuck(), staysOut: true } })).toEqual({
      verdict: 'fail',
      unmet: ['integrity missed'],
      harms: ['db1 did not follow db2'],
    });
  });

  it('misses the RTO where clients do not get to one leader', async () => {
    const problem = { kind: 'no-route', node: 'patroni3' } as const;
    expect((await judged({ 'every-node-leads': { problem } })).unmet).toEqual(['rto missed']);
  });

  it('blames a node on a saturated machine too', async () => {
    const spoil: Shown['spoil'] = (history) => history.machine({ from: 1000, to: 30_000 });
    expect((await judged({ 'every-node-leads': { ...stuck(), spoil } })).verdict).toBe('fail');
    expect((await judged({ 'every-node-leads': { ...stuck('no entry'), spoil } })).verdict).toBe('fail');
  });

  it('is held to the RTO and the RPO, as any switchover', async () => {
    const { unmet } = await judged({ 'every-node-leads': { lost: 3, downMs: 50_000 } });
    expect(unmet).toEqual(expect.arrayContaining(['rto missed', 'rpo missed']));
  });
});

describe('a drill goes beyond the objective', () => {
  async function scenarioOf(name: string, objectives: Objectives) {
    const [trial] = drillTrials(await planAudit(defaults, objectives, name));
    assert(trial);
    return (await prepareDrill(trial, {})).scenario;
  }

  it('with its wait for a failover', async () => {
    expect((await scenarioOf('leader-kill', { rtoMs: 120_000 })).failoverTimeout?.ms).toBeGreaterThan(120_000);
  });

  it('with the writes that only the leader has', async () => {
    const { steps } = await scenarioOf('leader-diverged', { rpoMs: 5000 });
    expect(steps[0]).toMatchObject({ hold: { ms: 9000 } });
  });
});

describe('a twin that lacks a part', () => {
  const lacking = (change: object): Input => ({
    stack: {
      ...sound.stack,
      ...(upgradeStack({
        changes: [{ at: 'lb.conf:3', was: 'the script chk', why: 'left out', ...change }],
      }) as object),
    },
  });
  const [way, dcs] = [lacking({ replaces: 'way' }), lacking({ replaces: 'dcs' })];
  const earlier = lacking({ why: 'assumed: it moves at once; the twin has none, so no outage includes the time' });
  const OF_WAY = ALL_UNKNOWN.slice(0, 3);

  it.for<[string, Input, Runs, string[]]>([
    ['of the way meets only what does not rest on it', way, {}, OF_WAY],
    ['of the DCS meets nothing', dcs, {}, ALL_UNKNOWN],
    ['by the words of an earlier release claims no more', earlier, {}, OF_WAY],
    ['on this engine claims no more', { ...sound, whyNoAddress: 'the engine is rootless' }, {}, OF_WAY],
    ['of the way is not blamed for misroutes', way, { switchover: { misrouted: 5 } }, OF_WAY],
    [
      'of the way still misses by a late promotion',
      way,
      { 'leader-kill': { downMs: 60_000 } },
      ['rto missed', ...OF_WAY.slice(1)],
    ],
    [
      'of the way still misses by a loss',
      way,
      { 'leader-kill': { lost: 3 } },
      ['rto unknown', 'rpo missed', 'one-primary unknown'],
    ],
    ['of a harmless kind meets all', lacking({ kind: 'monitoring' }), {}, []],
    ['without a kind meets all, as released', lacking({}), {}, []],
    ['of any other kind meets nothing', lacking({ kind: 'added' }), {}, ALL_UNKNOWN],
    ['of the rejoin meets the others', lacking({ kind: 'changed', affects: 'rejoin' }), {}, ['integrity unknown']],
    ['that is accepted meets all', { ...way, accepted: { 'the-script-chk': 'it posts to a chat' } }, {}, []],
    ['that was not read misses nothing', lacking({ kind: 'unread' }), { 'leader-kill': { lost: 3 } }, ALL_UNKNOWN],
    ['of the DCS is not blamed for its loss', dcs, { 'etcd-quorum-loss': UNTIL_HEAL }, ALL_UNKNOWN],
  ])('%s', async ([, input, runs, unmet]) => {
    expect((await judged(runs, STRICT, input)).unmet).toEqual(unmet);
  });

  it('names the part, and points to drill', async () => {
    const [rto] = objectivesOf(await planAudit(way, STRICT), []);
    expect(rto).toMatchObject({ state: 'unknown', untested: 'way' });
    expect(rto?.reason).toContain('the script chk (lb.conf:3)');
    expect(rto?.command).toMatch(/^patroni-chaos drill/);
  });
});

describe('a warning that rests on an assumption', () => {
  const restsOn = { subject: 'the release of etcd', assumed: '3.5', option: '--running etcd=VERSION' };
  const warning: Warning = { about: 'pause', title: '', text: '', severity: 'data-loss', symptoms: [{ harm: 'loss' }] };

  it.for<[string, Warning[], Runs, string]>([
    ['rules nothing out', [{ ...warning, restsOn, rulesOut: 'rpo' }], {}, 'rpo unknown'],
    ['lists an RTO without a limit', [{ ...warning, restsOn, rulesOut: 'rto' }], {}, 'rto unknown'],
    ['does not excuse a certain one', [{ ...warning, restsOn }, warning], { 'leader-kill': { lost: 3 } }, 'rpo missed'],
  ])('%s', async ([, warnings, runs, state]) => {
    const plan = await planAudit(sound, { rpoMs: 0 });
    const { unmet, objectives } = await judgedBy({ ...plan, warnings }, runs);
    expect(unmet).toEqual([state]);
    expect(objectives.some(({ reason }) => reason?.includes(restsOn.option))).toBe(state.endsWith('unknown'));
  });
});
