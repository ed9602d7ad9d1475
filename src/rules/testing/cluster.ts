import type { EffectiveConfig } from '../../history/events.js';
import type { ClusterState, MemberState } from '../cluster-state.js';

/** Patroni's defaults. */
export const PATRONI: EffectiveConfig['patroni'] = {
  ttlMs: 30_000,
  loopWaitMs: 10_000,
  retryTimeoutMs: 10_000,
  maximumLagOnFailoverBytes: 1_048_576,
  primaryStartTimeoutMs: 300_000,
  synchronousMode: false,
  synchronousModeStrict: false,
  failsafeMode: false,
};

/** A healthy member, with what differs. */
export function member(name: string, differs: Partial<MemberState> = {}): MemberState {
  return {
    name,
    address: `${name}:5432 https://${name}:8008/patroni`,
    role: 'replica',
    state: 'streaming',
    lagBytes: 0,
    backlogBytes: 0,
    isReplayPaused: false,
    timeline: 2,
    dcsUnseenMs: 0,
    version: '4.0.9',
    tags: {},
    answers: true,
    watchdogFailed: false,
    isInFailsafe: false,
    canRewind: true,
    clock: { offset: 3, unc: 1 },
    ...differs,
  };
}

/** patroni1 leads; patroni2 and patroni3 are healthy replicas unless others are given. */
export function cluster(
  replicas = [member('patroni2'), member('patroni3')],
  differs: Partial<ClusterState> = {},
): ClusterState {
  const leader = member('patroni1', { role: 'leader', state: 'running', lagBytes: null });
  return {
    members: [leader, ...replicas],
    patroni: PATRONI,
    isPaused: false,
    isStandbyCluster: false,
    usesRewind: true,
    checksTimeline: false,
    synchronousNodeCount: 1,
    storedTimes: differs.patroni ?? PATRONI,
    misread: [],
    scheduledSwitchover: null,
    ...differs,
  };
}
