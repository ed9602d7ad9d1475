import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CHECKS } from '../../verdict/checks/index.js';
import type { Objectives } from '../../rules/rule.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { prepareDrill } from '../twin/drill-job.js';
import { closingDrill, DRILLS, waysOn } from '../drills/registry.js';
import { conclude } from '../findings/findings.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../findings/objectives.js';
import { drillOutcomes, type Ending } from '../findings/outcomes.js';
import { drillTrials, planAudit, type Plan } from '../plan/plan.js';
import { headlineOf } from '../report/headline.js';
import { verdictLabel } from '../report/words.js';
import { writeCluster } from '../testing/plants.js';
import { FAULT_MS, runOf, type Shown } from '../testing/runs.js';
import { verdictOf } from '../findings/verdict.js';

const input = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'every-run-'))));

async function planOn(place: string, objectives: Objectives): Promise<Plan> {
  const planned = { ...(await planAudit(input, objectives)), warnings: [] };
  if (place === 'twin') return planned;
  const standard = { ...planned.standard, configuration: { ...planned.standard.configuration, knowsUnits: true } };
  const turns = ['patroni2', 'patroni3', 'patroni1'];
  const cluster = { ...standard, leader: 'patroni1', turns, ports: [5432], isLocal: true };
  const real = DRILLS.flatMap((kind) => {
    const ways = waysOn(kind, cluster);
    return ways === 'twin-only' ? [] : ways.slice(0, 1);
  });
  return { ...planned, drills: [...real, closingDrill(cluster)] };
}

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
async function prepare(place: string, limits: Objectives) {
  const plan = await planOn(place, limits);
  const trials = await Promise.all(
    drillTrials(plan).map(async (trial) => {
      const { scenario } = await prepareDrill(trial.drill, trial.stack, trial.standard, {});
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
const [twin, cluster, unlimited] = [
  await prepare('twin', STRICT),
  await prepare('cluster', STRICT),
  await prepare('twin', {}),
];

const ENDINGS = ([undefined, ...BREAKS, 'inconclusive'] as const).flatMap((brokenOff) =>
  twin.trials.slice(-1).map(({ scenario }) => runOf(scenario, { ...(brokenOff && { brokenOff }) })),
);

it.for([...CHECKS.map(({ name }) => name), 'of-a-later-release'])(
  'no PASS stands above a failure of %s',
  async (name) => {
    const circumstances = fc.record({
      audit: fc.constantFrom(
        ...[twin, cluster, unlimited].flatMap(({ trials, judged }) => trials.map((one) => ({ ...one, judged }))),
      ),
      before: fc.nat(1),
      after: fc.nat(1),
    });
    for (const { interrupted, drill } of ENDINGS) {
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
        const failed = { ...clean, verdict: 'fail' as const, interrupted, ...(drill?.brokenOff && { drill }) };
        const runs = [
          ...Array<RunResult>(before).fill(clean),
          { ...failed, checks },
          ...Array<RunResult>(after).fill(clean),
        ];
        const { page } = judged(trial.key, runs);
        expect(verdictLabel(page).label).not.toBe('PASS');
        // The manual names the findings that leave the exit code at 0.
        const mayExitWith0 = /^(leader|timeline|readers-leave|read-outage|write-outage|hung-sessions|never-answered)$/;
        if (page.verdict === 'pass') expect(name).toMatch(mayExitWith0);
        expect(page.findings.filter(({ standsApart }) => !standsApart)).not.toEqual([]);
        const headline = headlineOf(page);
        expect([headline, ...page.findings.map(({ harm }) => harm.text)].join()).not.toMatch(
          /objectives met|words of a run/,
        );
        expect(
          headline.split('. ').map((one) => one.split(' ').length <= 25),
          headline,
        ).toEqual([true, true]);
      });
      await fc.assert(property, {
        seed: Buffer.from(name + String(drill?.brokenOff)).reduce((sum, byte) => sum + byte),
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
  return `${verdictLabel(page).label} ${headlineOf(page)}`;
}

describe.for(BREAKS)('a run that ends as %s', (brokenOff) => {
  it('keeps an outage that was already too long, whether that had ended or not', () => {
    const long = { downMs: 70_000, brokenOff };
    expect(repeatAfter('host-dies', long)).toMatch(/^FAIL .* stopped writes for 70\.0 s \(RTO 45 s\)/);
    expect(repeatAfter('host-dies', { ...long, brokenOffMs: 60_000 })).toMatch(/^FAIL .* for at least (59|60)\.\d s/);
    const downAgain = { ...long, stall: { fromMs: 80_000, toMs: 90_000 }, brokenOffMs: 82_000 };
    expect(repeatAfter('host-dies', downAgain)).toMatch(/^FAIL .* for 70\.0 s/);
    expect(repeatAfter('host-dies', { ...long, brokenOffMs: 60_000 }, unlimited)).toMatch(
      /^INCONCLUSIVE .* The RTO is undecided\.$/,
    );
  });

  it('blames a sound cluster for nothing, whenever it ends', async () => {
    const moments = fc.record({
      one: fc.constantFrom(...cluster.trials),
      brokenOffMs: fc.nat(25).map((s) => s * 1000),
    });
    const property = fc.property(moments, ({ one: { trial }, brokenOffMs }) => {
      expect(repeatAfter(trial.key, { brokenOff, brokenOffMs, readsDownMs: 4000 }, cluster)).toMatch(/^PASS/);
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
  expect(repeatAfter('host-dies', twice(500))).toMatch(/^FAIL .* for 69\.\d s/);
  expect(repeatAfter('host-dies', twice(6000))).toMatch(/^PASS/);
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
  expect(repeatAfter('host-dies', { ...twice(500), spoil })).toMatch(/^PASS/);
});

it('reads that stay down while writes work are a finding', () => {
  expect(repeatAfter('switchover', { readsDownMs: Infinity })).toMatch(
    /^FAIL After a switchover, reads never came back/,
  );
  expect(repeatAfter('standby-lost', { healMs: 40_000, readsDownMs: 44_000 })).toMatch(
    /^FINDINGS No objective is missed, but a lost standby stopped reads for as long as it lasted\./,
  );
  expect(repeatAfter('standby-lost', { healMs: 40_000, readsDownMs: 30_000 })).toMatch(/^PASS/);
  expect(repeatAfter('host-dies', { downMs: 30_000, readsDownMs: 37_000 })).toMatch(/^PASS/);
});

it('where no replica is left, a busy machine does not excuse them, but a run that ends too soon proves nothing', () => {
  const kill = { fault: 'kill', target: 'patroni3', node: 'patroni3', injection: 9 };
  const withoutReplica = (shown: Shown, healMs: number): string | undefined => {
    const healing = FAULT_MS + healMs;
    const spoil: Shown['spoil'] = (history) =>
      history.machine({ from: 1000, to: healing + 10_000 }).fault(kill, {
        injecting: FAULT_MS + 20_000,
        effective: FAULT_MS + 20_100,
        healing,
        healed: healing + 100,
      });
    const runs = twin.trials.flatMap(({ trial, scenario }) =>
      trial.key === 'host-dies' ? runOf(scenario, { ...shown, healMs, spoil }) : [],
    );
    return runs[0]?.checks.find(({ name }) => name === 'read-outage')?.verdict;
  };
  expect(withoutReplica({ readsDownMs: 44_000 }, 40_000)).toBe('fail');
  expect(withoutReplica({ readsDownMs: Infinity }, 22_000)).toBe('inconclusive');
});

describe.for(Object.entries({ twin, cluster }))('on a %s', ([, { trials, judged }]) => {
  it('harmless histories pass, and meet all objectives', () => {
    expect(trials.filter(({ clean }) => clean.verdict !== 'pass').map(({ clean }) => clean.cause)).toEqual([]);
    expect(Object.values(judged('', []).states)).toEqual(['met', 'met', 'met', 'met']);
  });

  it.for(HARMS)('$shown in any drill fails its run and misses $objective, unless it is forced', (harm) => {
    for (const { trial, scenario } of trials) {
      const result = runOf(scenario, harm.shown);
      const { states, drill } = judged(trial.key, [result]);
      const isForced = trial.drill.forces?.some((kind) => kind === harm.kind);
      expect([trial.key, result.verdict, drill?.state, states[harm.objective]]).toEqual(
        isForced ? [trial.key, 'pass', 'passed', 'met'] : [trial.key, 'fail', 'harm', 'missed'],
      );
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
        fc.pre(!trial.drill.forces?.some((kind) => kind === harm.kind));
        const result = runOf(scenario, { ...harm.shown, isBusy, ...(end && !harm.needsRows && { brokenOff: end }) });
        const runs = [...Array<RunResult>(before).fill(clean), result, ...Array<RunResult>(after).fill(clean)];
        const { states, drill } = judged(trial.key, runs);
        expect([result.verdict, drill?.state, states[harm.objective]]).toEqual(['fail', 'harm', 'missed']);
        expect(drill?.runs?.[before]).toMatchObject({ run: drill?.run, verdict: 'fail' });
      },
    );
    await fc.assert(property, { seed: 85, numRuns: 100 });
  });

  it('no harm in the only run of a drill leaves its objective met, whatever else happened to that run', async () => {
    const circumstances = fc.record({
      one: fc.constantFrom(...trials.filter(({ trial }) => !trial.drill.noRemedy)),
      harm: fc.constantFrom(...HARMS),
      isBusy: fc.boolean(),
      end: fc.constantFrom(undefined, 'interrupted' as const, 'error' as const, 'killed' as const),
    });
    const property = fc.property(circumstances, ({ one: { trial, scenario }, harm, isBusy, end }) => {
      fc.pre(!trial.drill.forces?.some((kind) => kind === harm.kind));
      const result = runOf(scenario, { ...harm.shown, isBusy, ...(end && { brokenOff: end }) });
      expect(judged(trial.key, [result]).states[harm.objective]).not.toBe('met');
    });
    await fc.assert(property, { seed: 86, numRuns: 50 });
  });

  it('a check that is missing or inconclusive leaves the objectives undecided that rest on it', () => {
    const all = ['rto', 'rpo', 'one-primary', 'integrity'];
    const restOn = {
      ...{ 'write-outage': ['rto'], misroutes: ['rto'], 'hung-sessions': ['rto'] },
      ...{ 'never-answered': ['rto'], 'lost-writes': ['rpo'], 'stale-writes': ['one-primary'] },
      ...{ 'routed-split-brain': ['one-primary'], convergence: ['integrity'], rejoin: ['integrity'] },
      ...{ 'duplicated-writes': ['integrity'], 'unexpected-writes': ['integrity'], takeover: all, baseline: all },
      ...{ 'fault-effective': all, observation: all, 'harness-health': all },
    };
    for (const { trial, clean } of trials.filter((one) => !one.trial.drill.noRemedy))
      for (const [name, objectives] of Object.entries(restOn)) {
        const others = clean.checks.filter((check) => check.name !== name);
        const open = clean.checks.flatMap((one) =>
          one.name === name ? { ...one, verdict: 'inconclusive' as const } : [],
        );
        for (const checks of open.length > 0 ? [others, [...others, ...open]] : []) {
          const { states } = judged(trial.key, [{ ...clean, checks }]);
          expect([trial.key, name, ...objectives.map((one) => states[one])]).toEqual([
            ...[trial.key, name, ...objectives.map(() => 'unknown')],
          ]);
        }
      }
  });
});
