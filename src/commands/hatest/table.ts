import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import type { Session } from '../../scenario/workload/session.js';
import { requireNoSubscriber } from '../../scenario/workload/subscribers.js';
import { withSession } from './connect.js';
import type { HatestSettings, TableName } from './hatest-settings.js';
import { bounded } from './backend-limit.js';

/** Comment that marks the table and the schema as made by hatest. */
const MARK = 'made by patroni-chaos hatest; nothing but it uses this, it may be dropped';

export const DEFAULT_TABLE: TableName = { schema: 'patroni_chaos_hatest', name: 'ledger' };

/** Whether the table (42P01) or its schema (3F000) is missing. A failover may have lost either. */
export function isTableMissing(code: string): boolean {
  return code === '42P01' || code === '3F000';
}

/** The name quoted for SQL. Both parts are already validated as plain names. */
export function quoted({ schema, name }: TableName): string {
  return `"${schema}"."${name}"`;
}

/** A session without a new row for this long has ended, or waits for the end of an outage. */
const IN_USE_MS = 5000;

const selectOthers = (table: TableName) => `
  SELECT EXISTS (SELECT FROM ${quoted(table)} WHERE NOT run = ANY($1::uuid[])
    AND sent_ms > extract(epoch FROM clock_timestamp()) * 1000 - $2) AS in_use`;

interface FoundRow {
  schema_there: boolean;
  table_there: boolean;
  table_mark: string | null;
}

/** SQLSTATEs of what another session has created meanwhile: duplicate schema, table, and key of a catalogue. */
const CREATED_MEANWHILE: readonly unknown[] = ['42P06', '42P07', '23505'];

/**
 * Creates the table, and its schema if needed. Several routes may do so at once: one creates it, the others find it.
 * @throws EnvironmentError `TABLE_NOT_OURS` for a table that hatest did not make; other errors of PostgreSQL pass
 * through. And as requireNoSubscriber.
 */
export async function ensureTable(session: Session, settings: HatestSettings): Promise<void> {
  const { table } = settings;
  const found = await look(session, table);
  if (found.table_there && found.table_mark !== MARK) throw notOurs(table);
  await requireSafeTable(session, settings);
  if (found.table_there) return;
  try {
    await createTable(session, table, found);
  } catch (error) {
    if (!CREATED_MEANWHILE.includes((error as { code?: unknown }).code)) throw error;
    if ((await look(session, table)).table_mark !== MARK) throw error;
  }
}

function requireSafeTable(session: Session, settings: HatestSettings): Promise<void> {
  return requireNoSubscriber({
    database: settings.database,
    schemas: [settings.table.schema],
    table: settings.table.name,
    query: (text, database) =>
      database === settings.database
        ? session.query({ text, values: [] })
        : withSession({ ...settings, database }, (other) => other.query({ text, values: [] })),
    describeChoice: (database) => `Name it with --dbname ${shellQuoted(database)}, or do not write: --read-only.`,
  });
}

async function createTable(session: Session, table: TableName, found: FoundRow): Promise<void> {
  const { schema, name } = table;
  const ours = `IS '${MARK}'`;
  // Sent as one message, so it is one transaction. While its commit waits, others end at its locks.
  await session.query(
    bounded(
      session,
      `
    ${found.schema_there ? '' : `CREATE SCHEMA "${schema}"; COMMENT ON SCHEMA "${schema}" ${ours};`}
    CREATE TABLE ${quoted(table)} (run uuid NOT NULL, seq bigint NOT NULL, sent_ms double precision NOT NULL);
    COMMENT ON TABLE ${quoted(table)} ${ours};
    ALTER TABLE ${quoted(table)} REPLICA IDENTITY FULL;
    CREATE INDEX "${name}_run_seq" ON ${quoted(table)} (run, seq);
    CREATE INDEX "${name}_sent" ON ${quoted(table)} (sent_ms);`,
    ),
  );
}

/**
 * Drops the table, and the schema if hatest made it and it is empty. Returns the names of what was dropped.
 * @throws EnvironmentError `TABLE_IN_USE` while another session writes to it.
 */
export async function dropTable(session: Session, table: TableName, own: readonly string[]): Promise<string[]> {
  const found = await look(session, table);
  if (!found.table_there) return [];
  if (found.table_mark !== MARK) throw notOurs(table);
  const [others] = await session.query<{ in_use: boolean }>(bounded(session, selectOthers(table), [own, IN_USE_MS]));
  if (others?.in_use) {
    const message = `${table.schema}.${table.name} has new rows of another session`;
    throw new EnvironmentError(message, { code: 'TABLE_IN_USE' });
  }
  await session.query(bounded(session, `DROP TABLE ${quoted(table)}`));
  const [schema] = await session.query<{ drop: boolean }>({
    text: `SELECT obj_description(oid, 'pg_namespace') = $2
             AND NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = pg_namespace.oid) AS drop
           FROM pg_namespace WHERE nspname = $1`,
    values: [table.schema, MARK],
  });
  const dropped = [`table ${table.schema}.${table.name}`];
  if (!schema?.drop) return dropped;
  await session.query(bounded(session, `DROP SCHEMA "${table.schema}"`));
  return [...dropped, `schema ${table.schema}`];
}

/** Deletes the rows of some sessions that were written before a time, in ms since the epoch. */
export async function deleteRows(
  session: Session,
  table: TableName,
  runs: readonly string[],
  beforeMs: number,
): Promise<void> {
  const text = `DELETE FROM ${quoted(table)} WHERE run = ANY($1::uuid[]) AND sent_ms < $2`;
  await session.query(bounded(session, text, [runs, beforeMs]));
}

async function look(session: Session, table: TableName): Promise<FoundRow> {
  const [row] = await session.query<FoundRow>({
    text: `SELECT to_regnamespace($1) IS NOT NULL AS schema_there, to_regclass($2) IS NOT NULL AS table_there,
             obj_description(to_regclass($2), 'pg_class') AS table_mark`,
    values: [`"${table.schema}"`, quoted(table)],
  });
  if (!row) throw new Error('a SELECT without FROM returned no row');
  return row;
}

function notOurs({ schema, name }: TableName): EnvironmentError {
  return new EnvironmentError(`${schema}.${name} already exists and was not created by hatest: it is left alone`, {
    code: 'TABLE_NOT_OURS',
    hint: 'Name another table with --table schema.name, or do not write: --read-only.',
  });
}
