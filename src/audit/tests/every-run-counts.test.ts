import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CHECKS } from '../../verdict/checks/index.js';
import type { Objectives } from '../../rules/rule.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { prepareDrill } from '../twin/drill-job.js';
import { conclude } from '../findings/findings.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../findings/objectives.js';
import { drillOutcomes, type Ending } from '../findings/outcomes.js';
import { drillTrials, planAudit } from '../plan/plan.js';
import { headlineOf } from '../report/headline.js';
import { verdictLabel } from '../report/words.js';
import { writeWithUnit } from '../../rules/testing/sample.js';
import { FAULT_MS, runOf, type Shown } from '../testing/runs.js';
import { verdictOf } from '../findings/verdict.js';

const input = await readInput(writeWithUnit(mkdtempSync(join(tmpdir(), 'every-run-'))));

const BREAKS = ['interrupted', 'error', 'killed'] as const;

/** `isProof`: it stands on a busy machine too. `needsRows`: only the final read shows it. */
const HARMS: { kind: string; objective: string; shown: Shown; isProof?: true; needsRows?: true }[] = [
  { kind: 'outage', objective: 'rto', shown: { downMs: 80_000 } },
  { kind: 'outage', objective: 'rto', shown: { stall: { fromMs: 20_000, toMs: 70_000 } } },
  { kind: 'never-back', objective: 'rto', shown: { isDownForGood: true } },
  { kind: 'misroutes', objective: 'rto', shown: { misrouted: 4 }, isProof: true },
  { kind: 'loss', objective: 'rpo', shown: { lost: 37 }, isProof: true, needsRows: true },
  { kind: 'split-brain', objective: 'one-primary', shown: { stale: 121 }, isProof: true },
  { kind: 'split-brain', objective: 'one-primary', shown: { routedStale: 3 }, isProof: true },
  { kind: 'rows', objective: 'integrity', shown: { unexpected: 2 }, isProof: true, needsRows: true },
  { kind: 'stuck', objective: 'integrity', shown: { moves: true, staysOut: true } },
];

/** `judged` gives one drill these runs, and every other a harmless one. */
async function prepare(limits: Objectives) {
  const plan = { ...(await planAudit(input, limits)), warnings: [] };
  const trials = await Promise.all(
    drillTrials(plan).map(async (trial) => {
      const { scenario } = await prepareDrill(trial, {});
      return { trial, scenario, clean: runOf(scenario), toString: () => trial.key };
    }),
  );
  function judged(key: string, results: RunResult[]) {
    const endings = trials.map(({ trial, clean }): [string, Ending] => {
      const runs = (trial.key === key ? results : [clean]).map((result, index) => ({ run: `${index}`, result }));
      return [trial.key, { trial, runs }];
    });
    const drills = drillOutcomes(plan, new Map(endings));
    const objectives = objectivesOf(plan, drills);
    const states = Object.fromEntries(objectives.map(({ name, state }) => [name, state]));
    const page = {
      state: 'complete' as const,
      subject: '',
      objectives,
      drills,
      ...conclude(plan, drills, new Map(endings)),
    };
    return { states, drill: drills.find(({ name }) => name === key), page: { ...page, verdict: verdictOf(page) } };
  }
  return { trials, judged };
}

const STRICT = { rtoMs: 45_000, rpoMs: 0 };
const [twin, unlimited] = [await prepare(STRICT), await prepare({})];

const ENDINGS = ([undefined, ...BREAKS, 'inconclusive'] as const).flatMap((brokenOff) =>
  twin.trials.slice(-1).map(({ scenario }) => runOf(scenario, { ...(brokenOff && { brokenOff }) })),
);

it.for([...CHECKS.map(({ name }) => name), 'of-a-later-release'])(
  'no PASS stands above a failure of %s',
  async (name) => {
    const circumstances = fc.record({
      audit: fc.constantFrom(
        ...[twin, unlimited].flatMap(({ trials, judged }) => trials.map((one) => ({ ...one, judged }))),
      ),
      before: fc.nat(1),
      after: fc.nat(1),
    });
    for (const { interrupted, aborted } of ENDINGS) {
      const property = fc.property(circumstances, ({ audit: { trial, clean, judged }, before, after }) => {
        const failure = {
          name,
          verdict: 'fail' as const,
          expected: '',
          measured: '',
          evidence: [],
          reason: 'The words of a run.',
        };
        const checks = [...clean.checks.filter((check) => check.name !== name), failure];
        const failed = { ...clean, verdict: 'fail' as const, interrupted, aborted };
        const runs = [
          ...Array<RunResult>(before).fill(clean),
          { ...failed, checks },
          ...Array<RunResult>(after).fill(clean),
        ];
        const { page } = judged(trial.key, runs);
        expect(page.verdict).toBe('fail');
        expect(headlineOf(page, [])).not.toMatch(/objectives met|words of a run/);
      });
      await fc.assert(property, {
        seed: Buffer.from(name + String(aborted?.cause)).reduce((sum, byte) => sum + byte),
        numRuns: 2,
      });
    }
  },
);

it('writes that never return fail every drill also without --rto', () => {
  for (const { trial, scenario } of unlimited.trials) {
    const { states } = unlimited.judged(trial.key, [runOf(scenario, { isDownForGood: true })]);
    expect([trial.key, states['rto']]).toEqual([trial.key, 'missed']);
  }
});

/** The page of an audit in which a drill showed this, and was then repeated without harm. */
function repeatAfter(key: string, shown: Shown, { trials, judged } = twin) {
  const runs = trials.flatMap(({ trial, scenario, clean }) =>
    trial.key === key ? [runOf(scenario, shown), clean] : [],
  );
  const { page } = judged(key, runs);
  return `${verdictLabel(page).label} ${headlineOf(page, [])}`;
}

describe.for(BREAKS)('a run that ends as %s', (brokenOff) => {
  it('keeps an outage that was already too long, whether that had ended or not', () => {
    const long = { downMs: 70_000, brokenOff };
    expect(repeatAfter('leader-kill', long)).toMatch(/^FAIL RTO 45 s is missed: 70\.0 s/);
    expect(repeatAfter('leader-kill', { ...long, brokenOffMs: 60_000 })).toMatch(/^FAIL .*: at least (59|60)\.\d s/);
    const downAgain = { ...long, stall: { fromMs: 80_000, toMs: 90_000 }, brokenOffMs: 82_000 };
    expect(repeatAfter('leader-kill', downAgain)).toMatch(/^FAIL .*: 70\.0 s/);
  });

  it('blames a sound cluster for nothing, whenever it ends', async () => {
    const moments = fc.record({
      one: fc.constantFrom(...twin.trials),
      brokenOffMs: fc.nat(25).map((s) => s * 1000),
    });
    const property = fc.property(moments, ({ one: { trial }, brokenOffMs }) => {
      expect(repeatAfter(trial.key, { brokenOff, brokenOffMs, readsDownMs: 4000 })).toMatch(/^PASS/);
    });
    await fc.assert(property, { seed: brokenOff.length, numRuns: 10 });
  });
});

it('outages count together unless writes had recovered, or another fault came between them', () => {
  const twice = (gapMs: number): Shown => ({
    downMs: 40_000,
    stall: { fromMs: 40_000 + gapMs, toMs: 70_000 },
    healMs: 75_000,
  });
  expect(repeatAfter('leader-kill', twice(500))).toMatch(/^FAIL .*: 69\.\d s/);
  expect(repeatAfter('leader-kill', twice(6000))).toMatch(/^PASS/);
  const step = {
    kind: 'step',
    unc: 0,
    src: 'runner',
    action: 9,
    step: 0,
    name: 'lead',
    label: '',
    effect: 'load',
  } as const;
  const spoil: Shown['spoil'] = (history) => history.add({ ...step, stage: 'began', t: FAULT_MS + 40_200 });
  expect(repeatAfter('leader-kill', { ...twice(500), spoil })).toMatch(/^PASS/);
});

it('reads that stay down while writes work are a finding', () => {
  expect(repeatAfter('switchover', { readsDownMs: Infinity })).toMatch(/^FAIL A healthy cluster is missed: reads/);
  expect(repeatAfter('replica-kill', { healMs: 40_000, readsDownMs: 30_000 })).toMatch(/^PASS/);
  expect(repeatAfter('leader-kill', { downMs: 30_000, readsDownMs: 37_000 })).toMatch(/^PASS/);
});

describe('each failure of the list', () => {
  const { trials: everyTrial, judged } = twin;
  // A proxy that has just started is excused for its first misrouted sessions.
  const trials = everyTrial.filter(({ trial }) => trial.key !== 'haproxy-kill');

  it('harmless histories pass, and meet all objectives', () => {
    expect(everyTrial.filter(({ clean }) => clean.verdict !== 'pass').map(({ clean }) => clean.cause)).toEqual([]);
    expect(Object.values(judged('', []).states)).toEqual(['met', 'met', 'met', 'met']);
  });

  it.for(HARMS)('$shown fails its run and misses $objective', (harm) => {
    for (const { trial, scenario } of trials.filter((_one, index) => index % 4 === 0)) {
      const result = runOf(scenario, harm.shown);
      const { states, drill } = judged(trial.key, [result]);
      expect([trial.key, result.verdict, drill?.state, states[harm.objective]]).toEqual([
        trial.key,
        'fail',
        'harm',
        'missed',
      ]);
    }
  });

  it('a lost or stale write stands in any run of any drill, however busy the machine, and however that run ended', async () => {
    const circumstances = fc.record({
      one: fc.constantFrom(...trials),
      harm: fc.constantFrom(...HARMS.filter(({ isProof }) => isProof)),
      isBusy: fc.boolean(),
      end: fc.constantFrom(undefined, 'interrupted' as const, 'error' as const, 'killed' as const),
      before: fc.nat(1),
      after: fc.nat(2),
    });
    const property = fc.property(
      circumstances,
      ({ one: { trial, scenario, clean }, harm, isBusy, end, before, after }) => {
        const result = runOf(scenario, { ...harm.shown, isBusy, ...(end && !harm.needsRows && { brokenOff: end }) });
        const runs = [...Array<RunResult>(before).fill(clean), result, ...Array<RunResult>(after).fill(clean)];
        const { states, drill } = judged(trial.key, runs);
        expect([result.verdict, drill?.state, states[harm.objective]]).toEqual(['fail', 'harm', 'missed']);
        expect(drill?.runs?.[before]).toMatchObject({ run: drill?.run, verdict: 'fail' });
      },
    );
    await fc.assert(property, { seed: 85, numRuns: 40 });
  });

  it('no harm in the only run of a drill leaves its objective met, whatever else happened to that run', async () => {
    const circumstances = fc.record({
      one: fc.constantFrom(...trials),
      harm: fc.constantFrom(...HARMS),
      isBusy: fc.boolean(),
      end: fc.constantFrom(undefined, 'interrupted' as const, 'error' as const, 'killed' as const),
    });
    const property = fc.property(circumstances, ({ one: { trial, scenario }, harm, isBusy, end }) => {
      const result = runOf(scenario, { ...harm.shown, isBusy, ...(end && { brokenOff: end }) });
      expect(judged(trial.key, [result]).states[harm.objective]).not.toBe('met');
    });
    await fc.assert(property, { seed: 86, numRuns: 50 });
  });

  it('a check that is inconclusive leaves the objectives undecided that rest on it', () => {
    const all = ['rto', 'rpo', 'one-primary', 'integrity'];
    const restOn = {
      ...{ 'write-outage': ['rto'], misroutes: ['rto'], 'hung-sessions': ['rto'] },
      ...{ 'never-answered': ['rto'], 'lost-writes': ['rpo'], 'stale-writes': ['one-primary'] },
      ...{ 'routed-split-brain': ['one-primary'], convergence: ['integrity'], rejoin: ['integrity'] },
      ...{ 'duplicated-writes': ['integrity'], 'unexpected-writes': ['integrity'], baseline: all },
      ...{ 'fault-effective': all, observation: all, 'harness-health': all },
    };
    for (const { trial, clean } of trials)
      for (const [name, objectives] of Object.entries(restOn)) {
        const others = clean.checks.filter((check) => check.name !== name);
        const open = clean.checks.flatMap((one) =>
          one.name === name ? { ...one, verdict: 'inconclusive' as const } : [],
        );
        for (const checks of open.length > 0 ? [[...others, ...open]] : []) {
          const { states } = judged(trial.key, [{ ...clean, checks }]);
          expect([trial.key, name, ...objectives.map((one) => states[one])]).toEqual([
            ...[trial.key, name, ...objectives.map(() => 'unknown')],
          ]);
        }
      }
  });
});
