import type { Query } from './queries.js';
import { MOST_ROWS, type UnloggedRelation } from './reading.js';

/** The server quotes the names, and writes the statement that counts. The schema patroni_chaos is that of our load. */
const LIST = `SELECT CASE relkind WHEN 'S' THEN 'sequence' ELSE 'table' END AS kind, format('%I.%I', nspname, relname) AS name,
  format(CASE relkind WHEN 'S' THEN 'SELECT last_value FROM %I.%I WHERE is_called'
    ELSE 'SELECT nullif(count(*), 0) FROM (SELECT FROM ONLY %I.%I LIMIT ${MOST_ROWS}) AS first' END, nspname, relname) AS counting,
  (SELECT format('%I.%I', nspname, t.relname) FROM pg_depend JOIN pg_class t ON t.oid = refobjid
    WHERE c.relkind = 'S' AND classid = c.tableoid AND objid = c.oid AND refclassid = t.tableoid
      AND deptype IN ('a', 'i') AND t.relpersistence = 'u' LIMIT 1) AS owner
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relpersistence = 'u' AND relkind IN ('r', 'S') AND nspname <> 'patroni_chaos' ORDER BY 1 DESC, 2`;

/** Relations in one statement, each of which takes a lock. */
const BATCH = 50;

/** The unlogged tables with rows and the unlogged sequences in use, in the database of a session with a primary. */
export async function readUnlogged(query: Query, database: string, timeoutMs: number): Promise<UnloggedRelation[]> {
  // A statement that waits for a lock would outlive its closed session, and hold up those behind it.
  await query(`SET statement_timeout = ${Math.ceil(timeoutMs)}`);
  const listed = await query<Pick<UnloggedRelation, 'kind' | 'name' | 'owner'> & { counting: string }>(LIST);
  const found: UnloggedRelation[] = [];
  for (let start = 0; start < listed.length; start += BATCH) {
    const batch = listed.slice(start, start + BATCH);
    const columns = batch.map(({ counting }) => `(${counting})::float8`).join(', ');
    const [row] = await query<{ counts: (number | null)[] }>(`SELECT ARRAY[${columns}] AS counts`);
    for (const [index, { kind, name, owner }] of batch.entries()) {
      const count = row?.counts[index] ?? null;
      if (count !== null) found.push({ kind, database, name, owner, count });
    }
  }
  return found;
}
