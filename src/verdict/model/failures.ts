import type { FailureMode, TimerInput } from './bound.js';
import { awaitsOldLeader, awaitsReconnection } from './strict-mode.js';
import type { Term } from './terms.js';
import { createTerm, type TimerName } from './timers.js';

/** Which timers of `timers.ts` run in which failure. */

const EXPIRY = ['dcs-election', 'leader-key'] as const;

/** From the fault until the leader has lost its key, or has noticed a crash after which it keeps the key. */
export const DETECTION_TIMERS: Readonly<Record<FailureMode, readonly TimerName[]>> = {
  gone: EXPIRY,
  isolated: EXPIRY,
  frozen: EXPIRY,
  orphaned: EXPIRY,
  'cut-from-dcs': EXPIRY,
  graceful: ['shutdown'],
  switchover: ['shutdown'],
  'crash-in-place': ['leader-loop'],
  'crash-failover': ['leader-loop', 'handover'],
  'crash-unstartable': ['leader-loop', 'failed-start', 'handover'],
};

/** Where the old leader goes on taking writes after the fault, this timer ends that. */
export const SERVING_TIMERS: Readonly<Partial<Record<FailureMode, TimerName>>> = {
  frozen: 'router-gives-up',
  orphaned: 'router-gives-up',
  'cut-from-dcs': 'demotion',
};

/** Until the route leads to a node that takes writes. */
export const ROUTE_TIMERS: readonly TimerName[] = ['router-checks', 'unread-router', 'pooler-retry', 'next-attempt'];

/** Until the leader has given up a synchronous standby that has fallen silent. */
export const SILENT_STANDBY_TIMERS: readonly TimerName[] = ['standby-key', 'leader-loop'];

/** The old leader's REST API may not answer the replicas. */
const SILENT_MODES: readonly FailureMode[] = ['gone', 'isolated', 'frozen', 'graceful'];

/** The timers from a fault on the leader until the next write. */
export function listOutageTimers(input: TimerInput): TimerName[] {
  const { mode, config, members, standbyAhead, awaitsChoice, lacksQuorum } = input;
  const reconnects = awaitsReconnection(input);
  const names: (TimerName | false | undefined)[] = [
    ...DETECTION_TIMERS[mode],
    ...(mode === 'crash-in-place' ? (['restart'] as const) : listTakeoverTimers(input)),
    'data-work',
    standbyAhead && 'standby-rewind',
    reconnects && 'standby-reconnect',
    awaitsChoice ? 'standby-choice' : reconnects && 'standby-loop',
    lacksQuorum && 'quorum-change',
    ...ROUTE_TIMERS,
    'leader-drop',
    mode !== 'crash-in-place' && awaitsOldLeader(config.patroni, members) && 'old-leader',
  ];
  return names.filter((name) => typeof name === 'string');
}

function listTakeoverTimers({ mode }: TimerInput): (TimerName | false)[] {
  // When a key expires, failsafe mode has been over for the replicas too.
  const handsOver = DETECTION_TIMERS[mode] !== EXPIRY;
  const ofOldLeader = SILENT_MODES.includes(mode) && 'dead-peer';
  return [handsOver && 'failsafe', 'replica-loop', ofOldLeader, 'further-rounds', 'race-backoff', 'promotion'];
}

/** The terms whose sum is the estimate: the worst case that a run of this failure would find. */
export function listEstimatedTerms(input: TimerInput): Term[] {
  return listOutageTimers(input)
    .map((name) => createTerm(name, input))
    .filter(({ isAllowance }) => !isAllowance);
}
