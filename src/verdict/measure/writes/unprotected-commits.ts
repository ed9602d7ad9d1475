import { formatDuration, plural } from '../../../core/units.js';
import { listSyncKeys, type SyncKey } from '../cluster/sync-key.js';
import type { Facts } from '../events/facts.js';
import { totalOf, type Interval } from '../../../core/interval.js';

/** Beyond two HA cycles, the time that a replica gets to follow a new leader (wal_retrieve_retry_interval). */
const FOLLOW_MS = 5000;

/**
 * Patroni makes PostgreSQL wait for a new standby, sleeps for 2 s, and only then names it in the DCS (ha.py,
 * process_sync_replication). The rest is for the reload and the write.
 */
const NAMED_LATE_MS = 2500;

/**
 * How many commits of the load synchronous mode acknowledged without a synchronous standby, as it does unless it is
 * strict (docs/replication_modes.rst). Undefined in other modes, and where the DCS was not seen.
 */
export function commitsWithoutStandby(facts: Facts): number | undefined {
  return periodsOf(facts)?.reduce((sum, { count }) => sum + count, 0);
}

/** Whether one of these writes is such a commit. */
export function hasUnprotectedCommit(facts: Facts, writes: readonly { t: number }[]): boolean {
  const periods = periodsOf(facts) ?? [];
  return periods.some(({ count, fromMs, toMs }) => count > 0 && writes.some(({ t }) => t >= fromMs && t <= toMs));
}

/** A warning about those commits; empty if there are only those of the cycles in which a new leader names its standby. */
export function describeUnprotectedCommits(facts: Facts): string {
  const { config, acks } = facts;
  const periods = periodsOf(facts) ?? [];
  if (periods.some(({ count }) => count === acks.length))
    return 'Synchronous mode had no synchronous standby: commits were not protected.';
  const usualMs = 2 * (config?.patroni.loopWaitMs ?? 0) + FOLLOW_MS - NAMED_LATE_MS;
  if (periods.every(({ fromMs, toMs }) => toMs - fromMs <= usualMs)) return '';
  return (
    `Synchronous mode had no synchronous standby for ${formatDuration(totalOf(periods))}: ` +
    `${plural(commitsWithoutStandby(facts) ?? 0, 'commit was', 'commits were')} not protected.`
  );
}

function periodsOf(facts: Facts): (Interval & { count: number })[] | undefined {
  const { config, acks } = facts;
  if (!config?.patroni.synchronousMode || config.patroni.synchronousModeStrict) return undefined;
  return withoutStandby(facts)?.map(({ fromMs, toMs }) => {
    const inside = acks.filter(({ t }) => t >= fromMs && t < toMs - NAMED_LATE_MS);
    return { count: inside.length, fromMs: inside[0]?.t ?? 0, toMs: inside.at(-1)?.t ?? 0 };
  });
}

function withoutStandby(facts: Facts): Interval[] | undefined {
  const { dcsKeys } = facts;
  const changes = listSyncKeys(facts);
  // No key names no standby, provided that the DCS was seen at all.
  if (changes.length === 0)
    return dcsKeys.some(({ key }) => key === 'config') ? [{ fromMs: 0, toMs: Infinity }] : undefined;
  const turns = changes.filter((change, index) => isAlone(change) !== isAlone(changes[index - 1]));
  return turns.flatMap((turn, index) =>
    isAlone(turn) ? [{ fromMs: turn.t, toMs: turns[index + 1]?.t ?? Infinity }] : [],
  );
}

/** Whether the key names a leader and no standby. Without a leader, the mode is off. */
function isAlone(key: SyncKey | undefined): boolean {
  return key !== undefined && key.leader !== null && key.standbys.length === 0;
}
