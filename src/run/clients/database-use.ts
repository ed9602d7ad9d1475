import { EnvironmentError, messageOf } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import { dial } from '../../scenario/workload/dial.js';
import type { Session, SessionTarget } from '../../scenario/workload/session.js';
import { withPatience } from '../load/targets.js';

/** All that a service gets before it has shown any use of the cluster. */
const REQUESTS = 10;
/** Fewer new sessions may be those of any other program, or our own. */
const LEAST_SESSIONS = 4;
/** A backend reports its session a moment after it has answered. */
const REPORT_MS = 50;

const OF_CLIENTS = `FROM pg_stat_activity WHERE backend_type = 'client backend' AND application_name NOT ILIKE 'patroni%'`;

/** The column `sessions` exists since PostgreSQL 14. Without `track_activities`, an open session is all that shows. */
const ACTIVITY = `SELECT
  (SELECT coalesce(sum((to_jsonb(d) ->> 'sessions')::float8), 0) FROM pg_stat_database AS d) AS sessions,
  (SELECT coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del + seq_scan + coalesce(idx_scan, 0)), 0)::float8
    FROM pg_stat_user_tables WHERE schemaname NOT LIKE 'patroni_chaos%') AS "tableUses",
  coalesce(extract(epoch FROM max(query_start) FILTER (WHERE pid <> ALL ($1)))::float8, 0) AS "lastStatement",
  coalesce(extract(epoch FROM max(query_start) FILTER (WHERE pid = ANY ($1)))::float8, 0) AS "lastOfOthers",
  count(*) FILTER (WHERE pid <> ALL ($1) AND state = 'disabled') > 0 AS "hasUntracked"
  ${OF_CLIENTS}`;

interface Activity {
  sessions: number;
  tableUses: number;
  lastStatement: number;
  lastOfOthers: number;
  hasUntracked: boolean;
}

interface Member {
  session: Session;
  /** The backends that are known to serve other programs. */
  otherPids: number[];
  /** Its latest answer. */
  activity?: Activity | undefined;
}

interface Pace {
  waitMs: number;
  /** The shortest pause between two requests. */
  intervalMs: number;
  signal: AbortSignal;
  isOver: () => boolean;
}

/** Tells whether a service uses the cluster. Open it before the service starts, and before the load. */
export class DatabaseUse {
  private lastError: unknown;

  private constructor(private readonly members: readonly Member[]) {}

  /** A member that takes no session is left out: the run's own checks report it. */
  static async open(targets: readonly SessionTarget[]): Promise<DatabaseUse> {
    const dialled = await Promise.allSettled(targets.map(connect));
    return new DatabaseUse(
      dialled.flatMap((one) => (one.status === 'fulfilled' ? [{ session: one.value, otherPids: [] }] : [])),
    );
  }

  /** Takes the sessions that exist now for those of other programs. */
  async ignorePresentSessions(): Promise<void> {
    for (const member of this.members) {
      const rows = await member.session.query<{ pid: number }>({ text: `SELECT pid ${OF_CLIENTS}`, values: [] });
      member.otherPids = rows.map(({ pid }) => pid);
    }
  }

  /**
   * Sends a few requests, and returns true as soon as a member shows a use. The pauses double, so that a service that
   * connects late has `waitMs` for that, while one that writes elsewhere gets no more requests for it.
   * @throws EnvironmentError `CLIENT_FAILED` if it sees no use, and a member has stopped answering.
   */
  async observe(request: () => Promise<unknown>, { waitMs, intervalMs, signal, isOver }: Pace): Promise<boolean> {
    const first = await this.read();
    let newSessions = 0;
    for (let left = REQUESTS; left > 0 && !isOver(); left--) {
      await sleep(Math.max(intervalMs, waitMs / 2 ** left), signal);
      const before = await this.read();
      await request();
      await sleep(REPORT_MS, signal);
      const after = await this.read();
      // Only around a request, since health checks would add up over the pauses.
      newSessions += countSessions(after) - countSessions(before);
      if (newSessions >= LEAST_SESSIONS || after.some((now, index) => showsUse(first[index], now))) return true;
    }
    if (this.lastError === undefined) return false;
    throw new EnvironmentError(`cannot tell whether the service uses the test cluster: ${messageOf(this.lastError)}`, {
      code: 'CLIENT_FAILED',
      cause: this.lastError,
    });
  }

  close(): void {
    for (const { session } of this.members) session.drop();
  }

  /** A replica that restarts must not hide what the other members show. */
  private read(): Promise<(Activity | undefined)[]> {
    const readings = this.members.map(async (member) => {
      try {
        [member.activity] = await member.session.query<Activity>({ text: ACTIVITY, values: [member.otherPids] });
      } catch (error) {
        this.lastError = error;
      }
      return member.activity;
    });
    return Promise.all(readings);
  }
}

function connect(member: SessionTarget): Promise<Session> {
  return dial({ ...withPatience(member), hosts: [member], targetSessionAttrs: 'any', isBalanced: false });
}

function countSessions(members: readonly (Activity | undefined)[]): number {
  return members.reduce((sum, activity) => sum + (activity?.sessions ?? 0), 0);
}

/** The tables' counters show a service whose sessions are short, unless another program is at work too. */
function showsUse(first: Activity | undefined, now: Activity | undefined): boolean {
  if (!first || !now) return false;
  const isAlone = now.lastOfOthers <= first.lastOfOthers;
  return now.hasUntracked || now.lastStatement > first.lastStatement || (isAlone && now.tableUses > first.tableUses);
}
