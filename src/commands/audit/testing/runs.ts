import type { LeadProblem } from '../../../history/step-stage.js';
import type { StepSummary } from '../../../verdict/judge/events/step-summaries.js';
import type { Check, CheckVerdict, RunResult } from '../../../verdict/judge/run-result.js';
import { exampleRun } from '../../../verdict/report/testing/example.js';
import type { Drill } from '../drills.js';

/** Made-up results of drills. Each has all the checks that the judge makes of a real one. */

const { result: example } = exampleRun();

export const DRILL_CHECKS = [
  ...['write-outage', 'read-outage', 'lost-writes', 'stale-writes', 'routed-split-brain', 'misroutes', 'leader'],
  ...['timeline', 'steps', 'duplicated-writes', 'unexpected-writes', 'read-routing', 'convergence'],
  ...['nothing-left-behind', 'baseline', 'fault-effective', 'observation', 'harness-health', 'harness-load', 'machine'],
];

/** All checks pass, but for those that are named. */
export function checksWith(others: Record<string, CheckVerdict> = {}): Pick<RunResult, 'checks'> {
  const check = (name: string): Check => {
    const verdict = others[name] ?? 'pass';
    return { name, verdict, expected: '', measured: '', evidence: [], ...(verdict !== 'pass' && { reason: name }) };
  };
  return { checks: DRILL_CHECKS.map(check) };
}

export function turn(node: string, problem?: LeadProblem): StepSummary {
  const step = { name: 'lead', label: '', node, effect: 'load', beganAtMs: 0, endedAtMs: 50_000 } as const;
  return { ...step, outcome: 'seen', undone: null, missed: null, ...(problem && { problem }) };
}

/** Writes are down from the fault on. */
export function down(ms: number, healMs = ms + 5000): Pick<RunResult, 'faults' | 'timings'> {
  return {
    faults: example.faults.map((fault) => ({ ...fault, effectiveAtMs: 0, healingAtMs: healMs })),
    timings: {
      ...example.timings,
      writeOutage: { fromMs: 0, toMs: ms },
      otherWriteOutages: [],
      writeOutages: { count: 1, longestMs: ms, totalMs: ms, downAtEnd: false },
      longestWriteMs: 0,
    },
  };
}

/** A drill that shows no harm. Where it takes the leader away, another node takes over. */
export function harmless({ kind, name }: Pick<Drill, 'name'> & Partial<Drill>): RunResult {
  const stays = kind === 'short' || name === 'dcs-member-lost';
  const [before, after, timelineBefore, timelineAfter] = [
    'patroni1',
    stays ? 'patroni1' : 'patroni2',
    1,
    stays ? 1 : 2,
  ];
  const milestones = { T4: { atMs: 500, source: 'etcd-watch', uncertaintyMs: 0, event: 1 } };
  const failover = { ...example.timings, leaderBefore: before, leaderAfter: after, timelineBefore, timelineAfter };
  return {
    ...example,
    ...down(10_000),
    ...checksWith(),
    harness: { ...example.harness, phasesMs: { faults: 1, 'final-read': 1 } },
    leader: { before, after, timelineBefore, timelineAfter },
    failovers: stays ? [] : [{ ...failover, milestones }],
    writes: { ...example.writes, lost: 0 },
    reads: { ...example.reads, maxStalenessMs: 0 },
    steps: name === 'every-node-leads' ? [turn('patroni2'), turn('patroni3'), turn('patroni1')] : [],
  };
}
