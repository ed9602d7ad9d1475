import type { Archiver, Job, Receiver, Sender, Server, ServerParts, Slot } from './reading.js';

/** Runs one statement in a session with a member. */
export type Query = <Row extends object>(text: string) => Promise<Row[]>;

const agoMs = (time: string): string => `extract(epoch FROM clock_timestamp() - ${time})::float8 * 1000`;
/** A column that older releases of PostgreSQL lack, as text or null. */
const ifThere = (row: string, column: string): string => `(to_jsonb(${row}) ->> '${column}')`;

const SERVER = `SELECT current_setting('server_version_num')::int AS version, pg_is_in_recovery() AS "inRecovery",
  coalesce((SELECT setting::int FROM pg_settings WHERE name = 'recovery_min_apply_delay'), 0) AS "applyDelayMs",
  CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END AS "isReplayPaused",
  EXISTS (SELECT FROM pg_settings WHERE name = 'restore_command' AND setting <> '') AS "hasRestoreCommand",
  'on' IN (current_setting('wal_log_hints'), current_setting('data_checksums')) AS "allowsRewind",
  (CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    ELSE pg_current_wal_flush_lsn() END - '0/0')::float8 AS "walPosition",
  (SELECT extract(epoch FROM stats_reset)::float8 FROM pg_stat_archiver) AS "statisticsSince"`;

const SLOTS = `SELECT slot_name AS name, slot_type AS type, database, plugin, active AS "isActive",
  temporary AS "isTemporary", ${ifThere('s', 'failover')}::bool IS TRUE AS "isFailover",
  ${ifThere('s', 'synced')}::bool IS TRUE AS "isSynced",
  (${ifThere('s', 'wal_status')} = 'lost' OR ${ifThere('s', 'conflicting')}::bool
    OR ${ifThere('s', 'invalidation_reason')} IS NOT NULL) IS TRUE AS "isInvalid",
  pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    ELSE pg_current_wal_lsn() END, restart_lsn)::float8 AS "retainedBytes", (restart_lsn - '0/0')::float8 AS "restartPosition"
  FROM pg_replication_slots s ORDER BY 1`;

const SENDERS = `SELECT r.application_name AS name, host(r.client_addr) AS address, r.state, s.slot_name AS slot,
  s.slot_type IS NOT DISTINCT FROM 'logical' AS "isLogical"
  FROM pg_stat_replication r LEFT JOIN pg_replication_slots s ON s.active_pid = r.pid ORDER BY 1`;

const RECEIVER = `SELECT status, ${agoMs('last_msg_receipt_time')} AS "silentMs" FROM pg_stat_wal_receiver`;

const ARCHIVER = `SELECT current_setting('archive_mode') AS mode, archived_count::float8 AS "archivedCount",
  failed_count::float8 AS "failedCount", ${agoMs('last_archived_time')} AS "lastArchivedAgoMs",
  ${agoMs('last_failed_time')} AS "lastFailedAgoMs", last_failed_wal AS "lastFailedWal" FROM pg_stat_archiver`;

const MAY_LIST_QUEUE = `SELECT 1 FROM pg_proc
  WHERE proname = 'pg_ls_archive_statusdir' AND has_function_privilege(oid, 'EXECUTE')`;
const ARCHIVE_QUEUE = `SELECT count(*)::int AS files, ${agoMs('min(modification)')} AS "oldestAgoMs"
  FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'`;

const SUBSCRIPTIONS = `SELECT subname AS name, datname AS database, subenabled AS "isEnabled"
  FROM pg_subscription JOIN pg_database d ON d.oid = subdbid ORDER BY 2, 1`;

/** No view lists a backup by pg_backup_start(), so its session is known by its program or its last statement. */
const JOBS = `SELECT DISTINCT CASE WHEN "isIndex" THEN 'index' ELSE 'backup' END AS kind,
  CASE WHEN "isIndex" THEN datname::text ELSE coalesce(nullif(application_name, ''), usename::text) END AS name
  FROM pg_stat_activity, LATERAL (SELECT state = 'active'
    AND query ~* '^\\s*(create\\s+(unique\\s+)?index|reindex[^;]*)\\s+concurrently' AS "isIndex") AS kind
  WHERE pid <> pg_backend_pid() AND application_name <> 'patroni-chaos' AND ("isIndex"
    OR pid IN (SELECT pid FROM pg_stat_replication WHERE state = 'backup')
    OR application_name ~* '^(pg_dump|pgbackrest \\[backup|barman_backup|pg_probackup)'
    OR query ~* '^\\s*select\\s[^;]*pg_(backup_start|start_backup)\\s*\\(') ORDER BY 1, 2`;

/** -2 marks a database that was dropped by half. */
const DATABASES = 'SELECT datname FROM pg_database WHERE NOT datistemplate AND datconnlimit <> -2 ORDER BY 1';

/** The parts that one statement each tells. */
export const SIMPLE_PARTS: {
  [Name in Exclude<keyof ServerParts, 'configuration' | 'commits' | 'unlogged'>]: (
    query: Query,
  ) => Promise<ServerParts[Name]>;
} = {
  server: async (query) => onlyRow(await query<Server>(SERVER)),
  slots: (query) => query<Slot>(SLOTS),
  senders: async (query) => visible(await query<Sender>(SENDERS), 'state'),
  receiver: async (query) => visible(await query<Receiver>(RECEIVER), 'status')[0] ?? null,
  archiver: async (query) => {
    const archiver = onlyRow(await query<Archiver>(ARCHIVER));
    // A refused statement would be an error in the user's log.
    const [may] = archiver.mode === 'off' ? [] : await query(MAY_LIST_QUEUE);
    return may ? { ...archiver, queue: onlyRow(await query<NonNullable<Archiver['queue']>>(ARCHIVE_QUEUE)) } : archiver;
  },
  preparedTransactions: (query) => query('SELECT gid, database FROM pg_prepared_xacts ORDER BY 1'),
  subscriptions: (query) => query(SUBSCRIPTIONS),
  jobs: (query) => query<Job>(JOBS),
  databases: async (query) => (await query<{ datname: string }>(DATABASES)).map(({ datname }) => datname),
};

function onlyRow<Row>([row]: Row[]): Row {
  if (!row) throw new Error('an answer without a row');
  return row;
}

/** PostgreSQL shows such rows to every role, but empties their columns for one without pg_read_all_stats. */
function visible<Row>(rows: Row[], column: keyof Row): Row[] {
  if (rows.some((row) => row[column] === null)) throw new Error('the role needs pg_monitor to see it');
  return rows;
}
