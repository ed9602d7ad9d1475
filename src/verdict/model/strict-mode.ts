import { isSince } from '../../cluster/components/patroni/versions.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { Configuration } from '../hazards/promises.js';
import type { FailureMode, TimerInput } from './bound.js';

/** The rule for a new leader that takes no write before the old one is back. */
export const AWAITS_OLD_LEADER =
  'synchronous_mode_strict with two members: no write before the old leader streams from the new one';

/**
 * Whether a new leader takes no write before the old one streams from it. Strict synchronous mode allows no commit
 * without a standby, and of two members none is left (docs/reference/findings.md#strict-mode).
 * @param members The number of those that were up; undefined in histories that do not list them.
 */
export function awaitsOldLeader(
  { synchronousModeStrict, unconfirmingReplicas = 0 }: EffectiveConfig['patroni'],
  members: number | undefined,
): boolean {
  return synchronousModeStrict && members !== undefined && members >= 2 && members - unconfirmingReplicas <= 2;
}

/**
 * Whether the first commit waits until a standby streams from the new leader. With quorum commit too, Patroni promotes
 * with standbys still required (ha.py, process_sync_replication_prepromote). The wait for a rewind includes this one.
 */
export function awaitsReconnection(input: TimerInput): boolean {
  const { config, members, commitsWait = true, standbyAhead, lacksQuorum } = input;
  const { synchronousModeStrict, quorumCommit = false } = config.patroni;
  const hasStandby = !lacksQuorum && !awaitsOldLeader(config.patroni, members);
  return (synchronousModeStrict || quorumCommit) && commitsWait && hasStandby && !standbyAhead;
}

/** The leader sends all its WAL to every standby before it stops, or it stays the leader. */
const ORDERLY: readonly FailureMode[] = ['graceful', 'switchover', 'cut-from-dcs', 'crash-in-place'];

/** The old leader is soon back as a standby, or it stays the leader. */
const LIVES_ON: readonly FailureMode[] = ['switchover', 'cut-from-dcs', 'crash-failover', 'crash-in-place'];

/**
 * Whether the new leader's quorum consists of the old leader alone. Outside strict mode Patroni drops it, but changes
 * nothing for loop_wait after a promotion (ha.py, process_sync_replication). Patroni 5 drops it at once.
 */
export function willLackQuorum(mode: FailureMode, standbys: Omit<Standbys, 'synchronous'>, version = '0'): boolean {
  const { patroni, commitsWait = true, confirmers } = standbys;
  if (isSince(version, '5.0')) return false;
  const waits = patroni.quorumCommit === true && !patroni.synchronousModeStrict && commitsWait;
  return waits && confirmers === 2 && !LIVES_ON.includes(mode);
}

/**
 * Whether the new leader's commits wait for its next cycle. Patroni 5 promotes with the old leader as the standby, and
 * replaces it only in a cycle that finds another replica streaming (ha.py, _process_multisync_prepromote). POST /wakeup
 * makes the replicas follow at once, but the cycle that comes with the promotion is usually still too early.
 */
export function willAwaitChoice(mode: FailureMode, standbys: Omit<Standbys, 'synchronous'>): boolean {
  const { patroni, commitsWait = true, confirmers } = standbys;
  return patroni.choosesStandby === true && commitsWait && confirmers > 2 && mode !== 'crash-in-place';
}

interface Standbys extends Pick<Configuration, 'patroni' | 'rewind' | 'commitsWait'> {
  /** How many of them are synchronous. */
  synchronous: number;
  /** How many members could confirm a commit, with the leader. */
  confirmers: number;
}

/**
 * Whether the first commit can need a standby that is ahead of the new leader, and whether that one then follows. Only
 * the synchronous standby may be promoted, and the last WAL of a dying leader can reach all but that one. With quorum
 * commit, or among several synchronous standbys, the one that is ahead wins.
 */
export function findStandbyAhead(mode: FailureMode, standbys: Standbys): TimerInput['standbyAhead'] {
  const { patroni, rewind, commitsWait = true, synchronous, confirmers } = standbys;
  if (!patroni.synchronousModeStrict || patroni.quorumCommit || !commitsWait) return undefined;
  if (ORDERLY.includes(mode) || synchronous !== 1 || confirmers <= 2) return undefined;
  return rewind === 'off' || rewind === 'no-hints' ? 'stays-out' : 'follows';
}
