import { AT, leaderKill, scenario } from './cases.js';
import type { RedCase } from './red-cases.js';

export const WATCHDOG_RESETS: RedCase[] = [
  {
    what: 'the watchdog resets a node that it should spare',
    scenario: scenario({}, { watchdogResets: 0 }),
    history: () => leaderKill().log(AT.killed + 15_000, 'patroni1', 'watchdog-reset'),
    verdict: 'fail',
    reason: /The emulated watchdog reset patroni1 15.0 s after the fault/,
  },
  {
    what: 'the watchdog does not fire',
    scenario: scenario({}, { watchdogResets: 1 }),
    history: () => leaderKill(),
    verdict: 'fail',
    reason: /expects exactly 1 reset, but the run had none/,
  },
  {
    what: 'the log of a node was not read',
    scenario: scenario({}, { watchdogResets: 0 }),
    history: () => leaderKill().gap('logs', AT.killed, AT.keyGone, 'patroni1'),
    verdict: 'inconclusive',
  },
];
