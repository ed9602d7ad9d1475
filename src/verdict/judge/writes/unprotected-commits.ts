import { formatDuration } from '../../../core/units.js';
import type { DcsKey } from '../../../history/events.js';
import { plural } from '../checks/check.js';
import type { Facts } from '../events/facts.js';
import { totalOf } from '../outage/outage.js';
import type { Interval } from '../run-result.js';

/** Beyond two HA cycles, the time that a replica gets to follow a new leader (wal_retrieve_retry_interval). */
const FOLLOW_MS = 5000;

/**
 * A warning if synchronous mode acknowledged commits without a synchronous standby, as it does unless it is strict
 * (docs/replication_modes.rst); else empty. The usual cycles in which a new leader names its standby do not count.
 */
export function describeUnprotectedCommits(facts: Facts): string {
  const { config, acks } = facts;
  if (!config?.patroni.synchronousMode || config.patroni.synchronousModeStrict) return '';
  const periods = withoutStandby(facts).map(({ fromMs, toMs }) => {
    const inside = acks.filter(({ t }) => t >= fromMs && t < toMs);
    return { count: inside.length, fromMs: inside[0]?.t ?? 0, toMs: inside.at(-1)?.t ?? 0 };
  });
  if (periods.some(({ count }) => count === acks.length))
    return 'Synchronous mode had no synchronous standby: commits were not protected.';
  const long = periods.filter(({ fromMs, toMs }) => toMs - fromMs > 2 * config.patroni.loopWaitMs + FOLLOW_MS);
  if (long.length === 0) return '';
  const commits = long.reduce((sum, { count }) => sum + count, 0);
  return (
    `Synchronous mode had no synchronous standby for ${formatDuration(totalOf(long))}: ` +
    `${plural(commits, 'commit was', 'commits were')} not protected.`
  );
}

function withoutStandby({ dcsKeys }: Facts): Interval[] {
  const changes = dcsKeys.filter(({ key }) => key === 'sync');
  // No key names no standby, provided that the DCS was seen at all.
  if (changes.length === 0) return dcsKeys.some(({ key }) => key === 'config') ? [{ fromMs: 0, toMs: Infinity }] : [];
  const turns = changes.filter((change, index) => isAlone(change) !== isAlone(changes[index - 1]));
  return turns.flatMap((turn, index) =>
    isAlone(turn) ? [{ fromMs: turn.t, toMs: turns[index + 1]?.t ?? Infinity }] : [],
  );
}

/** Whether the key names a leader and no standby. Without a leader, the mode is off. */
function isAlone(change: DcsKey | undefined): boolean {
  try {
    const state = JSON.parse(change?.value ?? '{}') as { leader?: string | null; sync_standby?: string | null };
    return (state.leader ?? '') !== '' && (state.sync_standby ?? '') === '';
  } catch {
    return false;
  }
}
