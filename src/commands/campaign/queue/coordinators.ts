import { connect } from '../../../core/libpq/client.js';
import { timeout } from '../../../core/timeouts.js';
import { sleep } from '../../../core/wait.js';
import type { QueueAddress } from './address.js';
import { lockOf, type RoundQueue } from './round-queue.js';
import { SCHEMA, type CampaignTables } from './tables.js';

/** A lock that is free for this long belongs to a dead process. A broken session is opened again after a second. */
const AGAIN_MS = 5000;

/**
 * The id, at the queue, of a run that is never resumed. It names its coordinator, which holds the lock of that name
 * while it lives (`holdRound`). The id of a campaign begins with its scenario, which has no colon.
 */
export function idOfRun(coordinator: string, job: string | number): string {
  return `run:${coordinator}:${job}`;
}

/** The runs whose coordinator does not hold its lock. @throws the errors of `pg` */
export async function abandonedRuns({ connection }: QueueAddress): Promise<string[]> {
  const deadline = timeout('answer');
  const { client } = await connect(connection, { connectionTimeoutMillis: deadline, query_timeout: deadline });
  try {
    const { rows } = await client.query<{ id: string }>(
      `SELECT id FROM ${SCHEMA}.campaigns
       WHERE id LIKE 'run:%' AND pg_try_advisory_xact_lock(${lockOf(`split_part(id, ':', 2)`)})`,
    );
    return rows.map(({ id }) => id);
  } finally {
    await client.end().catch(() => undefined);
  }
}

/**
 * Removes the runs that `list` finds twice, so that no worker runs them for nothing. Returns how many. Campaigns stay,
 * since they can be resumed.
 */
export async function removeAbandoned(
  queue: Pick<RoundQueue, 'withdraw'> & { readonly tables: Pick<CampaignTables, 'removeCampaigns'> },
  list: () => Promise<string[]>,
  { signal, againMs = AGAIN_MS }: { signal: AbortSignal; againMs?: number },
): Promise<number> {
  const found = await list();
  if (found.length === 0) return 0;
  await sleep(againMs, signal);
  const dead = (await list()).filter((id) => found.includes(id));
  await queue.withdraw(dead);
  await queue.tables.removeCampaigns(dead);
  return dead.length;
}
