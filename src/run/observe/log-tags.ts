import { LOGIN_REFUSED } from '../../core/sqlstates.js';
import { DCS_MODELS } from '../../cluster/components/dcs-models.js';
import type { LogTag } from '../../history/events.js';
import { HOLDUP_LINES } from '../../history/holdup-lines.js';
import { CANCELLED_WAIT } from '../../history/log-tag.js';

/**
 * Log lines of Patroni, PostgreSQL and pg_rewind by meaning.
 * Sources: patroni/ha.py, patroni/postgresql/rewind.py, patroni/postgresql/bootstrap.py; PostgreSQL's xlog.c.
 */
const TAGS: readonly [LogTag, RegExp][] = [
  ['promoting', /promoted self to leader|server promoting/],
  ['promoted', /selected new timeline ID/],
  ['accepting', /database system is ready to accept connections/],
  ['demoting', /[Dd]emot(ed|ing) self/],
  ['lock-lost', /not owner of the lease|lost leader lock|leader lock lost|failed to update leader lock/],
  ['following', /starting as a secondary|Local timeline=/],
  ['rewind-start', /running pg_rewind from/],
  ['rewind-done', /pg_rewind exit code=0/],
  ['rewind-failed', /pg_rewind exit code=-?[1-9]/],
  ['rewind-postponed', /Failed to rewind because \w+ \S+ become unreachable/],
  ['rewind-cancelled', /Terminating \[[^,]*pg_rewind/],
  ['rewind-error', /pg_rewind: (error|fatal): /],
  ['rewind-not-needed', /rewind is not required|no rewind required/i],
  ['initialized', /initialized a new cluster/],
  ['basebackup-start', /trying to bootstrap from leader|bootstrap from leader .* in progress/],
  ['basebackup-done', /replica has been created using (basebackup|pgbackrest)/],
  ['streaming', /started streaming WAL from primary/],
  ['diverged', /servers diverged at WAL location/],
  ['timeline-forked', /forked off current database system timeline|is not a child of this server's history/],
  ['timeline-forked', /highest timeline \d+ of the primary is behind recovery timeline/],
  // The sender logs these errors too, without the receiver's prefix.
  ['timeline-forked', /could not start WAL streaming: .* is not in this server's history/],
  ['wal-removed', /could not receive data from WAL stream: .* has already been removed/],
  ['wal-removed', /could not start WAL streaming: .*can no longer access replication slot/],
  ['wal-ahead', /could not receive data from WAL stream: .* is ahead of the WAL flush position/],
  // Since 14.25, 15.20, 16.16, 17.12 and 18.7, the receiver finds a gap of up to one segment by itself.
  ['wal-ahead', /ahead of the upstream server's flush position/],
  ['slot-missing', /could not start WAL streaming: .*replication slot .* does not exist/],
  ['login-refused', new RegExp(`could not connect to the primary server: .*(${LOGIN_REFUSED.source})`)],
  ['data-unusable', /but system ID is invalid|system ID mismatch, node/],
  ['data-damaged', /could not locate a valid checkpoint record|WAL contains references to invalid pages/],
  ['data-damaged', /invalid page in block|contains unexpected zero page|could not read blocks? .* read only \d+ of/],
  ['data-damaged', /PANIC: .*(has wrong magic|could not read file)|incorrect checksum in control file/],
  ['dcs-error', /not responding properly|DCS is not accessible/],
  ...Object.values(DCS_MODELS).map(({ errors }): [LogTag, RegExp] => ['dcs-error', errors]),
  ['crash-recovery', /was not properly shut down; automatic recovery/],
  ['shutdown', /received (fast|immediate|smart) shutdown request|database system is shut down/],
  ['watchdog-reset', /emulated watchdog: reset the node/],
  ['watchdog-boot', /emulated watchdog: the node has booted/],
  ['watchdog', /emulated watchdog: |Watchdog device is not usable|Watchdog not supported|watchdog could not be/],
  ['archive-error', /archive command failed with exit code/],
  ['config-adjusted', /Violated the rule|can't be smaller than \d+, adjusting/],
  ['wait-cancelled', CANCELLED_WAIT],
  ['wal-sender', /walsender process due to replication timeout|STATEMENT: +START_REPLICATION SLOT/],
  ['wal-sender', /released logical replication slot|LOG: +shutting down|,"shutting down"/],
  ['failsafe', /failsafe/i],
  ...Object.values(HOLDUP_LINES).map((pattern): [LogTag, RegExp] => ['holdup', pattern]),
];

/** Returns the meaning of a log line; null if it is irrelevant here. */
export function tagOf(line: string): LogTag | null {
  return TAGS.find(([, pattern]) => pattern.test(line))?.[0] ?? null;
}
