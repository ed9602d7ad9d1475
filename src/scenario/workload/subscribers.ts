import pg from 'pg';
import { EnvironmentError } from '../../core/errors.js';

/** Tables that we are about to create or fill in a user's database. */
export interface PlannedTables {
  database: string;
  schemas: readonly string[];
  /** Our only table, where the schema may be the user's. */
  table?: string;
  /** Runs a statement in a database of the same cluster. */
  query: (text: string, database: string) => Promise<object[]>;
  /** Says how the user names another database to this command. A text is the advice where there is no such choice. */
  describeChoice: ((database: string) => string) | string;
}

/** Something in a database that would pass our tables on. */
interface Outlet {
  kind: 'all-tables' | 'publication' | 'slot' | 'trigger';
  name: string;
}

const OUTLETS: Readonly<Record<Outlet['kind'], (name: string) => string>> = {
  'all-tables': (name) => `the publication ${name} is FOR ALL TABLES`,
  publication: (name) => `the publication ${name} includes that table or its schema`,
  slot: (name) => `the replication slot ${name} decodes every table`,
  trigger: (name) => `the event trigger ${name} publishes new tables`,
};

/** Each candidate costs a session. */
const MOST_CANDIDATES = 8;
const OTHER_DATABASES = `
SELECT datname::text AS name FROM pg_database
WHERE datname <> current_database() AND datallowconn AND NOT datistemplate
  AND has_database_privilege(oid, 'CONNECT') AND has_database_privilege(oid, 'CREATE')
ORDER BY datname <> 'postgres', datname LIMIT ${MOST_CANDIDATES}`;

/**
 * The preflight for every table of ours in a user's database. It only reads. A subscriber stops at the first row of a
 * table that it lacks, and stays stopped after we have dropped that table.
 * @throws EnvironmentError `TABLE_PUBLISHED`; and the errors of `query`.
 */
export async function requireNoSubscriber(tables: PlannedTables): Promise<void> {
  const { database, schemas, table = '*', describeChoice } = tables;
  const outlets = await listOutlets(tables, database);
  if (outlets.length === 0) return;
  const names = schemas.map((schema) => `${schema}.${table}`).join(' and ');
  const reasons = new Set(outlets.map(({ kind, name }) => OUTLETS[kind](name)));
  const other = typeof describeChoice === 'string' ? undefined : await findOtherDatabase(tables);
  const offer =
    other === undefined
      ? 'No other database would do, so create one: CREATE DATABASE chaos.'
      : `The database ${other} would do.`;
  const advice = typeof describeChoice === 'string' ? describeChoice : `${offer} ${describeChoice(other ?? 'chaos')}`;
  throw new EnvironmentError(
    `${names} in the database ${database} would reach subscribers, which stop at a table that they lack: ${[...reasons].join('; ')}`,
    { code: 'TABLE_PUBLISHED', hint: `Nothing was created. ${advice}` },
  );
}

/**
 * A publication counts without a slot too, since its subscriber may decode on a standby. pgoutput and pglogical send
 * only the tables that they are told to, and other plugins send all. pg_depend stands in for pg_publication_namespace,
 * which PostgreSQL lacks before 15.
 */
async function listOutlets({ schemas, table, query }: PlannedTables, database: string): Promise<Outlet[]> {
  const ourSchemas = `SELECT oid FROM pg_namespace WHERE nspname IN (${schemas.map(pg.escapeLiteral).join(', ')})`;
  const isOurName = table === undefined ? 'true' : `relname = ${pg.escapeLiteral(table)}`;
  const text = `
    SELECT 'all-tables' AS kind, pubname::text AS name FROM pg_publication WHERE puballtables
    UNION SELECT 'publication', (pg_identify_object_as_address(classid, objid, 0)).object_args[1] FROM pg_depend
      WHERE classid = to_regclass('pg_catalog.pg_publication_namespace')
        AND refclassid = 'pg_namespace'::regclass AND refobjid IN (${ourSchemas})
    UNION SELECT 'publication', pubname::text FROM pg_publication AS p JOIN pg_publication_rel ON prpubid = p.oid
      WHERE prrelid IN (SELECT oid FROM pg_class WHERE relnamespace IN (${ourSchemas}) AND ${isOurName})
    UNION SELECT 'slot', slot_name::text FROM pg_replication_slots
      WHERE database = current_database() AND plugin NOT IN ('pgoutput', 'pglogical_output')
    UNION SELECT 'trigger', evtname::text FROM pg_event_trigger JOIN pg_proc AS f ON f.oid = evtfoid
      WHERE evtenabled <> 'D' AND prosrc ~* 'alter[[:space:]]+publication|replication_set_add'
    ORDER BY 1, 2`;
  return (await query(text, database)) as Outlet[];
}

/** A database that refuses this login would not do either. */
async function findOtherDatabase(tables: PlannedTables): Promise<string | undefined> {
  const candidates = (await tables.query(OTHER_DATABASES, tables.database)) as { name: string }[];
  for (const { name } of candidates) {
    const [asked] = await Promise.allSettled([listOutlets(tables, name)]);
    if (asked.status === 'fulfilled' && asked.value.length === 0) return name;
  }
  return undefined;
}
