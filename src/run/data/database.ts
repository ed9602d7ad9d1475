import { GB } from '../../core/size.js';
import { timeout } from '../../core/timeouts.js';
import type { Database } from '../../history/data.js';
import type { HistoryEvent } from '../../history/events.js';
import { Session, type SessionTarget } from '../../scenario/workload/session.js';

export interface DatabaseState extends Pick<Database, 'bytes' | 'redoLsn' | 'maxWalSize'> {
  isPrimary: boolean;
  /** Written, or on a replica replayed, in bytes of WAL. */
  position: number;
}

const STATE = `
SELECT (SELECT sum(pg_database_size(oid)) FROM pg_database WHERE NOT datistemplate)::float8 AS bytes,
  (pg_control_checkpoint()).redo_lsn::text AS "redoLsn", current_setting('max_wal_size') AS "maxWalSize",
  NOT pg_is_in_recovery() AS "isPrimary",
  (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0')::float8
    AS position`;

/** The rows of one statement, in a session that waits for a busy server, but not beyond the signal. */
export async function ask<Row extends object>(
  target: SessionTarget | undefined,
  text: string,
  signal: AbortSignal,
): Promise<Row[]> {
  if (!target) throw new Error('no such node');
  return withSession(target, signal, (session) => session.query<Row>({ text, values: [] }));
}

/** Calls `use` with such a session, and drops it afterwards. */
export async function withSession<T>(
  target: SessionTarget,
  signal: AbortSignal,
  use: (session: Session) => Promise<T>,
  statementTimeoutMs = timeout('dataPerGigabyte'),
): Promise<T> {
  const limits = { connectTimeoutMs: timeout('engineAnswer'), statementTimeoutMs };
  const session = await Session.open({ ...target, ...limits }, signal);
  const drop = (): void => session.drop();
  signal.addEventListener('abort', drop);
  try {
    signal.throwIfAborted();
    return await use(session);
  } finally {
    signal.removeEventListener('abort', drop);
    drop();
  }
}

export async function stateOf(target: SessionTarget | undefined, signal: AbortSignal): Promise<DatabaseState> {
  const [state] = await ask<DatabaseState>(target, STATE, signal);
  if (!state) throw new Error('the server returned no row');
  return state;
}

/** The deadline for writing, copying or replaying that much, in ms. The least one outlasts a spread checkpoint. */
export function deadlineFor(bytes: number): number {
  return Math.min(2 ** 31 - 1, timeout('dataPerGigabyte') * (1 + bytes / GB));
}

/** How much longer a run waits for the cluster because of its data, in ms. */
export function allowanceForData(events: readonly HistoryEvent[]): number {
  const database = events.findLast((event) => event.kind === 'database');
  if (!database) return 0;
  const wasLoaded = events.some(({ kind }) => kind === 'data-progress');
  return deadlineFor(database.bytes) - (wasLoaded ? 0 : deadlineFor(0));
}
