import { createHash } from 'node:crypto';
import { PgBoss } from 'pg-boss';
import { z } from 'zod';
import { EnvironmentError, messageOf } from '../../../core/errors.js';
import type { Campaign } from '../campaign.js';
import { alternateRounds } from '../schedule.js';
import { timeout } from '../../../core/timeouts.js';
import type { QueueAddress } from './address.js';
import { CampaignTables, SCHEMA as CAMPAIGNS_SCHEMA } from './tables.js';
import { connect } from '../../../core/libpq/client.js';
import { within } from '../../../core/wait.js';
import { requireNoSubscriber } from '../../../scenario/workload/subscribers.js';

/** pg-boss 12 cannot migrate the schema of its version 10, which had the name patroni_chaos_queue. */
const SCHEMA = 'patroni_chaos_jobs';

const taskSchema = z.object({ campaign: z.string(), cell: z.int(), round: z.int() });

/** A round of a campaign, in one of its cells (index). */
type TaskData = z.infer<typeof taskSchema>;

/** A round that a worker is to run. `retries`: how often one has begun it before, and died or given it back. */
export type Task = TaskData & { id: string; retries: number };

/** A worker that does not hold its round after this time has died, or has lost its way here. */
const TO_BE_HELD = '30 s';
/** For each round. Many, since a killed worker uses one too; a worker that can run none ends by itself. */
const RETRIES = 50;

/**
 * The rounds of all campaigns that wait for a worker, in pg-boss. `build` names the version of the harness and of its
 * images: a worker of another one has another queue, and takes none of these rounds.
 */
export class RoundQueue {
  private constructor(
    private readonly boss: PgBoss,
    readonly tables: CampaignTables,
    private readonly name: string,
  ) {}

  /** @throws EnvironmentError `QUEUE` if it cannot be reached, or its tables cannot be created; and as requireNoSubscriber. */
  static async open({ url, connection }: QueueAddress, build: string): Promise<RoundQueue> {
    const name = `rounds-${build}`;
    let boss: PgBoss | undefined;
    try {
      await requireSafeTables(connection);
      const { client, forPool } = await connect(connection, { ...deadlines(), application_name: SCHEMA });
      await within(client.end(), 'the end of a session', timeout('answer'));
      boss = new PgBoss({ ...forPool, schema: SCHEMA, schedule: false, max: 2 });
      // Its maintenance tries again by itself.
      boss.on('error', () => undefined);
      await boss.start();
      await boss.createQueue(name, { retryLimit: RETRIES, expireInSeconds: 3600 });
      return new RoundQueue(boss, await CampaignTables.open(boss.getDb()), name);
    } catch (error) {
      await boss?.stop({ graceful: false }).catch(() => undefined);
      if (error instanceof EnvironmentError && error.code === 'TABLE_PUBLISHED') throw error;
      throw new EnvironmentError(`cannot use the queue at ${url}: ${messageOf(error)}`, {
        code: 'QUEUE',
        cause: error,
        hint: 'It needs a role that may create schemas there. The password comes from PGPASSWORD or ~/.pgpass.',
      });
    }
  }

  /** Adds the missing rounds of a campaign. Adding one again changes nothing. */
  async add(id: string, campaign: Campaign): Promise<void> {
    const tasks = alternateRounds(campaign).map((one) => ({ campaign: id, ...one }));
    const jobs = tasks.map((data, index) => ({ id: idOf(data), data, priority: -index }));
    if (jobs.length > 0) await this.boss.insert(this.name, jobs);
  }

  /** The next round; null: none waits. @throws the error of the queue's database. */
  async take(): Promise<Task | null> {
    const [job] = await this.boss.fetch(this.name, { includeMetadata: true });
    return job ? { id: job.id, retries: job.retryCount, ...taskSchema.parse(job.data) } : null;
  }

  /** Also where the round was given to others meanwhile: its result is there. */
  async finish({ id }: Task): Promise<void> {
    await this.boss.getDb().executeSql(
      `UPDATE ${SCHEMA}.job SET state = 'completed', completed_on = now()
       WHERE name = $1 AND id = $2 AND state < 'completed'`,
      [this.name, id],
    );
  }

  /** Another worker gets the round. It is the last one now: the worker that gives it back would take it again. */
  async giveBack({ id }: Task, reason: string): Promise<void> {
    await this.boss.getDb().executeSql(
      `UPDATE ${SCHEMA}.job SET priority = (SELECT min(priority) - 1 FROM ${SCHEMA}.job WHERE name = $1)
       WHERE name = $1 AND id = $2`,
      [this.name, id],
    );
    await this.boss.fail(this.name, id, { message: reason });
  }

  /**
   * No worker gets the round any more, and `errorOf` has the reason. But where its cell has results, some hosts can run
   * it: then it is only given back.
   */
  async giveUp(task: Task, reason: string): Promise<void> {
    await this.boss.getDb().executeSql(
      `UPDATE ${SCHEMA}.job AS mine SET retry_limit = retry_count
       WHERE name = $1 AND id = $2 AND NOT EXISTS (
         SELECT FROM ${SCHEMA}.job
         WHERE name = $1 AND state = 'completed' AND data - 'round' = mine.data - 'round')`,
      [this.name, task.id],
    );
    await this.giveBack(task, reason);
  }

  /** Gives others the rounds of workers that are gone: the locks of those are free. */
  async takeFromTheDead(): Promise<void> {
    const { rows } = await this.boss.getDb().executeSql(
      `SELECT id FROM ${SCHEMA}.job
       WHERE name = $1 AND state = 'active' AND started_on < now() - interval '${TO_BE_HELD}'
         AND pg_postmaster_start_time() < now() - interval '${TO_BE_HELD}'
         AND pg_try_advisory_xact_lock(${lockOf('id::text')})`,
      [this.name],
    );
    const ids = (rows as { id: string }[]).map(({ id }) => id);
    if (ids.length > 0) await this.boss.fail(this.name, ids);
  }

  /** Whether a worker has a round, of whichever campaign. */
  async isWorkedOn(): Promise<boolean> {
    const { rows } = await this.boss
      .getDb()
      .executeSql(`SELECT id FROM ${SCHEMA}.job WHERE name = $1 AND state = 'active' LIMIT 1`, [this.name]);
    return rows.length > 0;
  }

  /** Why a round of these campaigns failed for good (`failed`), or on its last worker (`retry`); null: none did. */
  async errorOf(ids: readonly string[], state: 'failed' | 'retry'): Promise<string | null> {
    const { rows } = await this.boss.getDb().executeSql(
      `SELECT coalesce(output->>'message', 'its workers died') AS reason FROM ${SCHEMA}.job
       WHERE name = $1 AND data->>'campaign' = ANY ($2::text[]) AND state = $3 LIMIT 1`,
      [this.name, ids, state],
    );
    const [failed] = rows as { reason: string }[];
    return failed?.reason ?? null;
  }

  /** Removes the rounds of campaigns that no worker has begun, and those that are done. */
  async withdraw(ids: readonly string[]): Promise<void> {
    await this.boss.getDb().executeSql(
      `DELETE FROM ${SCHEMA}.job
       WHERE name = $1 AND data->>'campaign' = ANY ($2::text[]) AND state <> 'active'`,
      [this.name, ids],
    );
  }

  async close(): Promise<void> {
    await this.boss.stop({ graceful: false }).catch(() => undefined);
  }
}

/** For the connections to a queue whose host may vanish without a word. A result has some MB. */
function deadlines() {
  return { connectionTimeoutMillis: timeout('answer'), query_timeout: timeout('queueAnswer'), keepAlive: true };
}

/** The key of the advisory lock of a job; `id` is an SQL expression. */
export function lockOf(id: string): string {
  return `hashtextextended(${id}, 0)`;
}

/** The same round always has the same id: a campaign that is taken up again does not add it twice. */
function idOf({ campaign, cell, round }: TaskData): string {
  const hex = createHash('sha256').update(`${campaign} ${cell} ${round}`).digest('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), `4${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    '-',
  );
}

function requireSafeTables(connection: QueueAddress['connection']): Promise<void> {
  return requireNoSubscriber({
    database: connection.database,
    schemas: [SCHEMA, CAMPAIGNS_SCHEMA],
    query: async (text, database) => {
      const { client } = await connect({ ...connection, database }, { ...deadlines(), application_name: SCHEMA });
      try {
        return (await client.query<object>(text)).rows;
      } finally {
        await within(client.end(), 'the end of a session', timeout('answer'));
      }
    },
    describeChoice: () => 'Name it in the URL of --queue.',
  });
}
