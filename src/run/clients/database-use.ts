import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { dial } from '../../scenario/workload/dial.js';
import type { Session, SessionTarget } from '../../scenario/workload/session.js';
import { withPatience } from '../load/targets.js';

/** A cache that expires sooner than these requests take counts as use. */
const REQUESTS = 10;
/** Fewer new sessions may be those of any other program, or our own. */
const LEAST_SESSIONS = 4;

/** The column `sessions` exists since PostgreSQL 14. It shows a service that connects anew for each request. */
const ACTIVITY = `SELECT current_setting('track_activities')::boolean AS "isTracked",
  (SELECT sum((to_jsonb(d) ->> 'sessions')::float8) FROM pg_stat_database AS d) AS sessions,
  (SELECT extract(epoch FROM max(query_start))::float8 FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND application_name NOT ILIKE 'patroni%') AS "lastStatement"`;

interface Activity {
  isTracked: boolean;
  sessions: number | null;
  lastStatement: number | null;
}

/**
 * Whether any member gets a statement while a service answers some requests; undefined if that cannot be told.
 * `request` sends one, and returns whether it succeeded. Call it before the load begins.
 */
export async function observeDatabaseUse(
  members: readonly SessionTarget[],
  request: () => Promise<boolean>,
): Promise<boolean | undefined> {
  const dialled = await Promise.allSettled(members.map(connect));
  const sessions = dialled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  try {
    const before = await readActivity(sessions);
    if (!before || sessions.length < members.length) return undefined;
    for (let sent = 0; sent < REQUESTS; sent++) {
      const after = (await request()) && (await readActivity(sessions));
      if (!after) return undefined;
      if (after.some((activity, index) => hasGrown(before[index], activity))) return true;
    }
    return before.every(({ isTracked, sessions: count }) => isTracked && count !== null) ? false : undefined;
  } finally {
    for (const session of sessions) session.drop();
  }
}

function connect(member: SessionTarget): Promise<Session> {
  return dial({ ...withPatience(member), hosts: [member], targetSessionAttrs: 'any', isBalanced: false });
}

/** Undefined if a member does not answer. The run's own checks report such a member. */
async function readActivity(sessions: readonly Session[]): Promise<Activity[] | undefined> {
  const rows = Promise.all(sessions.map((session) => session.query<Activity>({ text: ACTIVITY, values: [] })));
  return within(rows, 'the activity of the members', timeout('answer')).then(
    (all) => all.flat(),
    () => undefined,
  );
}

function hasGrown(before: Activity | undefined, after: Activity): boolean {
  const newSessions = (after.sessions ?? 0) - (before?.sessions ?? 0);
  return (after.lastStatement ?? 0) > (before?.lastStatement ?? 0) || newSessions >= LEAST_SESSIONS;
}
