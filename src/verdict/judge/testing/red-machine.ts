import { AT, leaderKill } from './cases.js';
import type { RedCase } from './red-cases.js';

const kill = leaderKill;
/** A failover that took longer than its settings explain, by less than its own work can take under load. */
const tooSlow = () => kill({ config: { patroni: { ttlMs: 12_000 } } });
const IDLE = { idleShare: 0.8, cpuStalledShare: 0.1 };

/** By check, the histories for the checks of the machine. */
export const MACHINE: Record<string, RedCase[]> = {
  machine: [
    {
      what: 'too slow a failover on a busy machine',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }),
      verdict: 'inconclusive',
      reason: /no core was to spare for 35\.0 s of 35\.0 s, which may explain write-outage/,
    },
    {
      what: 'far too slow a failover on a busy machine',
      history: () => kill({ config: { patroni: { ttlMs: 8_000 } } }).machine({ from: AT.killed, to: AT.drain }),
      verdict: 'pass',
    },
    {
      what: 'far too slow a failover while the machine stalled',
      history: () => kill({ config: { patroni: { ttlMs: 8_000 } } }).stall({ from: 19_000, to: 29_000 }),
      verdict: 'inconclusive',
      reason: /it stalled for 10\.0 s, which may explain write-outage/,
    },
    {
      what: 'too slow a failover on a machine that is busy for a moment',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }, IDLE).machine({ from: 20_000, to: 22_000 }),
      verdict: 'pass',
    },
    {
      what: 'too slow a failover on an idle machine',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }, IDLE),
      verdict: 'pass',
    },
    {
      what: 'too slow a failover on a machine that was busy before the fault',
      history: () => tooSlow().machine({ from: 1_000, to: 9_000 }).machine({ from: AT.killed, to: AT.drain }, IDLE),
      verdict: 'pass',
    },
    {
      what: 'too slow a failover while the host gave the cores to others',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }, { idleShare: 0.4, stealShare: 0.4 }),
      verdict: 'inconclusive',
      reason: /could not keep up/,
    },
    {
      what: 'too slow a failover while our CPU quota was used up',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }, { idleShare: 0.9, throttledShare: 0.6 }),
      verdict: 'inconclusive',
    },
    {
      what: 'too slow a failover on a busy machine without PSI, seen by the run queue',
      history: () => tooSlow().machine({ from: AT.killed, to: AT.drain }, { idleShare: 0, runnablePerCore: 2 }),
      verdict: 'inconclusive',
    },
    {
      what: 'too slow a failover on a busy disk',
      history: () =>
        tooSlow()
          .machine({ from: 1_000, to: 9_000 }, { ioStalledShare: 0.03 })
          .machine({ from: AT.killed, to: AT.drain }, { ioStalledShare: 0.9 }),
      verdict: 'inconclusive',
      reason: /waited for a core or a disk for 35\.0 s of 35\.0 s, which may explain write-outage/,
    },
    {
      what: 'a good run on a busy machine',
      history: () => kill().machine({ from: AT.killed, to: AT.drain }),
      verdict: 'pass',
    },
    {
      what: 'lost writes on a busy machine: proof stays a failure',
      history: () => kill({ lost: 5 }).machine({ from: AT.killed, to: AT.drain }),
      verdict: 'pass',
    },
  ],
};
