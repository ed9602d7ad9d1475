import { LEADER_ROLES } from '../cluster/components/patroni/client.js';
import { misreadValues, readDynamicConfig } from '../cluster/components/patroni/dynamic-config.js';
import { readTags, type MemberTags } from '../cluster/components/patroni/tags.js';
import type { ClockOffset } from '../core/clock.js';
import type { EffectiveConfig } from '../history/events.js';

/** A member of the cluster as the last look found it. */
export interface MemberState {
  name: string;
  /** Where Patroni lists its PostgreSQL and its REST API. */
  address: string;
  /** As the DCS lists it: leader, replica, sync_standby … */
  role: string;
  /** running, streaming, stopped … */
  state: string;
  /** WAL that it has not received yet, in bytes; null where Patroni does not know it. */
  lagBytes: number | null;
  /** WAL that it has received and not replayed yet, in bytes. */
  backlogBytes: number;
  isReplayPaused: boolean;
  /** Only of a replica that receives no WAL. `interrupted`: a restart may explain that. */
  stream?: 'interrupted' | 'lost';
  /** Null: its Patroni cannot find it out. */
  timeline: number | null;
  /** For how long it has not read the DCS; null: not known. */
  dcsUnseenMs: number | null;
  /** Of its Patroni. */
  version: string;
  tags: Readonly<Record<string, unknown>>;
  /** Whether its REST API answers. */
  answers: boolean;
  /** Patroni needs the watchdog on this node and cannot use it. */
  watchdogFailed: boolean;
  /** Failsafe mode is in force, or was less than ttl ago. */
  isInFailsafe: boolean;
  /** Whether PostgreSQL logs what pg_rewind needs; null: not known. */
  canRewind: boolean | null;
  /** Its clock minus ours; null: it did not answer. */
  clock: ClockOffset | null;
}

/** What decides how a failover would go now. */
export interface ClusterState {
  members: readonly MemberState[];
  /** The settings in force. */
  patroni: EffectiveConfig['patroni'];
  /** Maintenance mode: Patroni does not fail over. */
  isPaused: boolean;
  /** It follows another cluster, and takes no writes. */
  isStandbyCluster: boolean;
  /** The dynamic configuration has `use_pg_rewind`. */
  usesRewind: boolean;
  checksTimeline: boolean;
  synchronousNodeCount: number;
  /** The times as the DCS has them, before Patroni makes them fit. */
  storedTimes: Pick<EffectiveConfig['patroni'], 'ttlMs' | 'loopWaitMs' | 'retryTimeoutMs'>;
  /** What Patroni does not read as it is stored, a sentence each. */
  misread: readonly string[];
  /** `to`: its candidate, if it names one. */
  scheduledSwitchover: { to?: string | undefined } | null;
}

/** What a dynamic configuration says before Patroni makes it fit. */
export function asStored(stored: unknown): Pick<ClusterState, 'storedTimes' | 'misread'> {
  const { ttl, loop_wait: loopWait, retry_timeout: retryTimeout } = readDynamicConfig(stored);
  return {
    storedTimes: { ttlMs: ttl * 1000, loopWaitMs: loopWait * 1000, retryTimeoutMs: retryTimeout * 1000 },
    misread: misreadValues(stored).map(({ message }) => message),
  };
}

/** The member that holds the leader key; undefined: none does. */
export function leaderOf<Member extends { role: string }>(cluster: { members: readonly Member[] }): Member | undefined {
  return cluster.members.find(({ role }) => LEADER_ROLES.includes(role));
}

/** Its tags as its own Patroni reads them. */
export function tagsOf({ tags, version }: MemberState): MemberTags {
  return readTags(tags, version);
}

/** Whether a member has failed to read the DCS for a cycle with all its retries. */
export function isCutFromDcs({ dcsUnseenMs }: MemberState, { patroni }: ClusterState): boolean {
  return (dcsUnseenMs ?? 0) > patroni.loopWaitMs + patroni.retryTimeoutMs;
}

/** One segment: the bound of a promotion assumes that only the last WAL is left to replay. */
const USUAL_BACKLOG_BYTES = 16 * 1024 ** 2;

/** Whether no bound holds for its promotion: it has to replay all that it has received first. */
export function isBehindInReplay({ backlogBytes, isReplayPaused }: MemberState): boolean {
  return isReplayPaused || backlogBytes > USUAL_BACKLOG_BYTES;
}
