import type { NodeAnswer, Freshness } from './attempt.js';
import type { ReplayLag } from './replay-lag.js';
import { quoted } from './table.js';
import type { TableName } from './hatest-settings.js';
import type { Prepared } from '../../scenario/workload/prepared.js';
import type { Session } from '../../scenario/workload/session.js';
import { WRITE_TIMELINE } from '../../scenario/workload/tables.js';
import { HAS_WRITE_SLOT } from './backend-limit.js';

/** Tells servers apart where their addresses do not: a PgBouncer beside each connects to 127.0.0.1. In µs. */
export const POSTMASTER_START = `(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint::text`;

/**
 * SQL of a session. The statements are unnamed: a named prepared statement does not survive a pooler in transaction
 * mode. inet_server_addr() returns the node's own address, even behind a proxy on another host.
 */
const IDENTITY = `host(inet_server_addr()) AS address, inet_server_port() AS port,
  current_setting('chaos.node', true) AS node, pg_is_in_recovery() AS in_recovery,
  ${POSTMASTER_START} AS postmaster_start`;

interface IdentityRow {
  address: string | null;
  port: number | null;
  node: string | null;
  in_recovery: boolean;
  postmaster_start: string;
  timeline: number | null;
}

export interface ReadRow extends IdentityRow {
  replay_lag_ms: number | null;
  receiving: boolean | null;
  newest_ms: number | null;
}

/** Inserts a row with the values run, seq and sent_ms; for `writeInSlot`. */
export const insertInto = (table: TableName): Prepared<NodeAnswer & { timeline: number; lsn: string }> => ({
  name: '',
  text: `INSERT INTO ${quoted(table)} (run, seq, sent_ms)
    SELECT $1::uuid, $2::bigint, $3::float8 WHERE ${HAS_WRITE_SLOT} RETURNING ${IDENTITY},
    ${WRITE_TIMELINE} AS timeline, pg_current_wal_insert_lsn()::text AS lsn`,
  read: ([address = null, port, node = null, inRecovery, start, timeline, lsn]) => ({
    ...answerOf({
      address,
      node,
      port: port == null ? null : Number(port),
      in_recovery: inRecovery === 't',
      postmaster_start: start ?? '',
      timeline: null,
    }),
    timeline: Number(timeline),
    lsn: lsn ?? '',
  }),
});

const SELECT_IDENTITY =
  `SELECT ${IDENTITY}, CASE WHEN pg_is_in_recovery() THEN NULL ELSE ` + `${WRITE_TIMELINE} END AS timeline`;

/**
 * The comparison of the two positions matters on an idle cluster: without new WAL its replicas would seem to fall
 * behind.
 */
const READ = `${SELECT_IDENTITY},
  CASE WHEN NOT pg_is_in_recovery() THEN NULL
       WHEN pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() THEN 0
       ELSE extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000 END::float8 AS replay_lag_ms,
  CASE WHEN pg_is_in_recovery() THEN EXISTS (SELECT FROM pg_stat_wal_receiver) END AS receiving`;

/** Reads freshness, with or without the table of a writing hatest. */
export const selectFreshness = (table: TableName | null) =>
  `${READ}, ${table ? `(SELECT max(sent_ms) FROM ${quoted(table)})` : 'NULL::float8'} AS newest_ms`;

/** Whether this user can read the table. Without USAGE of the schema, to_regclass would fail. */
export const SELECT_READABLE = `SELECT COALESCE(CASE WHEN has_schema_privilege(to_regnamespace($1), 'USAGE')
  THEN has_table_privilege(to_regclass($2), 'SELECT') END, false) AS readable`;

export async function identityOf(session: Session): Promise<NodeAnswer> {
  const [row] = await session.query<IdentityRow>({ text: SELECT_IDENTITY, values: [] });
  if (!row) throw new Error('a SELECT without FROM returned no row');
  return answerOf(row);
}

export function answerOf(row: IdentityRow): NodeAnswer {
  return {
    address: row.address,
    port: row.port,
    inRecovery: row.in_recovery,
    postmasterStart: row.postmaster_start,
    ...(row.node ? { node: row.node } : {}),
    ...(row.timeline === null ? {} : { timeline: row.timeline }),
  };
}

/** @param wallMs The current time by the clock that stamps the writer's rows: this machine's, in ms since the epoch. */
export function freshnessOf(row: ReadRow, wallMs: number, replayLag: ReplayLag): Freshness {
  return {
    // Behind a PgBouncer on each host all nodes have the same address.
    replayLagMs: replayLag.of(`${row.address}:${row.port} ${row.postmaster_start}`, row.replay_lag_ms, wallMs),
    receiving: row.receiving,
    newestRowMs: row.newest_ms === null ? null : Math.max(0, wallMs - row.newest_ms),
  };
}
