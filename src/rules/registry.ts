import { promisesOf } from '../judge/promises.js';
import { asynchronous } from './kinds/asynchronous.js';
import { brokenWatchdog } from './kinds/broken-watchdog.js';
import { clockOffset } from './kinds/clock-offset.js';
import { cutFromDcs } from './kinds/cut-from-dcs.js';
import { misreadValues } from './kinds/misread-values.js';
import { noFailsafe } from './kinds/no-failsafe.js';
import { noLagLimit } from './kinds/no-lag-limit.js';
import { noRewind } from './kinds/no-rewind.js';
import { noShutdownSessions } from './kinds/no-shutdown-sessions.js';
import { noSuccessor } from './kinds/no-successor.js';
import { noWatchdog } from './kinds/no-watchdog.js';
import { paused } from './kinds/paused.js';
import { recentFailsafe } from './kinds/recent-failsafe.js';
import { replayBacklog } from './kinds/replay-backlog.js';
import { shortRetryTimeout } from './kinds/short-retry-timeout.js';
import { slowCrashRecovery } from './kinds/slow-crash-recovery.js';
import { slowFailover } from './kinds/slow-failover.js';
import { smallDcs } from './kinds/small-dcs.js';
import { storedTimers } from './kinds/stored-timers.js';
import { strictNosync } from './kinds/strict-nosync.js';
import { strictTwoNodes } from './kinds/strict-two-nodes.js';
import { writesToReplicas } from './kinds/writes-to-replicas.js';
import type { Rule, Subject, Warning } from './rule.js';

/** In the order in which they are shown. */
const RULES: readonly Rule[] = [
  paused,
  recentFailsafe,
  noSuccessor,
  misreadValues,
  storedTimers,
  strictTwoNodes,
  strictNosync,
  asynchronous,
  writesToReplicas,
  noWatchdog,
  smallDcs,
  noFailsafe,
  noShutdownSessions,
  slowFailover,
  slowCrashRecovery,
  shortRetryTimeout,
  replayBacklog,
  cutFromDcs,
  brokenWatchdog,
  noRewind,
  noLagLimit,
  clockOffset,
];

/** What would make a failover longer, or impossible, or lose writes or sessions. Guesses are among them. */
export function applyRules(known: Omit<Subject, 'promises'>): Warning[] {
  const subject = { ...known, promises: promisesOf(known.configuration) };
  return RULES.flatMap((rule) => rule(subject));
}
