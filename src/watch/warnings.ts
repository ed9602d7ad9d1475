import type { ClockOffset } from '../core/clock.js';
import { formatDuration } from '../core/units.js';
import { formatBytes } from '../judge/lsn.js';
import { confirmersOf } from './confirmers.js';
import { isBehindInReplay, isCutFromDcs, leaderOf, tagsOf, type ClusterState } from './cluster-state.js';
import { candidatesOf } from './eligibility.js';

/** What the sessions of a route have shown since the last look. */
export interface RouteState {
  /** Null for a single target without a name. */
  name: string | null;
  /** Sessions for writes that a read-only node answered. */
  onReplica: number;
  /** Those that a primary answered. */
  onPrimary: number;
  /** The `host=` of a PgBouncer's entry, where the route leads to one that tells us. */
  pgbouncerHosts: string | null;
}

/** More than this is worth a warning: it moves what logs of several hosts seem to say. */
const CLOCK_OFF_MS = 500;

export interface Warning {
  /** What it is about: the same at every look, while the numbers in its text change. */
  about: string;
  text: string;
}

/** What would make a failover longer, or impossible, or lose sessions; each with what to do. */
export function warningsOf(cluster: ClusterState, routes: readonly RouteState[]): Warning[] {
  return [
    ...ofFailover(cluster),
    ...ofSettings(cluster),
    ...ofStrictMode(cluster),
    ...ofProgress(cluster),
    ...ofNodes(cluster),
    ...routes.flatMap(ofRoute),
  ];
}

function ofFailover(cluster: ClusterState): Warning[] {
  const { patroni, isPaused, members } = cluster;
  const { ttlMs } = patroni;
  const leader = leaderOf(cluster);
  const found: Warning[] = [];
  if (isPaused) {
    found.push({ about: 'pause', text: 'Patroni is paused: it does not fail over. End it with `patronictl resume`.' });
  }
  if (members.some((member) => member !== leader && member.isInFailsafe)) {
    const text =
      `failsafe mode is in force, or was until a moment ago: a switchover would cost up to ttl ${ttlMs / 1000} s of ` +
      'writes, so wait for that long after the DCS is back';
    found.push({ about: 'failsafe', text });
  }
  if (leader && candidatesOf(cluster).every(({ obstacle }) => obstacle !== null)) {
    const what = cluster.isStandbyCluster ? 'no member would lead' : 'writes would be down';
    const text = `no replica is eligible: if the leader died, ${what} until a person acts`;
    found.push({ about: 'eligible', text });
  }
  return found;
}

function ofSettings({ storedTimes: stored, patroni, misread }: ClusterState): Warning[] {
  const found = misread.map((text) => ({ about: text, text }));
  const list = ({ ttlMs, loopWaitMs, retryTimeoutMs }: typeof stored) =>
    `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;
  const instead = list(stored) === list(patroni) ? null : `Patroni runs with ${list(patroni)} instead`;
  if (stored.loopWaitMs + 2 * stored.retryTimeoutMs > stored.ttlMs) {
    const sum = `loop_wait ${stored.loopWaitMs / 1000} s + 2 × retry_timeout ${stored.retryTimeoutMs / 1000} s`;
    const risk = instead ?? 'a slow DCS costs the leader its key';
    found.push({
      about: 'timing',
      text: `${sum} is more than ttl ${stored.ttlMs / 1000} s: ${risk}; store values that fit`,
    });
  } else if (instead !== null) {
    found.push({ about: 'timing', text: `one of ${list(stored)} is below its minimum: ${instead}` });
  }
  return found;
}

function ofStrictMode(cluster: ClusterState): Warning[] {
  const [first] = candidatesOf(cluster);
  if (!cluster.patroni.synchronousModeStrict || !leaderOf(cluster) || first?.obstacle !== null) return [];
  const confirmers = confirmersOf(first.member, cluster);
  if (confirmers.length === 0 || confirmers.some((member) => !tagsOf(member).nosync)) return [];
  const names = confirmers.map(({ name }) => name).join(', ');
  const text =
    `synchronous_mode_strict: after a failover only ${names} (nosync) could confirm commits. Releases up to 4.1 let ` +
    'it; a later Patroni takes no writes until the old leader is back';
  return [{ about: 'strict', text }];
}

function ofProgress(cluster: ClusterState): Warning[] {
  const replay = cluster.members
    .filter(isBehindInReplay)
    .filter((member) => !tagsOf(member).nofailover)
    .map(({ name, backlogBytes, isReplayPaused }) => ({
      about: `replay ${name}`,
      text:
        `${name} has ${formatBytes(backlogBytes)} of WAL to replay before it could take writes, which Patroni does not count as lag: ` +
        (isReplayPaused
          ? 'replay is paused, call pg_wal_replay_resume()'
          : 'tag it nofailover if it is delayed on purpose'),
    }));
  const dcs = cluster.members
    .filter((member) => isCutFromDcs(member, cluster))
    .map(({ name, dcsUnseenMs }) => ({
      about: `dcs ${name}`,
      text: `${name} has not read the DCS for ${formatDuration(dcsUnseenMs ?? 0)}: it can neither take nor renew the leader key`,
    }));
  return [...replay, ...dcs];
}

function ofNodes({ members, usesRewind }: ClusterState): Warning[] {
  const found = members
    .filter(({ watchdogFailed }) => watchdogFailed)
    .map(({ name }) => ({
      about: `watchdog ${name}`,
      text: `the watchdog of ${name} does not work: Patroni will not let it lead`,
    }));
  if (!usesRewind) {
    const text =
      'use_pg_rewind is not in the dynamic configuration: unless patroni.yml has it, an old leader that crashed may ' +
      'not stream again before `patronictl reinit`, a new copy of all data';
    found.push({ about: 'use_pg_rewind', text });
  }
  const unable = members.filter(({ canRewind }) => canRewind === false).map(({ name }) => name);
  if (usesRewind && unable.length > 0) {
    const text =
      `pg_rewind cannot work on ${unable.join(', ')}: it needs wal_log_hints=on or data checksums; without it an old ` +
      'leader that crashed may not stream again before `patronictl reinit`, a new copy of all data';
    found.push({ about: 'pg_rewind', text });
  }
  for (const { name, clock } of members) {
    if (clock && Math.abs(clock.offset) - clock.unc > CLOCK_OFF_MS) {
      found.push({ about: `clock ${name}`, text: `the clock of ${name} is ${describeClock(clock)} ours` });
    }
  }
  return found;
}

/** "2.00 s ± 2 ms behind". */
function describeClock({ offset, unc }: ClockOffset): string {
  return `${formatDuration(Math.abs(offset))} ± ${formatDuration(unc)} ${offset > 0 ? 'ahead of' : 'behind'}`;
}

/**
 * A line of the report for the clock of each member, however little it is off. All times of the report are ours; those
 * in the logs of a member are not.
 */
export function clocksOf({ members }: Pick<ClusterState, 'members'>): Record<string, string> {
  const lines = members.flatMap(({ name, clock }) =>
    clock ? [[`clock of ${name}`, `${describeClock(clock)} the times of this report`] as const] : [],
  );
  return Object.fromEntries(lines);
}

function ofRoute({ name, onReplica, onPrimary, pgbouncerHosts }: RouteState): Warning[] {
  const route = name === null ? 'the route' : `route ${name}`;
  if (pgbouncerHosts?.includes(',')) {
    const text =
      `${route}: PgBouncer has several hosts (host=${pgbouncerHosts}) and takes them in turn, replicas too: give it ` +
      'one address that leads to the leader';
    return [{ about: route, text }];
  }
  if (onReplica === 0 || onPrimary === 0) return [];
  const text =
    `${route} led ${onReplica} of ${onReplica + onPrimary} sessions for writes to a replica: does the proxy's check ` +
    'ask for /primary, and does PgBouncer have one host only?';
  return [{ about: route, text }];
}
