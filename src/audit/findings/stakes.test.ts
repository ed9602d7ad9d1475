import { describe, expect, it } from 'vitest';
import { measuresOf } from './measures.js';
import { withStakes } from './stakes.js';
import { judge } from '../../verdict/judge/judge.js';
import { leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf, undecidedBy } from './objectives.js';
import { planAudit } from '../plan/plan.js';

const plan = await planAudit(await readInput({}), { rtoMs: 45_000 }, 'host-dies');
const { standard, drills } = plan;
const [drill] = drills;
const sound = judge(scenario(), leaderKill().events());

describe('a failed check', () => {
  /** The harms of a run with only these checks, all failed. */
  function listHarms(names: string[], more: object = {}) {
    const checks = names.map((name) => ({ name, verdict: 'fail', expected: '', measured: '', evidence: [] }));
    const result = { ...sound, checks, verdict: 'fail', ...more };
    const measures = measuresOf(result as never, { ...drill, demands: ['old-leader-returns'] } as never, standard);
    return measures.filter(({ isHarm }) => isHarm).map(({ kind, check }) => check ?? kind);
  }

  it.each([
    [{ verdict: 'fail', drill: { brokenOff: 'error', excused: [] } }, ['duplicated-writes']],
    [{ verdict: 'fail', drill: { brokenOff: 'error', excused: ['duplicated-writes'] } }, []],
  ])('of a run that was broken off with %j proves %j', (more, harms) => {
    expect(listHarms(['duplicated-writes'], more)).toEqual(harms);
  });

  it.each([
    [['read-outage'], ['read-outage']],
    [['read-outage', 'rejoin'], ['stuck']],
    [['convergence', 'rejoin'], ['stuck']],
    [
      ['duplicated-writes', 'rejoin'],
      ['stuck', 'duplicated-writes'],
    ],
    [
      ['read-outage', 'write-outage'],
      ['outage', 'read-outage'],
    ],
  ])('among %j is a harm of its own, or follows from another: %j', (names, harms) => {
    expect(listHarms(names)).toEqual(harms);
  });
});

it('reads that stay down miss the integrity', () => {
  const checks = [{ name: 'read-outage', verdict: 'fail', expected: '', measured: '', evidence: [] }];
  const measures = measuresOf({ ...sound, checks } as never, { ...drill, demands: [] } as never, standard);
  expect(measures.filter(({ isHarm }) => isHarm)).toMatchObject([{ misses: 'integrity' }]);
});

describe('a part that the twin lacks', () => {
  it.each<[string, object, boolean]>([
    ['way', { kind: 'failed-check', check: 'read-outage', misses: 'integrity' }, true],
    ['way', { kind: 'failed-check', check: 'convergence', misses: 'integrity' }, false],
    ['dcs', { kind: 'failed-check', check: 'read-outage', misses: 'integrity' }, false],
    ['reads', { kind: 'failed-check', check: 'read-outage', misses: 'integrity' }, true],
    ['reads', { kind: 'loss' }, false],
    ['rejoin', { kind: 'failed-check', check: 'convergence', misses: 'integrity' }, true],
    ['rejoin', { kind: 'stuck' }, true],
    ['rejoin', { kind: 'loss' }, false],
    ['settings', { kind: 'loss' }, true],
    ['settings', { kind: 'outage' }, false],
    ['promotion', { kind: 'split-brain' }, true],
    ['promotion', { kind: 'no-lead' }, true],
    ['promotion', { kind: 'loss' }, false],
    ['cluster', { kind: 'no-cluster' }, true],
    ['cluster', { kind: 'loss' }, false],
    ['dcs', { kind: 'outage' }, false],
    ['way', { kind: 'outage' }, true],
    ['way', { kind: 'outage', follows: 'stuck' }, false],
    ['way', { kind: 'loss' }, false],
    ['way', { kind: 'loss', follows: 'split-brain' }, true],
    ['way', { kind: 'split-brain' }, false],
    ['way', { kind: 'no-cluster' }, false],
    ['way', { kind: 'no-cluster', sign: 'no-way-in' }, true],
  ])('%s may have caused %j: %s', (part, harm, mayHave) => {
    const run = {
      ...standard,
      warnings: [],
      result: sound,
      drill,
      untested: [{ part, kind: 'left-out', reason: 'why' }],
    };
    const [staked] = withStakes([{ ...harm, isHarm: true, value: 1, text: '' } as never], run as never);
    expect([staked?.assumption === 'why', staked?.misses === undefined]).toEqual([mayHave, mayHave]);
  });
});

describe('the objective that a harm misses', () => {
  function findMissed(harm: object, run: object = {}) {
    const given = { ...standard, warnings: [], untested: [], result: sound, drill, ...run };
    return withStakes([{ ...harm, isHarm: true, value: 1, text: '' } as never], given as never)[0]?.misses;
  }
  const failing = (name: string) => ({ result: { ...sound, checks: [{ name, verdict: 'fail' }] } });

  it.each<[object, object, string | undefined]>([
    [{}, {}, undefined],
    [{ unended: 'for-good' }, {}, 'rto'],
    [{}, failing('routes'), 'rto'],
    [{}, failing('leader'), 'rto'],
  ])('is the RTO without a limit only for an outage without an end, case %#', (harm, run, missed) => {
    expect(findMissed({ kind: 'outage', ...harm }, { objectives: {}, ...run })).toBe(missed);
  });

  it('is none for a check that is about no objective', () => {
    expect(findMissed({ kind: 'failed-check', check: 'leftovers' })).toBeUndefined();
  });

  it.each([
    ['<= 5s', 'rto'],
    ['<= 45s', undefined],
  ])('is decided behind an untested proxy by the check of a run that expects %s', (writeOutage, missed) => {
    const untested = [{ part: 'way', kind: 'left-out', reason: 'why' }];
    const result = judge(scenario({}, { writeOutage }), leaderKill().events());
    expect(findMissed({ kind: 'outage' }, { untested, result })).toBe(missed);
  });

  it('is the RTO for a cluster that would be down behind any proxy', () => {
    const untested = [{ part: 'way', kind: 'left-out', reason: 'why' }];
    const missedIn = (situation: string) =>
      findMissed({ kind: 'outage' }, { untested, drill: { ...drill, isSurvived: false, situations: [situation] } });
    expect([missedIn('dcs-lost'), missedIn('proxy-lost')]).toEqual(['rto', undefined]);
  });
});

describe('before any drill', () => {
  const bare = { ...plan, warnings: [], leftOut: [], standard: { ...standard, untested: [] } };
  const listUndecided = (change: object) => undecidedBy({ ...bare, ...change }).map(({ name }) => name);

  it('an objective is missed if a warning rules it out, unless that rests on an assumption', () => {
    const judgeRpo = (more: object) =>
      objectivesOf({ ...bare, warnings: [{ about: 'asynchronous', rulesOut: 'rpo', ...more }] } as never, [])[1]?.state;
    const restsOn = { subject: 'the settings', assumed: 'defaults', option: '--show-config FILE' };
    expect([judgeRpo({}), judgeRpo({ restsOn })]).toEqual(['missed', 'unknown']);
  });

  it.each([
    [{}, []],
    [{ pollers: ['192.0.2.9'] }, ['rto']],
    [{ unmeasured: ['192.0.2.9:5000'] }, ['rto']],
    [{ leftOut: [{ name: 'silent-cut', neededBy: ['one-primary'] }] }, ['one-primary']],
  ])('%j leaves only %j undecided', (change, names) => {
    expect(listUndecided(change)).toEqual(names);
  });
});
