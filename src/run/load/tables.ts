import { retry } from '../../core/wait.js';
import { dial, type RouteTarget } from '../../scenario/workload/dial.js';
import type { Session } from '../../scenario/workload/session.js';
import { CREATE_TABLES, DROP_OWN, END_SESSIONS, grantsTo, OF_LEDGER } from '../../scenario/workload/tables.js';
import { withPatience, type Targets } from './targets.js';

/**
 * Creates the tables of the workload through the read-write port, as the application's user. An ordinary role of the
 * user's may create nothing, so for that the superuser does it, straight on the primary.
 */
export function createTables({
  readWrite,
  direct,
  grantee,
}: Pick<Targets, 'readWrite' | 'direct' | 'grantee'>): Promise<void> {
  const hosts = Object.values(direct);
  if (grantee === undefined || !hosts[0]) return execute(CREATE_TABLES, { readWrite });
  const onPrimary = { ...hosts[0], hosts, targetSessionAttrs: 'read-write', isBalanced: false } as const;
  return execute(CREATE_TABLES + grantsTo(grantee), { readWrite: onPrimary });
}

/**
 * As `createTables`, for a used stack: drops the tables first, since earlier rows do not belong to this run's ledger.
 */
export function resetTables(targets: Pick<Targets, 'readWrite'>, hasOtherClients: boolean): Promise<void> {
  const endSessions = hasOtherClients ? `${END_SESSIONS} AND ${OF_LEDGER}` : END_SESSIONS;
  return execute(`${endSessions};${DROP_OWN}${CREATE_TABLES}`, targets);
}

/** Removes the rows of an earlier run that the consumers hold. Call it once they have caught up with `resetTables`. */
export async function emptyConsumers({ consumers }: Pick<Targets, 'consumers'>): Promise<void> {
  await Promise.all(consumers.map(({ empty }) => empty()));
}

async function execute(script: string, { readWrite }: Pick<Targets, 'readWrite'>): Promise<void> {
  const opened: Session[] = [];
  try {
    const session = await retry('a session for the tables', () => openOnPrimary(readWrite, opened));
    await session.script(script);
  } finally {
    for (const session of opened) session.drop();
  }
}

/**
 * Opens a session on a primary. A proxy may be configured to send writes to replicas too; then another is tried. All of
 * them are added to `opened`: a pooler would give the replica of one that has ended to the next client.
 */
async function openOnPrimary(target: RouteTarget, opened: Session[]): Promise<Session> {
  const session = await dial(withPatience(target));
  opened.push(session);
  const [row] = await session.query<{ replica: boolean }>({
    text: 'SELECT pg_is_in_recovery() AS replica',
    values: [],
  });
  if (row?.replica !== false) throw new Error('the read-write port led to a replica');
  return session;
}
