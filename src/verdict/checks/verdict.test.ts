import { describe, expect, it } from 'vitest';
import { analyse } from './analyse.js';
import { runCheck } from './run-check.js';
import { CHECKS } from './index.js';
import { judge } from '../judge/judge.js';
import { history, type HistoryBuilder } from '../judge/testing/history.js';
import {
  AT,
  frozenLeader,
  leaderKill,
  replicasOnReadWrite,
  scenario,
  FROZEN_SCENARIO,
} from '../judge/testing/cases.js';
import type { RunResult } from '../explain/run-result.js';
import { causeOf, decide, listDoubtedFailures, listStandingFailures, mergeVerdicts } from './verdict.js';
import { tellRun } from '../judge/testing/tell-run.js';
import type { Check, CheckVerdict } from './result.js';
import { hasFailedOnBusyMachine } from './turning-doubts.js';

const check = (name: string, verdict: CheckVerdict, reason?: string): Check => ({
  name,
  verdict,
  expected: '0',
  measured: '1',
  evidence: [],
  ...(reason === undefined ? {} : { reason }),
});

describe('the verdict', () => {
  it.each([
    [['pass', 'pass'], 'pass'],
    [['pass', 'inconclusive'], 'inconclusive'],
    [['inconclusive', 'fail'], 'fail'],
    [[], 'inconclusive'],
  ] as [CheckVerdict[], string][])('of %j is %s', (verdicts, merged) => {
    expect(
      mergeVerdicts(
        verdicts.map((verdict) => check('x', verdict)),
        null,
      ),
    ).toBe(merged);
  });
  it('of a run that the kernel could not do is skipped, whatever else was seen', () => {
    const aborted = {
      kind: 'aborted',
      id: 1,
      t: 0,
      unc: 0,
      src: 'runner',
      reason: 'skipped',
      code: 'NOT_POSSIBLE_HERE',
      message: 'no netem',
    } as const;
    expect(mergeVerdicts([check('leader', 'fail')], aborted)).toBe('skipped');
  });
  it('names the most telling cause', () => {
    const checks = [
      check('write-outage', 'fail', 'long'),
      check('stale-writes', 'fail', 'stale'),
      check('baseline', 'inconclusive'),
    ];
    expect(causeOf('fail', checks, null)).toBe('stale.');
    expect(
      causeOf('inconclusive', [check('leader', 'inconclusive'), check('baseline', 'inconclusive', 'thin')], null),
    ).toBe('thin.');
    expect(causeOf('pass', [check('leader', 'pass')], null)).toBeNull();
  });
  it.each(CHECKS.map(({ name }) => name))('has a place for %s among its causes', (name) => {
    const verdicts = ['fail', 'inconclusive'] as const;
    const causes = verdicts.map((verdict) =>
      causeOf(verdict, [check('unlisted', verdict, 'unlisted'), check(name, verdict, name)], null),
    );
    expect(causes).toContain(`${name}.`);
  });
  it('names a refused switchover before the leader that stayed', () => {
    const checks = [check('leader', 'fail', 'patroni1 is still the leader'), check('answers', 'fail', 'refused')];
    expect(causeOf('fail', checks, null)).toBe('refused.');
  });
  it('of a stack that did not come up has a cause without the log lines', () => {
    const message = 'waited 90 s for a leader\netcd1 is up but not ready; its last log lines:\n  {"level":"info"}';
    const aborted = { kind: 'aborted', id: 1, t: 0, unc: 0, src: 'runner', code: 'WAIT_TIMEOUT', message } as const;
    expect(causeOf('error', [], { ...aborted, reason: 'error' })).toBe('Waited 90 s for a leader.');
  });
  it('of a run that was broken off judges only the harm that was seen', () => {
    const base = {
      kind: 'aborted',
      t: AT.firstAck,
      unc: 0,
      src: 'runner',
      code: 'X',
      message: 'the disk is full',
    } as const;
    const run = (reason: 'error' | 'interrupted', lost = 0) =>
      judge(
        scenario(),
        leaderKill({ lost })
          .add({ ...base, reason })
          .events(),
      );
    expect(run('error')).toMatchObject({ verdict: 'error', interrupted: false, cause: 'The disk is full.' });
    expect(run('error', 5)).toMatchObject({ verdict: 'fail', causes: [{ check: 'lost-writes' }] });
    expect(run('interrupted', 5)).toMatchObject({ verdict: 'inconclusive', interrupted: true });
  });
});

it('a check that crashes is inconclusive, and the others stand', () => {
  const analysis = analyse(scenario(), leaderKill().events());
  const crashing = {
    name: 'bad',
    rank: 1,
    machineCanExplain: false,
    judge: () => {
      throw new Error('undefined is not a function');
    },
  };
  expect(runCheck(crashing, analysis)).toMatchObject({
    verdict: 'inconclusive',
    reason: 'the check itself crashed: undefined is not a function',
  });
});

describe('beside busy neighbours', () => {
  const busy = { from: AT.killed, to: AT.drain };

  const tooSlow = () => leaderKill({ config: { patroni: { ttlMs: 12_000 } } });
  const found = (builder: HistoryBuilder) => judge(scenario(), builder.events());
  const writeOutage = (result: RunResult) => result.checks.find(({ name }) => name === 'write-outage');
  const DOUBTED = { verdict: 'inconclusive', found: { verdict: 'fail' }, doubts: [{ kind: 'load', explainsMs: 3000 }] };

  it('a failure that the machine may explain is inconclusive, and keeps what was found', () => {
    expect(found(tooSlow())).toMatchObject({ verdict: 'fail', cause: expect.stringMatching(/longer than/) as string });
    const result = found(tooSlow().machine(busy));
    expect(result.verdict).toBe('inconclusive');
    expect(writeOutage(result)).toMatchObject(DOUBTED);
    expect(result.cause).toContain(`Found: ${writeOutage(found(tooSlow()))?.reason}`);
    const spells = [{ fromMs: AT.killed, toMs: AT.drain }];
    expect(result.harness.machine).toMatchObject({ measuredMs: 35_000, saturatedMs: 35_000, spells, idleShare: 0 });
  });
  it('a run that passes says that its outage was on a busy machine', () => {
    expect(found(leaderKill().machine(busy)).headline).toContain('on a busy machine');
    expect(tellRun(found(leaderKill().machine({ from: AT.killed, to: AT.killed + 5_000 })))).not.toMatch(/machine/);
  });
  describe('with the engine on another machine', () => {
    const quiet = { idleShare: 0.8, cpuStalledShare: 0.1 };
    const starved = { periodMs: 1000, idleShare: 0, cpuStalledShare: 0.95 };
    const unknown = { ...quiet, engine: null };

    it('goes by the busier of the two', () => {
      const onStarved = found(tooSlow().machine(busy, { ...quiet, engine: starved }));
      expect(writeOutage(onStarved)).toMatchObject(DOUBTED);
      expect(onStarved.harness.machine?.saturatedMs).toBe(35_000);
      const engine = { periodMs: 1000, ...quiet };
      expect(found(tooSlow().machine(busy, { ...starved, engine })).verdict).toBe('inconclusive');
      expect(found(tooSlow().machine(busy, { engine })).verdict).toBe('fail');
    });
    it('does not take an unknown load for idle, nor call it busy', () => {
      const result = found(tooSlow().machine(busy, unknown));
      expect(result.verdict).toBe('inconclusive');
      expect(result.headline).not.toContain('busy');
      expect(writeOutage(result)).toMatchObject(DOUBTED);
      expect(result.harness.machine).toMatchObject({ unknownMs: 35_000, saturatedMs: 0, spells: [] });
    });
    it('joins saturated periods and those without a reading into one spell', () => {
      const run = tooSlow();
      for (let from: number = AT.killed; from < AT.drain; from += 4000)
        run
          .machine({ from, to: from + 2000 }, unknown)
          .machine({ from: from + 2000, to: from + 4000 }, { engine: starved });
      expect(found(run).verdict).toBe('inconclusive');
    });
    it('excuses nothing by one late reading', () => {
      const engine = { periodMs: 1000, ...quiet };
      const run = tooSlow().machine({ from: AT.killed, to: 20_000 }, { engine });
      run.machine({ from: 20_000, to: 21_000 }, unknown).machine({ from: 21_000, to: AT.drain }, { engine });
      expect(found(run).verdict).toBe('fail');
    });
    it('passes a good run, and fails lost writes and split-brain, under an unknown load', () => {
      const good = found(leaderKill().machine(busy, unknown));
      expect(good.verdict).toBe('pass');
      expect(good.harness.machine?.unknownMs).toBe(35_000);
      expect(good.checks.at(-1)?.measured).toContain('load is unknown');
      expect(judge(scenario(), leaderKill({ lost: 37 }).machine(busy, unknown).events()).verdict).toBe('fail');
      const split = judge(scenario(), frozenLeader().machine(busy, unknown).events());
      expect(split.checks.find(({ name }) => name === 'stale-writes')?.verdict).toBe('fail');
    });
  });
  it('keeps what was found', () => {
    const never = leaderKill()
      .without((event) => event.kind === 'write' && event.t >= AT.firstAck)
      .fails({ from: AT.firstAck, to: AT.drain });
    const quiet = writeOutage(found(never));
    expect(quiet).toMatchObject({ verdict: 'fail', reason: 'Writes never came back.' });
    const { expected, measured } = quiet ?? {};
    expect(writeOutage(found(never.machine(busy)))?.verdict).toBe('fail');
    const check = writeOutage(found(never.stall({ from: AT.up, to: AT.drain })));
    expect(check).toMatchObject({ verdict: 'inconclusive', expected, measured });
    expect(check && hasFailedOnBusyMachine(check)).toBe(true);
    expect(check).toMatchObject({ doubts: [{ kind: 'load' }], found: { verdict: 'fail', reason: quiet?.reason } });
    expect(check?.reason).toBe(`${check?.doubts?.[0]?.reason}; found: ${quiet?.reason}`);
    expect(check?.evidence).toHaveLength(1);
  });
  it('a pass stays a pass', () => {
    const result = judge(scenario(), leaderKill().machine(busy).events());
    expect(result).toMatchObject({ verdict: 'pass', cause: null });
    expect(tellRun(result)).toMatch(/^Writes were down/);
  });
});

describe('a load that the machine does not carry', () => {
  const message = 'this machine sustains 270 of 1000 writes/s (95 % for 2.50 s are needed): no fault was injected';
  const events = history()
    .start({ writesPerSecond: 1000 })
    .config()
    .phase('steady', 1_000)
    .keyPut(500, 'patroni1')
    .acks({ from: 1_010, to: 14_000, every: 4 })
    .primary('patroni1', { from: 1_000, to: 14_000 }, 1)
    .loopDelay({ from: 0, to: 14_000 })
    .add({
      kind: 'aborted',
      t: 14_000,
      unc: 0,
      src: 'runner',
      reason: 'inconclusive',
      code: 'BASELINE_NOT_REACHED',
      message,
    })
    .phase('tear-down', 14_010)
    .leftovers(15_000)
    .events();
  const result = judge(scenario(), events);

  it('is inconclusive, and says what it carries', () => {
    expect(result.verdict).toBe('inconclusive');
    expect(result.headline).toMatch(/cannot sustain the load.*no fault/);
    expect(result.cause).toBe(`T${message.slice(1)}.`);
  });
  it('does not blame the leader for rows that nobody asked it for', () => {
    expect(result.checks.find(({ name }) => name === 'lost-writes')?.reason).toContain(
      'ended before its rows were read',
    );
  });
  it('fails no check: what did not happen is not what the cluster did wrong', () => {
    expect(result.checks.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
    expect(result.checks.find(({ name }) => name === 'leader')?.reason).toMatch(/^no fault was injected; found: /);
  });
});

it('a run that has lost a host during its faults is inconclusive, and does not blame this machine', () => {
  const base = { kind: 'aborted', t: AT.firstAck, unc: 0, src: 'runner', code: 'NOT_POSSIBLE_HERE' } as const;
  const builder = leaderKill().add({ ...base, reason: 'inconclusive', message: 'db1 was unreachable for too long' });
  expect(judge(scenario({}, { leader: 'stays' }), builder.events())).toMatchObject({
    verdict: 'inconclusive',
    details: expect.not.stringContaining('machine') as string,
    cause: expect.stringContaining('unreachable for too long') as string,
  });
});

it('a run that was broken off during its faults does not say that none was injected', () => {
  const base = { kind: 'aborted', t: AT.firstAck, unc: 0, src: 'runner', code: 'BASELINE_NOT_REACHED' } as const;
  const builder = leaderKill().add({ ...base, reason: 'inconclusive', message: 'this machine could not keep up' });
  const result = judge(scenario({}, { leader: 'stays' }), builder.events());
  expect(result.verdict).toBe('inconclusive');
  expect(result.details).toMatch(/^This machine .* during its faults\.$/);
  const leader = result.checks.find(({ name }) => name === 'leader');
  expect(leader).toMatchObject({
    verdict: 'inconclusive',
    found: { verdict: 'fail' },
    doubts: [{ kind: 'abort', reason: expect.stringContaining('during its faults') as string }],
  });
});

describe('the cause', () => {
  it('a proxy that sends writers to replicas', () => {
    const result = judge(scenario({}, { leader: 'stays' }), replicasOnReadWrite().events());
    expect(result.causes).toMatchObject([{ check: 'misroutes' }]);
    expect(result.misroutes.writeSessionsOnReplica).toBe(1133);
  });
  it('writes that were lost', () => {
    const result = judge(scenario(), leaderKill({ lost: 37 }).events());
    expect(result).toMatchObject({ verdict: 'fail', writes: { lost: 37 }, causes: [{ check: 'lost-writes' }] });
  });
  it('a leader that was not fenced', () => {
    const result = judge(FROZEN_SCENARIO, frozenLeader().events());
    expect(result.causes).toMatchObject([{ check: 'stale-writes' }]);
    expect(result.splitBrain).toEqual({
      staleWrites: 49,
      routedStaleWrites: 0,
      dualWritableMs: 9_750,
      nodes: ['patroni1'],
    });
    expect(result.checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name)).toEqual(['stale-writes']);
  });
});

describe('a history that stops in the middle', () => {
  it('was left by a harness that was killed: it proves nothing, whatever it shows', () => {
    const events = leaderKill().events();
    const cut = events.filter(({ t }) => t < 20_000);
    const result = judge(scenario(), cut);
    expect(result).toMatchObject({ verdict: 'inconclusive', interrupted: true });
    expect(result.cause).toContain('the harness was killed');
  });
});

it.each([
  [
    'a failure that a doubt just explains',
    { verdict: 'fail', excessMs: 500 },
    [{ explainsMs: 500 }],
    false,
    'inconclusive',
  ],
  ['an undecided check that the run can do without', { verdict: 'inconclusive' }, [], true, 'note'],
])('decides %s', (_what, finding, doubts, isDispensable, decision) => {
  expect(decide(finding, doubts, isDispensable)).toBe(decision);
});

it.each([
  ['a scenario', {}, ['assertions']],
  ["a copy of the user's cluster", { isBuiltIn: true }, ['assertions', 'lost-writes']],
])('keeps some failures of %s that an error ended, but never that of the clean-up', (_what, kind, names) => {
  const checks = ['assertions', 'lost-writes', 'nothing-left-behind'].map((name) => check(name, 'fail'));
  const analysis = { facts: { aborted: { reason: 'error' } }, scenario: { stack: {}, ...kind } };
  expect(listStandingFailures(analysis, checks).map(({ name }) => name)).toEqual(names);
});

it.each([
  ['fail', ['load', 'measurement'], false, 1],
  ['fail', ['load', 'abort'], false, 0],
  ['fail', ['load'], true, 0],
  ['pass', ['measurement'], false, 0],
])('a %s with the doubts %j counts as a doubted failure or not (%#)', (verdict, kinds, isNote, count) => {
  const doubts = kinds.map((kind) => ({ kind }));
  const doubted = { ...check('write-outage', 'inconclusive'), found: { verdict }, doubts, isNote };
  expect(listDoubtedFailures([doubted])).toHaveLength(count);
});
