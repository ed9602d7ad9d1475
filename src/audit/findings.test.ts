import { assert, describe, expect, it } from 'vitest';
import type { RunResult } from '../judge/run-result.js';
import { exampleRun } from '../report/testing/example.js';
import type { DrillName, Objectives } from '../rules/rule.js';
import { conclude } from './findings.js';
import { readInput } from './input.js';
import { drillOutcomes, type Ending } from './outcomes.js';
import { drillTrials, fixTrial, planAudit } from './plan.js';
import { headlineOf, objectivesOf, verdictOf } from './verdict.js';

interface Seen {
  downMs?: number;
  untilHeal?: boolean;
  lost?: number;
  stale?: number;
  checks?: RunResult['checks'];
  stall?: { fromMs: number; toMs: number };
}

function runWith({ downMs = 30_000, untilHeal = false, lost = 0, stale = 0, checks = [], stall }: Seen): RunResult {
  const { result } = exampleRun();
  return {
    ...result,
    checks,
    harness: { ...result.harness, phasesMs: { ...result.harness.phasesMs, 'final-read': 1 } },
    faults: result.faults.map((fault) => ({
      ...fault,
      effectiveAtMs: 0,
      healingAtMs: downMs + (untilHeal ? -1000 : 1000),
    })),
    timings: {
      ...result.timings,
      writeOutage: { fromMs: 0, toMs: downMs },
      otherWriteOutages: stall ? [stall] : [],
      writeOutages: { count: 1, longestMs: downMs, totalMs: downMs, downAtEnd: false },
    },
    writes: { ...result.writes, lost },
    splitBrain: { ...result.splitBrain, staleWrites: stale },
  };
}

/** Audits Patroni's defaults with one drill. `fixes`: what it shows with the fix of each rule. */
async function audit(name: DrillName, objectives: Objectives, before: Seen, fixes: Record<string, Seen> = {}) {
  const plan = await planAudit(await readInput({}), objectives, name);
  const [trial] = drillTrials(plan);
  assert(trial);
  const endings = new Map<string, Ending>([[name, { trial, result: runWith(before), run: 'before' }]]);
  for (const [rule, seen] of Object.entries(fixes)) {
    const warning = plan.warnings.find(({ about }) => about === rule);
    assert(warning);
    const fixed = await fixTrial(plan, warning, trial.drill);
    endings.set(fixed.key, { trial: fixed, result: runWith(seen), run: 'after' });
  }
  const drills = drillOutcomes(plan, endings);
  const concluded = conclude(plan, drills, endings);
  const judged = { ...concluded, drills, state: 'complete' as const, objectives: objectivesOf(plan, drills) };
  return { ...judged, verdict: verdictOf(judged), headline: headlineOf(judged) };
}

describe('a fix for an outage beyond the objective', () => {
  // With loop_wait 10 s.
  it.for([
    { afterMs: 24_000, status: 'proven', edits: 1 },
    { afterMs: 27_000, status: 'helps', edits: 1 },
    { afterMs: 31_000, status: 'within-spread', edits: 0 },
    { afterMs: 41_000, status: 'no-help', edits: 0 },
  ])('is $status from 40 s to $afterMs ms', async ({ afterMs, status, edits }) => {
    const fixes = { 'slow-failover': { downMs: afterMs } };
    const result = await audit('host-dies', { rtoMs: 25_000 }, { downMs: 40_000 }, fixes);
    expect(result.findings).toMatchObject([{ cause: { rule: 'slow-failover', fix: { status } } }]);
    expect(result.fixes).toHaveLength(edits);
    expect(result.verdict).toBe('fail');
  });

  it('is not claimed within the spread, even where it meets the objective', async () => {
    const fixes = { 'slow-failover': { downMs: 29_000 } };
    const { findings } = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 33_000 }, fixes);
    expect(findings[0]?.cause?.fix?.status).toBe('within-spread');
  });

  it('is not recommended where it does graver harm', async () => {
    const fixes = { 'slow-crash-recovery': { downMs: 5000, lost: 3 } };
    const result = await audit('postgresql-crashes', { rtoMs: 45_000, rpoMs: 0 }, { downMs: 60_000 }, fixes);
    expect(result.findings[0]?.cause?.fix).toMatchObject({
      status: 'no-help',
      cost: expect.stringContaining('3 writes') as string,
    });
    expect(result.fixes).toEqual([]);
  });

  it('is not tried while it has no run', async () => {
    const result = await audit('dcs-lost', { rtoMs: 45_000 }, { untilHeal: true });
    expect(result.findings).toMatchObject([{ cause: { rule: 'no-failsafe', fix: { status: 'not-tried' } } }]);
    expect(result.fixes).toEqual([]);
  });
});

describe('objectives', () => {
  it('are not missed by a stall around the heal, long after writes came back', async () => {
    const stall = { fromMs: 27_500, toMs: 32_000 };
    expect((await audit('silent-cut', { rtoMs: 45_000 }, { downMs: 30_000, stall })).findings).toEqual([]);
  });

  it('include one primary without being asked for', async () => {
    const { verdict, findings } = await audit('patroni-frozen', {}, { stale: 40 });
    expect([verdict, findings[0]?.cause?.rule]).toEqual(['fail', 'no-watchdog']);
  });

  it.for([
    ['host-dies', 10_000, { downMs: 35_000 }],
    ['disk-stalls', 45_000, { untilHeal: true }],
  ] as const)('that no setting reaches are called so: %s', async ([name, rtoMs, seen]) => {
    expect((await audit(name, { rtoMs }, seen)).findings).toMatchObject([{ isUnreachable: true }]);
  });

  it('are neither met nor missed by an outage that a busy machine may explain', async () => {
    const checks = [{ name: 'write-outage', verdict: 'inconclusive', reason: 'busy' }] as RunResult['checks'];
    const { verdict, findings } = await audit('host-dies', { rtoMs: 45_000 }, { downMs: 60_000, checks });
    expect([verdict, findings]).toEqual(['inconclusive', []]);
  });
});
