import type { Db } from 'pg-boss';
import { z } from 'zod';
import {
  campaignSchema,
  hostFactsSchema,
  roundSchema,
  type Campaign,
  type HostFacts,
  type Round,
} from '../campaign.js';
import { upgradeCampaign } from '../upgrade.js';

/** Our tables stand beside those of pg-boss. */
export const SCHEMA = 'patroni_chaos_campaigns';

// The lock: two that create a schema at once would fail.
const CREATE = `
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('${SCHEMA}'));
CREATE SCHEMA IF NOT EXISTS ${SCHEMA};
CREATE TABLE IF NOT EXISTS ${SCHEMA}.campaigns (
  id text PRIMARY KEY,
  record jsonb NOT NULL,
  scenario text NOT NULL,
  keep_all boolean NOT NULL
);
ALTER TABLE ${SCHEMA}.campaigns ADD COLUMN IF NOT EXISTS argument text NOT NULL DEFAULT '';
ALTER TABLE ${SCHEMA}.campaigns ADD COLUMN IF NOT EXISTS job jsonb;
CREATE TABLE IF NOT EXISTS ${SCHEMA}.rounds (
  campaign text NOT NULL,
  cell integer NOT NULL,
  round integer NOT NULL,
  worker text NOT NULL,
  result jsonb NOT NULL,
  files bytea NOT NULL,
  PRIMARY KEY (campaign, cell, round)
);
CREATE TABLE IF NOT EXISTS ${SCHEMA}.hosts (
  campaign text NOT NULL,
  host text NOT NULL,
  facts jsonb NOT NULL,
  PRIMARY KEY (campaign, host)
);
COMMIT`;

const jobSchema = z.object({ loopShare: z.number().optional(), reproduce: z.string().optional() });

/** What a worker has to know of a campaign. */
export interface StoredCampaign {
  campaign: Campaign;
  /** The text of its scenario, with the secrets. */
  scenario: string;
  /** The scenario as it is given on the command line where the campaign was started. */
  argument: string;
  /** Every round sends its whole run directory, and not only those that are red or odd. */
  keepAll: boolean;
  /** Of a single job, in place of what a round derives from its campaign. */
  job?: z.infer<typeof jobSchema> | undefined;
}

/** A finished round on its way to the campaign's directory. */
export interface Delivery {
  /** Its id at the queue. */
  campaign: string;
  /** Index in the campaign's cells. */
  cell: number;
  round: Round;
  worker: string;
  /** Its run directory, or its reports, as a compressed archive. */
  files: Buffer;
}

const rowSchema = z.object({
  campaign: z.string(),
  cell: z.int(),
  worker: z.string(),
  result: z.object({ round: roundSchema }),
  files: z.instanceof(Buffer),
});

/** The tables of campaigns and of their results. All functions throw the errors of `pg`. */
export class CampaignTables {
  private constructor(private readonly db: Db) {}

  /** Creates the tables on demand. */
  static async open(db: Db): Promise<CampaignTables> {
    await db.executeSql(CREATE, []);
    return new CampaignTables(db);
  }

  /** Rounds that ended with an error of the harness are removed: a campaign that is taken up again repeats them. */
  async addCampaign(id: string, { campaign, scenario, argument, keepAll, job }: StoredCampaign): Promise<void> {
    const record = { ...campaign, cells: campaign.cells.map((cell) => ({ ...cell, rounds: [] })) };
    await this.db.executeSql(
      `INSERT INTO ${SCHEMA}.campaigns (id, record, scenario, argument, keep_all, job) VALUES ($1, $2, $3, $4, $5, $6)
       ON CONFLICT (id) DO UPDATE
       SET record = excluded.record, argument = excluded.argument, keep_all = excluded.keep_all`,
      [id, JSON.stringify(record), scenario, argument, keepAll, job ?? null],
    );
    await this.db.executeSql(
      `DELETE FROM ${SCHEMA}.rounds WHERE campaign = $1 AND result->'round'->>'verdict' = 'error'`,
      [id],
    );
  }

  async campaign(id: string): Promise<StoredCampaign | null> {
    const { rows } = await this.db.executeSql(`SELECT * FROM ${SCHEMA}.campaigns WHERE id = $1`, [id]);
    const [row] = rows as { record: unknown; scenario: string; argument: string; keep_all: boolean; job: unknown }[];
    if (!row) return null;
    const { record, scenario, argument, keep_all: keepAll } = row;
    const job = jobSchema.nullish().parse(row.job) ?? undefined;
    return { campaign: campaignSchema.parse(upgradeCampaign(record)), scenario, argument, keepAll, job };
  }

  /** A round counts once, however many workers have run it: the first result stays. Too late is no error. */
  async addRound({ campaign, cell, round, worker, files }: Delivery): Promise<void> {
    await this.db.executeSql(
      `INSERT INTO ${SCHEMA}.rounds SELECT $1::text, $2::int, $3::int, $4::text, $5::jsonb, $6::bytea
       WHERE EXISTS (SELECT FROM ${SCHEMA}.campaigns WHERE id = $1) ON CONFLICT DO NOTHING`,
      [campaign, cell, round.round, worker, JSON.stringify({ round }), files],
    );
  }

  /** Results of some campaigns that are not among `known`, which are "campaign/cell/round". */
  async rounds(ids: readonly string[], known: readonly string[]): Promise<Delivery[]> {
    const { rows } = await this.db.executeSql(
      `SELECT campaign, cell, worker, result, files FROM ${SCHEMA}.rounds
       WHERE campaign = ANY ($1::text[]) AND campaign || '/' || cell || '/' || round <> ALL ($2::text[])
       ORDER BY campaign, cell, round LIMIT 20`,
      [ids, known],
    );
    return rows.map((row) => {
      const { result, ...rest } = rowSchema.parse(row);
      return { ...rest, round: result.round };
    });
  }

  /** What a host has measured of itself for a campaign; null if it has not. */
  async hostFacts(campaign: string, host: string): Promise<HostFacts | null> {
    const query = `SELECT facts FROM ${SCHEMA}.hosts WHERE campaign = $1 AND host = $2`;
    const { rows } = await this.db.executeSql(query, [campaign, host]);
    const [row] = rows as { facts: unknown }[];
    return row ? hostFactsSchema.parse(row.facts) : null;
  }

  async addHostFacts(campaign: string, facts: HostFacts): Promise<void> {
    await this.db.executeSql(
      `INSERT INTO ${SCHEMA}.hosts SELECT $1::text, $2::text, $3::jsonb
       WHERE EXISTS (SELECT FROM ${SCHEMA}.campaigns WHERE id = $1) ON CONFLICT DO NOTHING`,
      [campaign, facts.host, JSON.stringify(facts)],
    );
  }

  async removeCampaigns(ids: readonly string[]): Promise<void> {
    await this.db.executeSql(`DELETE FROM ${SCHEMA}.rounds WHERE campaign = ANY ($1::text[])`, [ids]);
    await this.db.executeSql(`DELETE FROM ${SCHEMA}.hosts WHERE campaign = ANY ($1::text[])`, [ids]);
    await this.db.executeSql(`DELETE FROM ${SCHEMA}.campaigns WHERE id = ANY ($1::text[])`, [ids]);
  }
}
