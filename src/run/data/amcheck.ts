import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { waitFor, type Seen } from '../../core/wait.js';
import type { AmcheckResult } from '../../history/data.js';
import type { Session, SessionTarget } from '../../scenario/workload/session.js';
import { checkRelation, SELECT_RELATIONS, type Relation } from './amcheck-relations.js';
import { ask, deadlineFor, stateOf, withSession } from './database.js';

const SCHEMA = 'patroni_chaos_amcheck';
/** Keeps the user's limits and event triggers out, and does not wait for a standby that may be down. */
const OPTIONS =
  '-c statement_timeout=0 -c default_transaction_read_only=off -c synchronous_commit=local ' +
  '-c session_replication_role=replica -c search_path=pg_catalog';
const INSTALL = `CREATE SCHEMA IF NOT EXISTS ${SCHEMA}; CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA ${SCHEMA}`;
const REMOVE = `DROP SCHEMA IF EXISTS ${SCHEMA} CASCADE`;
const SELECT_DATABASES = 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY datname';
/** The user's data may have brought the extension, in a schema of its own. PostgreSQL 13 has no verify_heapam. */
const SELECT_EXTENSION = `
SELECT extnamespace::regnamespace::text AS schema,
  EXISTS (SELECT FROM pg_proc WHERE proname = 'verify_heapam' AND pronamespace = extnamespace) AS "checksTables"
FROM pg_extension WHERE extname = 'amcheck'`;
/** Of the damaged relations of one node, the history keeps this many. */
const MOST_DAMAGED = 20;

interface Extension {
  schema: string;
  checksTables: boolean;
}

/**
 * Checks every database of these nodes with amcheck. A standby cannot create the extension, so each primary of
 * `members` has it for the time of the check. What keeps a node from being checked is part of its result.
 * @throws if the extension cannot be removed again, or `signal` is aborted.
 */
export async function checkNodes(
  nodes: readonly string[],
  members: Readonly<Record<string, SessionTarget>>,
  signal: AbortSignal,
  onResult: (result: AmcheckResult) => void,
): Promise<void> {
  const installed: SessionTarget[] = [];
  const obstacle = await install(Object.values(members), installed, signal).then(() => null, messageOf);
  signal.throwIfAborted();
  const checks = nodes.map(async (node) => {
    const [member, empty] = [members[node], { node, tables: 0, indexes: 0, damaged: [] }];
    if (!member) onResult({ ...empty, unchecked: 'it could not be read at the end', isDown: true });
    else onResult(obstacle === null ? await checkNode(member, empty, signal) : { ...empty, unchecked: obstacle });
  });
  await Promise.all(checks);
  for (const database of installed) await ask(database, REMOVE, signal);
}

async function install(members: SessionTarget[], installed: SessionTarget[], signal: AbortSignal): Promise<void> {
  for (const member of members) {
    if (!(await stateOf(member, signal)).isPrimary) continue;
    for (const database of await listDatabases(member, signal)) {
      await ask(database, INSTALL, signal);
      installed.push(database);
    }
  }
  if (installed.length === 0) throw new Error('there is no primary on which to create the extension');
}

async function listDatabases(member: SessionTarget, signal: AbortSignal): Promise<SessionTarget[]> {
  const rows = await ask<{ datname: string }>(member, SELECT_DATABASES, signal);
  return rows.map(({ datname }) => ({ ...member, database: datname, options: OPTIONS }));
}

async function checkNode(member: SessionTarget, result: AmcheckResult, signal: AbortSignal): Promise<AmcheckResult> {
  let overdue: string | undefined;
  try {
    const limitMs = Math.ceil(deadlineFor((await stateOf(member, signal)).bytes));
    const deadline = AbortSignal.timeout(limitMs);
    deadline.addEventListener('abort', () => (overdue = `it took more than ${formatDuration(limitMs)}`));
    const limited = AbortSignal.any([signal, deadline]);
    for (const database of await listDatabases(member, limited))
      await withSession(database, limited, (session) => checkDatabase(session, database, result, limited), limitMs);
    return result;
  } catch (error) {
    signal.throwIfAborted();
    return { ...result, unchecked: overdue ?? messageOf(error) };
  }
}

/** Adds to `result` as it goes, so that damage is kept if a later relation ends the session. */
async function checkDatabase(
  session: Session,
  { database }: SessionTarget,
  result: AmcheckResult,
  signal: AbortSignal,
): Promise<void> {
  const { schema, checksTables } = await awaitExtension(session, signal);
  const damagedTables = new Set<number | null>();
  for (const relation of await session.query<Relation>({ text: SELECT_RELATIONS, values: [] })) {
    // The check of an index reads its table, and would repeat that table's error.
    if (relation.table === null ? !checksTables : damagedTables.has(relation.table)) continue;
    const found = await checkRelation(session, schema, relation);
    if (found.outcome === 'unchecked') result.unchecked ??= `${relation.name} in ${database}: ${found.message}`;
    else result[relation.table === null ? 'tables' : 'indexes'] += 1;
    if (found.outcome !== 'damaged') continue;
    damagedTables.add(relation.oid);
    if (result.damaged.length < MOST_DAMAGED)
      result.damaged.push({ database, relation: relation.name, message: found.message });
  }
}

function awaitExtension(session: Session, signal: AbortSignal): Promise<Extension> {
  const look = async (): Promise<Seen<Extension>> => {
    const [value] = await session.query<Extension>({ text: SELECT_EXTENSION, values: [] });
    return value ? { done: true, value } : { done: false, saw: 'it has not replayed that far' };
  };
  return waitFor(look, { what: 'the extension to reach the node', timeoutMs: timeout('caughtUp'), signal });
}
