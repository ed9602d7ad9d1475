import { z } from 'zod';
import { firstLine, messageOf } from '../../core/errors.js';
import { get, type HttpEndpoint } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { firstSuccess, within } from '../../core/wait.js';
import { LEADER_ROLES } from '../components/patroni/client.js';
import { readSkippingCommits } from './commits.js';
import { readConfiguration } from './configuration.js';
import { SIMPLE_PARTS, type Query } from './queries.js';
import type { DcsState, MemberReading, PartName, StateReading, UnloggedRelation, Unread } from './reading.js';
import { readUnlogged } from './unlogged.js';
import { parseAnswer } from '../../core/json.js';

/** What the reading needs of a connected `pg.Client`. */
export interface SqlSession {
  query(text: string): Promise<{ rows: unknown[] }>;
  end(): Promise<void>;
}

/** The ways to one member. */
export interface MemberAccess {
  name: string;
  rest?: HttpEndpoint | undefined;
  /** Opens a session past all proxies; without a name, in the usual database. */
  connect: (database?: string) => Promise<SqlSession>;
}

const PARTS = { ...SIMPLE_PARTS, configuration: readConfiguration, commits: readSkippingCommits };
const ALL_PARTS = [...Object.keys(PARTS), 'unlogged'] as PartName[];
/** Sessions at a time with one server, which may have few to spare. */
const DATABASES_AT_ONCE = 3;

const mapping = z.record(z.string(), z.unknown());
const clusterSchema = z.object({
  members: z.array(
    z.object({
      name: z.string(),
      role: z.string(),
      state: z.string().optional(),
      lag: z.number().optional().catch(undefined),
      tags: mapping.default({}),
      pending_restart: z.boolean().default(false),
      scheduled_restart: z.object({ schedule: z.string() }).optional(),
    }),
  ),
  pause: z.boolean().default(false),
  scheduled_switchover: z.object({ at: z.string(), from: z.string().optional(), to: z.string().optional() }).optional(),
});

/**
 * Reads the state of a cluster, and changes nothing. It never throws: what fails or does not answer in time is listed
 * in `unread`. The parts `configuration`, `jobs` and `unlogged` need a superuser, and the others pg_monitor.
 */
export async function readState(
  members: readonly MemberAccess[],
  { parts = ALL_PARTS, timeoutMs = timeout('answer') }: { parts?: readonly PartName[]; timeoutMs?: number } = {},
): Promise<StateReading> {
  const unread: Unread[] = [];
  const asked = members.flatMap(({ rest }) => (rest ? [readDcs(rest, timeoutMs)] : []));
  const [dcs, read] = await Promise.all([
    (asked.length > 0 ? firstSuccess(asked) : Promise.reject(new Error('no REST API is known'))).catch(
      (error: unknown) => void unread.push({ part: 'dcs', reason: reasonOf(error) }),
    ),
    Promise.all(members.map((member) => readMember(member, parts, timeoutMs))),
  ]);
  return { dcs, members: read.map(({ member }) => member), unread: [...unread, ...read.flatMap((one) => one.unread)] };
}

async function readDcs(rest: HttpEndpoint, timeoutMs: number): Promise<DcsState> {
  const ask = async (path: string): Promise<unknown> =>
    parseAnswer((await get(rest, path, timeoutMs)).body, 'the REST API');
  const { members, pause, scheduled_switchover: switchover } = clusterSchema.parse(await ask('/cluster'));
  return {
    leader: members.find(({ role }) => LEADER_ROLES.includes(role))?.name ?? null,
    members: members.map(({ name, role, tags, ...others }) => ({
      ...{ name, role, tags },
      state: others.state,
      lagBytes: others.lag,
      scheduledRestart: others.scheduled_restart?.schedule ?? null,
      hasPendingRestart: others.pending_restart,
    })),
    isPaused: pause,
    scheduledSwitchover: switchover ?? null,
    config: mapping.parse(await ask('/config')),
  };
}

async function readMember(
  { name, connect }: MemberAccess,
  parts: readonly PartName[],
  timeoutMs: number,
): Promise<{ member: MemberReading; unread: Unread[] }> {
  const member: MemberReading = { name };
  const failures = new Map<PartName, unknown>();
  const wanted = new Set<PartName>(parts.includes('unlogged') ? ['server', 'databases', ...parts] : parts);
  const readParts = async (query: Query): Promise<void> => {
    for (const part of wanted) {
      if (part === 'unlogged') continue;
      await PARTS[part](query).then(
        (value) => Object.assign(member, { [part]: value }),
        (error: unknown) => failures.set(part, error),
      );
    }
  };
  const failure = await inSession(connect(), timeoutMs, readParts).catch((error: unknown) => error);
  // A copy, since a session that has timed out may still answer.
  const read = { ...member };
  const unread: Unread[] = [];
  if (wanted.has('unlogged') && read.server && read.databases) {
    const found: UnloggedRelation[][] = [];
    const queue = (read.server.inRecovery ? [] : read.databases).entries();
    const work = async (): Promise<void> => {
      for (const [index, database] of queue) {
        await inSession(connect(database), timeoutMs, (query) => readUnlogged(query, database, timeoutMs)).then(
          (relations) => (found[index] = relations),
          (error: unknown) => unread.push({ part: 'unlogged', member: name, database, reason: reasonOf(error) }),
        );
      }
    };
    await Promise.all(Array.from({ length: DATABASES_AT_ONCE }, work));
    read.unlogged = found.flat();
  }
  for (const part of parts.filter((one) => !(one in read)))
    unread.push({ part, member: name, reason: reasonOf(failure ?? failures.get(part) ?? [...failures.values()][0]) });
  return { member: read, unread };
}

/** Gives `work` a session, and ends that however late it opens. @throws after `timeoutMs`, and the session's errors. */
async function inSession<T>(
  opening: Promise<SqlSession>,
  timeoutMs: number,
  work: (query: Query) => Promise<T>,
): Promise<T> {
  const working = opening.then((session) =>
    work(async <Row>(text: string) => (await session.query(text)).rows as Row[]),
  );
  try {
    return await within(working, 'the reading', timeoutMs);
  } finally {
    void opening.then((session) => session.end()).catch(() => undefined);
  }
}

function reasonOf(error: unknown): string {
  return firstLine(messageOf(error));
}
