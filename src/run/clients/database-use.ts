import { randomInt } from 'node:crypto';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import { dial } from '../../scenario/workload/dial.js';
import type { Session, SessionTarget } from '../../scenario/workload/session.js';
import { withPatience } from '../load/targets.js';
import { followsRequests, PROMISING_CHANCE, type Trial } from './follows-requests.js';

/** All that a service gets before it has shown any use of the cluster. The last three can only confirm a use. */
const REQUESTS = 10;
const CONFIRMING = 3;
const PAUSES_PER_REQUEST = 5;
/** How long activity may lag behind an answer. It grows while nothing shows: PostgreSQL 14 counts up to 500 ms late. */
const LAG_MS = { first: 50, most: 800 };

/**
 * Each row is a kind of activity, with a value that changes when it occurs. Statements are told apart by their client
 * and their text. The counters show short sessions; `sessions` exists since PostgreSQL 14.
 */
const ACTIVITY = `WITH started AS (
    SELECT pid || ' ' || query_start AS mark, concat_ws(' ', usename, datname, application_name, client_addr) AS client,
      md5(regexp_replace(query, $$'[^']*'|[0-9]+$$, '', 'g')) AS shape
    FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND application_name NOT ILIKE 'patroni%' AND query_start IS NOT NULL)
  SELECT client AS kind, mark FROM started
  UNION ALL SELECT client || ' ' || shape, mark FROM started
  UNION ALL SELECT 'transactions', txid_snapshot_xmax(txid_current_snapshot())::text WHERE NOT pg_is_in_recovery()
  UNION ALL SELECT 'sessions ' || datname, to_jsonb(d) ->> 'sessions' FROM pg_stat_database AS d WHERE datid <> 0
  UNION ALL SELECT 'table ' || relid, (n_tup_ins + n_tup_upd + n_tup_del + seq_scan + coalesce(idx_scan, 0))::text
    FROM pg_stat_user_tables WHERE schemaname NOT LIKE 'patroni_chaos%'`;

interface Member {
  session: Session;
  /** The rows of its latest answer. */
  seen: ReadonlySet<string>;
}

interface Pace {
  waitMs: number;
  /** The shortest pause between two requests. */
  intervalMs: number;
  signal: AbortSignal;
  isOver: () => boolean;
}

/** Tells whether a service's requests reach the cluster. Use it before the load begins. */
export class DatabaseUse {
  private lastError: unknown;

  private constructor(private readonly members: readonly Member[]) {}

  /** A member that takes no session is left out: the run's own checks report it. */
  static async open(targets: readonly SessionTarget[]): Promise<DatabaseUse> {
    const dialled = await Promise.allSettled(targets.map(connect));
    return new DatabaseUse(
      dialled.flatMap((one) => (one.status === 'fulfilled' ? [{ session: one.value, seen: new Set() }] : [])),
    );
  }

  /**
   * Sends a few requests, and returns true as soon as some activity has followed them. The waits between them double, so
   * that a service that connects late has `waitMs` for that, while one that writes elsewhere gets no more requests for it.
   * @throws EnvironmentError `CLIENT_FAILED` if it sees no use, and a member has stopped answering.
   */
  async observe(request: () => Promise<unknown>, pace: Pace): Promise<boolean> {
    const { waitMs, intervalMs, signal, isOver } = pace;
    const trials: Trial[] = [];
    let lagMs = LAG_MS.first;
    for (let left = REQUESTS; left > 0 && !isOver(); left--) {
      const isPromising = followsRequests(trials, PROMISING_CHANCE);
      if (!isPromising && left <= CONFIRMING) break;
      if (!isPromising && trials.length > 0) lagMs = Math.min(2 * lagMs, LAG_MS.most);
      const longMs = isPromising ? 0 : waitMs / 2 ** (left - CONFIRMING) - PAUSES_PER_REQUEST * lagMs;
      // At a steady pace, the requests could keep step with an agent, or with those to another service.
      await sleep(Math.max(intervalMs - PAUSES_PER_REQUEST * lagMs, longMs, 0) + randomInt(4 * lagMs), signal);
      trials.push(await this.tryOnce(request, lagMs, signal));
      if (followsRequests(trials)) return true;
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

  private async tryOnce(request: () => Promise<unknown>, lagMs: number, signal: AbortSignal): Promise<Trial> {
    await this.readNew();
    const startMs = performance.now();
    await request();
    await sleep(lagMs, signal);
    const lengthMs = performance.now() - startMs;
    const withRequest = await this.readNew();
    const without: Set<string>[] = [];
    while (without.length < PAUSES_PER_REQUEST) {
      await sleep(lengthMs, signal);
      without.push(await this.readNew());
    }
    return { withRequest, without };
  }

  /** The kinds of activity since the last reading. A replica that restarts must not hide what the other members show. */
  private async readNew(): Promise<Set<string>> {
    const readings = this.members.map(async (member) => {
      try {
        const rows = await member.session.query<{ kind: string; mark: string | null }>({ text: ACTIVITY, values: [] });
        const { seen } = member;
        member.seen = new Set(rows.map(({ kind, mark }) => `${kind} ${mark}`));
        return rows.filter(({ kind, mark }) => !seen.has(`${kind} ${mark}`)).map(({ kind }) => kind);
      } catch (error) {
        this.lastError = error;
        return [];
      }
    });
    return new Set((await Promise.all(readings)).flat());
  }
}

function connect(member: SessionTarget): Promise<Session> {
  return dial({ ...withPatience(member), hosts: [member], targetSessionAttrs: 'any', isBalanced: false });
}
