/**
 * What Patroni logs when something keeps a node from leading (patroni/ha.py), the most telling first. The group `about`
 * is the member of which a leader says it; without it the line is about its own node. `other` is a further member.
 */
export const HOLDUP_LINES = {
  'empty-data': /waiting for (standby_)?leader to bootstrap|running with empty data directory/,
  'no-data-access': /data directory is not accessible|as data dir not accessible/,
  'pre-promote': /pre.promote script fail/,
  paused: /PAUSE: (postgres is not running|removed leader lock|no action\. I am \([^)]*\)(?!,))/,
  nofailover: /I am not allowed to (promote|become primary)|[Mm]ember (?<about>\S+) is not allowed to promote/,
  watchdog: /Watchdog device is not usable|watchdog could not be activated|[Mm]ember (?<about>\S+) is not watchdog/,
  lag: /(My wal position|Member (?<about>\S+)) exceeds maximum replication lag/,
  timeline: /(My timeline \d+|Timeline \S+ of member (?<about>\S+)) is behind/,
  unreachable: /[Mm]ember (?<about>\S+) is not reachable/,
  'primary-alive': /Primary \((?<other>\S+)\) is still alive/,
  behind: /Wal position of (?<other>\S+) is ahead of my/,
  priority: /(?<![^\s"])(?<other>[^\s"]+) has equally tolerable WAL position and priority/,
  site: /in the current site \S+ is possible, while my site is|to the requested site \S+ is (not )?possible/,
  backoff: /wal position moved since last heart beat loop/,
  'no-quorum': /Quorum requirement \d+ can not be reached/,
  'start-failed': /failed to start postgres|trying and failing to start postgres/,
  'single-user': /doing crash recovery in a single user mode/,
  restarted: /starting primary after failure/,
  starting: /PostgreSQL is still starting up|Still starting up as a standby|primary start has timed out/,
  'not-healthiest': /because i am not the healthiest node/,
};

export interface HoldupLine {
  kind: keyof typeof HOLDUP_LINES;
  about?: string | undefined;
  other?: string | undefined;
}

/** What a line says keeps a node from leading; null for any other line. */
export function readHoldupLine(line: string): HoldupLine | null {
  for (const [kind, pattern] of Object.entries(HOLDUP_LINES)) {
    const found = pattern.exec(line);
    if (found) return { kind: kind as HoldupLine['kind'], ...found.groups };
  }
  return null;
}
