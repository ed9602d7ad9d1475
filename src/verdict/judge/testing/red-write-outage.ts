import { AT, leaderKill, scenario, steady, FROZEN_SCENARIO, STEADY_SCENARIO } from './cases.js';
import { FAILURE_MODE_CASES } from './red-failure-modes.js';
import { LATENESS } from './red-lateness.js';
import { blip, downTwice, stalled } from './red-histories.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;
const NO_FAILED_WRITE = scenario(
  { steps: [] },
  { leader: 'stays', writeOutage: 'any', timeline: 'same', failedWrites: 0 },
);

/** By check, the histories for the checks of how long writes were down. */
export const WRITE_OUTAGE: Record<string, RedCase[]> = {
  'write-outage': [
    {
      what: 'longer than the scenario allows',
      scenario: scenario({}, { writeOutage: '< 10s' }),
      history: kill,
      verdict: 'fail',
      reason: /down for 21\.1 s/,
    },
    {
      what: 'as long as the scenario allows',
      scenario: scenario({}, { writeOutage: '< 30s' }),
      history: kill,
      verdict: 'pass',
    },
    { what: 'anything goes', scenario: scenario({}, { writeOutage: 'any' }), history: kill, verdict: 'pass' },
    {
      what: 'never ended',
      scenario: scenario({}, { writeOutage: 'any' }),
      history: () =>
        kill()
          .without((event) => event.kind === 'write' && event.t >= AT.firstAck)
          .fails({ from: AT.firstAck, to: AT.drain }),
      verdict: 'fail',
      reason: /^Writes never came back\.$/,
    },
    {
      what: 'longer than predicted',
      history: () => kill({ config: { patroni: { ttlMs: 8_000 } } }),
      verdict: 'fail',
      reason: /longer than/,
    },
    {
      what: 'shorter than predicted',
      history: () => kill({ config: { patroni: { ttlMs: 40_000 } } }),
      verdict: 'fail',
      reason: /shorter than/,
    },
    {
      what: 'one failed write, and none was allowed',
      scenario: STEADY_SCENARIO,
      history: () => steady(blip),
      verdict: 'fail',
      reason: /1 write failed/,
    },
    {
      what: 'no write attempted',
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
    },
    {
      what: 'no rule predicts this fault',
      scenario: FROZEN_SCENARIO,
      history: () => kill(),
      verdict: 'inconclusive',
      reason: /no rule/,
    },
    {
      what: 'a measurement error that includes the bound',
      scenario: scenario({}, { writeOutage: '< 21s' }),
      history: () => kill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 200),
      verdict: 'inconclusive',
      reason: /error of the measurement/,
    },
    {
      what: 'a measurement error that excludes the bound',
      scenario: scenario({}, { writeOutage: '< 22s' }),
      history: () => kill().loopDelay({ from: 30_000, to: 31_500, every: 500 }, 200),
      verdict: 'pass',
    },
    ...LATENESS,
    {
      what: 'a second outage after the failover',
      scenario: scenario({}, { writeOutage: '< 6s' }),
      history: downTwice,
      verdict: 'fail',
      reason: /down for 8\.0\d s, but/,
    },
    {
      what: 'a second outage that is short enough',
      scenario: scenario({}, { writeOutage: '< 9s' }),
      history: downTwice,
      verdict: 'pass',
    },
    {
      what: 'a stall without a failed write',
      scenario: STEADY_SCENARIO,
      history: () => steady(stalled),
      verdict: 'fail',
      reason: /0 failed writes/,
    },
    {
      what: 'a stall without a failed write, while the machine had no idle core',
      scenario: STEADY_SCENARIO,
      history: () => steady((builder) => stalled(builder).machine({ from: 14_000, to: 16_000 })),
      verdict: 'inconclusive',
      reason: /waited for a core or a disk/,
    },
    {
      what: 'a stall without a failed write, while tasks waited as long for a core',
      scenario: STEADY_SCENARIO,
      history: () =>
        steady((builder) =>
          stalled(builder).machine({ from: 14_000, to: 16_000 }, { cpuStalledShare: 0.8, idleShare: 0.12 }),
        ),
      verdict: 'inconclusive',
      reason: /waited for a core or a disk/,
    },
    {
      what: 'a stall without a failed write, while tasks waited less for a core',
      scenario: STEADY_SCENARIO,
      history: () =>
        steady((builder) =>
          stalled(builder).machine({ from: 14_000, to: 16_000 }, { cpuStalledShare: 0.4, idleShare: 0.4 }),
        ),
      verdict: 'fail',
      reason: /0 failed writes/,
    },
    {
      what: 'a stall without a failed write, while a fault was injected',
      scenario: STEADY_SCENARIO,
      history: () =>
        steady((builder) =>
          stalled(builder).fault(
            { fault: 'partition', target: 'any-replica', node: 'patroni3' },
            { injecting: 15_000, effective: 15_400 },
          ),
        ),
      verdict: 'inconclusive',
      reason: /helper container may have cost that/,
    },
    ...FAILURE_MODE_CASES,
  ],
  'failed-writes': [
    {
      what: 'a failover, and clients must not notice',
      scenario: scenario({}, { failedWrites: 0 }),
      history: kill,
      verdict: 'fail',
      reason: /writes failed, the first one with ECONNREFUSED/,
    },
    {
      what: 'one failed write, and none was allowed',
      scenario: NO_FAILED_WRITE,
      history: () => steady(blip),
      verdict: 'fail',
      reason: /^1 write failed/,
    },
    {
      what: 'clients that waited and saw no error',
      scenario: NO_FAILED_WRITE,
      history: () => steady(stalled),
      verdict: 'pass',
    },
    {
      what: 'no write attempted',
      scenario: NO_FAILED_WRITE,
      history: () => kill().without((event) => event.kind === 'write'),
      verdict: 'inconclusive',
    },
  ],
};
