import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { retry, sleep } from '../../core/wait.js';
import type { ClientRead } from '../../history/client.js';
import type { ServiceKeys } from '../../scenario/clients/service/schema.js';
import { dial } from '../../scenario/workload/dial.js';
import type { SessionTarget } from '../../scenario/workload/session.js';
import type { Clock } from '../../core/clock.js';
import { withPatience } from '../load/targets.js';

/** Finds each number that `takeId` returns, also as a part of a text such as "order-1234567890". */
export const ID_PATTERN = '[12][0-9]{9}(?![0-9])';

const POLL_MS = 500;
/** A slow query is repeated so rarely that it does not become a load of its own. */
const PAUSE_PER_QUERY_MS = 4;
/** Any queue takes a moment. Only a longer delay is reported. */
const NOTABLE_DELAY_MS = 1000;

export type StoredIds = Pick<ClientRead, 'present' | 'duplicated' | 'message'>;

/** Follows which of a service's acknowledged writes have arrived in the database, and how late. */
export class StoredRows {
  /** By id: when the write was acknowledged, and when its row was last seen to be missing. */
  private readonly awaited = new Map<number, { acknowledgedMs: number; missingMs: number }>();
  private longestDelayMs = 0;
  private pauseMs = POLL_MS;

  constructor(
    private readonly clock: Pick<Clock, 'now'>,
    private readonly read: (ids: readonly number[]) => Promise<StoredIds>,
  ) {}

  get lateMs(): number | undefined {
    return this.longestDelayMs < NOTABLE_DELAY_MS ? undefined : this.longestDelayMs;
  }

  expect(id: number): void {
    const nowMs = this.clock.now();
    this.awaited.set(id, { acknowledgedMs: nowMs, missingMs: nowMs });
  }

  /** Looks for the awaited rows until `isDone`, which learns whether a row is still missing. */
  async follow(isDone: (isMissing: boolean) => boolean, signal: AbortSignal): Promise<void> {
    for (;;) {
      const hasRead = await this.look();
      // The last read reports a query that fails.
      if (isDone(hasRead && this.awaited.size > 0)) return;
      await sleep(this.pauseMs, signal);
    }
  }

  private async look(): Promise<boolean> {
    const askedMs = this.clock.now();
    const asked = [...this.awaited];
    const { present } = await this.read(asked.map(([id]) => id));
    this.pauseMs = Math.max(POLL_MS, PAUSE_PER_QUERY_MS * (this.clock.now() - askedMs));
    if (!present) return false;
    const arrived = new Set(present);
    for (const [id, row] of asked) {
      if (!arrived.has(id)) row.missingMs = askedMs;
      else {
        this.longestDelayMs = Math.max(this.longestDelayMs, row.missingMs - row.acknowledgedMs);
        this.awaited.delete(id);
      }
    }
    return true;
  }
}

/** Runs a service's `stored` query on the primary among `members`, and finds `ids` in its result. Never rejects. */
export async function readStoredIds(
  service: ServiceKeys,
  [first, ...others]: readonly SessionTarget[],
  ids: readonly number[],
): Promise<StoredIds> {
  if (!first) return { message: 'the cluster has no member' };
  try {
    const rows = await countStoredIds(service, [first, ...others], ids);
    const duplicated = rows.filter(({ times }) => times > 1);
    return { present: rows.map(({ id }) => id), duplicated: duplicated.map(({ id }) => id) };
  } catch (error) {
    return { message: messageOf(error) };
  }
}

async function countStoredIds(
  { stored = '', database }: ServiceKeys,
  members: [SessionTarget, ...SessionTarget[]],
  ids: readonly number[],
): Promise<{ id: number; times: number }[]> {
  const [login] = members;
  const onPrimary = { hosts: members, targetSessionAttrs: 'read-write', isBalanced: false } as const;
  const target = { ...withPatience(login), ...onPrimary, database: database ?? login.database };
  const limitMs = timeout('finalRead');
  const session = await retry('a session on the leader', () => dial({ ...target, statementTimeoutMs: limitMs }));
  // The server counts, since the table may be large.
  const query = stored.replace(/;\s*(--[^'\n]*\s*)?$/, '');
  const text = `SELECT found.id::integer, count(*)::integer AS times
    FROM (\n${query}\n) AS stored (patroni_chaos_id),
      substring(patroni_chaos_id::text FROM '${ID_PATTERN}') AS found (id)
    WHERE found.id = ANY ($1::text[]) GROUP BY found.id ORDER BY 1`;
  try {
    await session.script(`BEGIN READ ONLY; SET LOCAL statement_timeout = ${Math.ceil(limitMs)}`);
    return await session.query<{ id: number; times: number }>({ text, values: [ids.map(String)] });
  } finally {
    session.drop();
  }
}
