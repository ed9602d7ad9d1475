import type { ProxySlots } from '../components/haproxy/slots.js';
import type { Mapping } from '../components/patroni/values.js';
import type { CommitSetting } from '../topology/commits.js';

/**
 * What a cluster in use has beside its files, at one moment. A part that is absent was not read: it is unknown, never
 * empty. `unread` says why, unless the caller did not ask for that part.
 */
export interface StateReading {
  /** What the DCS holds, by Patroni's REST API. */
  dcs?: DcsState | undefined;
  members: MemberReading[];
  /** Only a target can tell, which finds the DCS itself. */
  dcsUsers?: DcsUsers | undefined;
  /** Each HAProxy that leads to the cluster, where a target can tell. */
  proxies?: ProxySlots[] | undefined;
  /** Only the rules can tell, which read the files. */
  deadRoutes?: DeadRoutes | undefined;
  unread: Unread[];
}

/** A route whose clients are cut off while one of these members is the leader. */
export interface DeadRoute {
  /** Completes "clients of": "HAProxy's port 5433". */
  route: string;
  /** By the names that Patroni has for them. */
  leaders: readonly string[];
}

export interface DeadRoutes {
  /** Patroni's, for the command that moves the leader. */
  scope: string;
  /** Each with the rule that warns of it. */
  routes: readonly (DeadRoute & { rule: string })[];
  /** Why the run before this reading has not switched back to the first leader. */
  whyNotRestored?: readonly Obstacle[] | undefined;
}

/** What a run has found against a switchover. `rows`: the first leader lacks some. `fault`: one may be left. */
export interface Obstacle {
  kind: 'archive' | 'rows' | 'fault' | 'other';
  /** As a clause. */
  text: string;
  /** What a switchover can destroy without the user's consent, in sentences. */
  risks?: readonly string[];
}

/** Who else uses the DCS, by the names that consent to a fault on it. */
export interface DcsUsers {
  names: readonly string[];
  /** There may be more, for which the name of the DCS consents. */
  unlisted?: { dcs: string; reason: string };
  /** It is no node of the run, but runs in the containers of members. */
  isBesideMembers?: true;
}

export interface DcsState {
  leader: string | null;
  /** All that the DCS lists, also those that could not be asked. */
  members: ListedMember[];
  isPaused: boolean;
  scheduledSwitchover: { at: string; from?: string | undefined; to?: string | undefined } | null;
  /** The dynamic configuration as it is stored. It can hold secrets. */
  config: Mapping;
}

export interface ListedMember {
  name: string;
  role: string;
  /** running, streaming, in archive recovery, stopped … as of its last cycle. */
  state?: string | undefined;
  lagBytes?: number | undefined;
  tags: Mapping;
  /** The time of a scheduled restart. */
  scheduledRestart: string | null;
  /** Patroni's own flag. It also covers values that Patroni has not written to PostgreSQL's files yet. */
  hasPendingRestart: boolean;
}

/** What a member's PostgreSQL tells. Each part is read by itself, since a role may be allowed only some. */
export interface ServerParts {
  server: Server;
  slots: Slot[];
  senders: Sender[];
  /** Null: no WAL receiver runs, as on a primary. */
  receiver: Receiver | null;
  archiver: Archiver;
  configuration: Configuration;
  /** The settings with which commits skip the standby. */
  commits: CommitSetting[];
  preparedTransactions: { gid: string; database: string }[];
  subscriptions: { name: string; database: string; isEnabled: boolean }[];
  jobs: Job[];
  databases: string[];
  /** Those with rows or a value, in all databases that could be read. A replica has none. */
  unlogged: UnloggedRelation[];
}

export type PartName = keyof ServerParts;

export interface MemberReading extends Partial<ServerParts> {
  name: string;
  /** Only a target can tell, which runs commands on the node. */
  drift?: Drift | undefined;
}

/** How a member's files differ from what Patroni would write or has loaded. It holds no secret. */
export interface Drift {
  changes: FileChange[];
  /** The rules of pg_hba.conf and pg_ident.conf, and the extra includes of postgresql.conf, by the file's name. */
  lines: Record<string, string[]>;
  /** Patroni's own files that are newer than its process. */
  edited: { file: string; mayBeLoaded: boolean }[];
  /** The tags that differ between those files and the DCS. */
  tags: string[];
  /** Files in the data directory that Patroni does not write, and that differ on another member. */
  unshared: string[];
  /** The folder of this machine with the copies of all members' files. */
  copies: string;
  /** use_pg_rewind and remove_data_directory_on_diverged_timelines, as its Patroni merges them from its file and the DCS. */
  onDivergence?: Mapping;
}

/** A parameter, or without `name` a line. Null: it is absent. Where all are null, the order of the lines changes. */
export interface FileChange {
  file: string;
  name: string | null;
  now: string | null;
  next: string | null;
}

export interface Unread {
  part: PartName | 'dcs' | 'drift';
  member?: string;
  /** Only this database is missing from the part. */
  database?: string;
  reason: string;
}

export interface Server {
  /** server_version_num */
  version: number;
  inRecovery: boolean;
  /** recovery_min_apply_delay, which has an effect only in recovery. */
  applyDelayMs: number;
  isReplayPaused: boolean;
  /** It may take WAL from an archive instead of a stream. */
  hasRestoreCommand: boolean;
  /** wal_log_hints or data checksums are on, one of which pg_rewind needs. */
  allowsRewind?: boolean;
  /** The end of the WAL that it has flushed, received or replayed, in bytes. */
  walPosition?: number | null;
  /** When its cumulative statistics began, in seconds since the epoch. */
  statisticsSince?: number | null;
}

export interface Slot {
  name: string;
  type: 'physical' | 'logical';
  database: string | null;
  plugin: string | null;
  /** A consumer is connected now. */
  isActive: boolean;
  isTemporary: boolean;
  /** Since PostgreSQL 17: standbys may copy it, and this is such a copy. */
  isFailover: boolean;
  isSynced: boolean;
  /** It has lost its WAL or its rows, and is of no more use. */
  isInvalid: boolean;
  /** The WAL that it holds back; null if it has reserved none. */
  retainedBytes: number | null;
  /** restart_lsn in bytes. */
  restartPosition?: number | null;
}

/** A row of pg_stat_replication. */
export interface Sender {
  /** The receiver's application_name. Patroni sets it to the member's name. */
  name: string;
  address: string | null;
  /** streaming, catchup, backup … */
  state: string;
  slot: string | null;
  isLogical: boolean;
}

export interface Receiver {
  /** streaming, starting, waiting … */
  status: string;
  /** Since the last message of its sender; null before the first. */
  silentMs: number | null;
}

/** pg_stat_archiver. Ages are by the server's clock, and null where it has not happened. */
export interface Archiver {
  /** archive_mode: off, on or always. */
  mode: string;
  archivedCount: number;
  failedCount: number;
  lastArchivedAgoMs: number | null;
  lastFailedAgoMs: number | null;
  lastFailedWal: string | null;
  /** The files that wait for it. Absent before PostgreSQL 12, and without pg_monitor. */
  queue?: { files: number; oldestAgoMs: number | null } | undefined;
}

/** Values that may hold secrets are replaced by digests, which compare equal only within one process. */
export interface Configuration {
  /** What files and the command line have set, without what Patroni sets by the member's role. */
  inForce: Record<string, string>;
  /** The entries of postgresql.auto.conf. */
  alterSystem: Record<string, string>;
  /** What the files say and the server does not run. A null value: the entry was removed. */
  pending: { name: string; value: string | null; needsRestart: boolean }[];
  /** pg_hba.conf or pg_ident.conf, if changed since the last reload. */
  unloadedFiles: string[];
  /** Lines with which the server would not start, as "file:line: error". */
  errors: string[];
}

/** Long work that ends with its session. */
export interface Job {
  kind: 'backup' | 'index';
  /** The program of a backup, or the database of a concurrent index build. */
  name: string;
}

export interface UnloggedRelation {
  kind: 'table' | 'sequence';
  database: string;
  /** With its schema, quoted where SQL needs it. */
  name: string;
  /** The unlogged table whose column a sequence fills. */
  owner: string | null;
  /** The rows of a table, up to `MOST_ROWS`; the last value of a sequence. */
  count: number;
}

/** Counting stops here, so that a large table costs no long scan. */
export const MOST_ROWS = 100_000;
