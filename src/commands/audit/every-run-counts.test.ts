import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../verdict/judge/run-result.js';
import { prepareDrill } from './drill-job.js';
import { closingDrill, DRILLS, waysOn } from './drills/registry.js';
import { readInput } from './input.js';
import { objectivesOf } from './objectives.js';
import { drillOutcomes, type Ending } from './outcomes.js';
import { drillTrials, planAudit, type Plan } from './plan.js';
import { writeCluster } from './testing/plants.js';
import { runOf, type Shown } from './testing/runs.js';

const input = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'every-run-'))));
const planned = await planAudit(input, { rtoMs: 45_000, rpoMs: 0 });
const standard = { ...planned.standard, configuration: { ...planned.standard.configuration, knowsUnits: true } };
const turns = ['patroni2', 'patroni3', 'patroni1'];
const cluster = { ...standard, leader: 'patroni1', turns, ports: [5432], isLocal: true };
const real = DRILLS.flatMap((kind) => {
  const ways = waysOn(kind, cluster);
  return ways === 'twin-only' ? [] : ways.slice(0, 1);
});
const PLANS: Record<string, Plan> = {
  twin: { ...planned, warnings: [] },
  cluster: { ...planned, warnings: [], drills: [...real, closingDrill(cluster)] },
};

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

describe.for(Object.keys(PLANS))('on a %s', async (place) => {
  const plan = PLANS[place] ?? planned;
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
    const states = Object.fromEntries(objectivesOf(plan, drills).map(({ name, state }) => [name, state]));
    return { states, drill: drills.find(({ name }) => name === key) };
  }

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

  it('a lost or stale write stands in any run of any drill, however busy the machine, and however that run ended', () => {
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
    fc.assert(property, { seed: 85, numRuns: 100 });
  });

  it('no harm in the only run of a drill leaves its objective met, whatever else happened to that run', () => {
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
    fc.assert(property, { seed: 86, numRuns: 50 });
  });

  it('a check that is missing or inconclusive leaves the objectives undecided that rest on it', () => {
    const all = ['rto', 'rpo', 'one-primary', 'integrity'];
    const restOn = {
      ...{ 'write-outage': ['rto'], 'writes-return': ['rto'], misroutes: ['rto'], 'hung-sessions': ['rto'] },
      ...{ 'never-answered': ['rto'], 'lost-writes': ['rpo'], 'stale-writes': ['one-primary'] },
      ...{ 'routed-split-brain': ['one-primary'], convergence: ['integrity'], 'old-leader': ['integrity'] },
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
