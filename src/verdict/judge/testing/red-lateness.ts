import { leaderKill, steady, STEADY_SCENARIO } from './cases.js';
import type { HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';
import { paused, stalled } from './red-histories.js';

/** Writes stall while tasks wait for a disk. `steadyShare`: how much they did so in the steady phase. */
const stalledByDisk = (steadyShare: number): HistoryBuilder =>
  steady((builder) =>
    stalled(builder)
      .phase('faults', 10_000)
      .machine({ from: 1_000, to: 10_000 }, { ioStalledShare: steadyShare })
      .machine({ from: 14_000, to: 16_000 }, { ioStalledShare: 0.9 }),
  );

/** Write outages with a harness that was late, or with a machine that was busy at another time. */
export const LATENESS: RedCase[] = [
  {
    what: 'the harness paused, and no failed write was allowed',
    scenario: STEADY_SCENARIO,
    history: () => steady(paused),
    verdict: 'inconclusive',
    reason: /harness itself was late \(310 ms\)/,
  },
  {
    what: 'the harness paused, and writes were refused',
    scenario: STEADY_SCENARIO,
    history: () => steady((builder) => paused(builder).fails({ from: 15_001, to: 15_400 })),
    verdict: 'fail',
  },
  {
    what: 'the harness was late by less than the outage was too long',
    history: () =>
      leaderKill({ config: { patroni: { ttlMs: 8_000 } } }).loopDelay({ from: 30_000, to: 31_500, every: 500 }, 2_500),
    verdict: 'fail',
  },
  {
    what: 'the harness was late',
    history: () => leaderKill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 2_500),
    verdict: 'inconclusive',
    reason: /late \(2500 ms\)/,
  },
  {
    what: 'writes that never came back, and the machine was busy for a moment',
    scenario: STEADY_SCENARIO,
    history: () =>
      steady((builder) => builder.fails({ from: 5_000, to: 20_000 }).machine({ from: 15_000, to: 19_000 })).without(
        (event) => event.kind === 'write' && event.outcome === 'ok' && event.t > 5_000,
      ),
    verdict: 'fail',
    reason: /never came back/,
  },
  {
    what: 'longer than predicted, and the machine was busy only afterwards',
    history: () => leaderKill({ config: { patroni: { ttlMs: 8_000 } } }).machine({ from: 37_000, to: 44_000 }),
    verdict: 'fail',
  },
  {
    what: 'a stall without a failed write, while a disk was busy',
    scenario: STEADY_SCENARIO,
    history: () => stalledByDisk(0.03),
    verdict: 'inconclusive',
    reason: /waited for a core or a disk/,
  },
  {
    what: 'a stall without a failed write, while a disk was hardly busier than before',
    scenario: STEADY_SCENARIO,
    history: () => stalledByDisk(0.5),
    verdict: 'fail',
    reason: /0 failed writes/,
  },
  {
    what: 'a stall without a failed write, while a fault kept a disk busy',
    scenario: STEADY_SCENARIO,
    history: () =>
      stalledByDisk(0.03).fault(
        { fault: 'memory', target: 'any-replica', node: 'patroni3' },
        { injecting: 12_000, effective: 12_400 },
      ),
    verdict: 'fail',
    reason: /0 failed writes/,
  },
];
