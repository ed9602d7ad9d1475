import type pg from 'pg';
import { Client } from './libpq/client.js';

/** One query in a session of its own. @throws the server's or the driver's error. */
export async function queryOnce<Row extends pg.QueryResultRow>(
  config: pg.ClientConfig,
  text: string,
  values: unknown[] = [],
): Promise<Row[]> {
  const session = new ReopeningSession(config);
  try {
    return await session.query<Row>(text, values);
  } finally {
    await session.close();
  }
}

/** A session that is opened when it is first needed, and again after a failure. */
export class ReopeningSession {
  private client: Promise<pg.Client> | null = null;

  constructor(private readonly config: pg.ClientConfig) {}

  /** @throws the server's or the driver's error. */
  async query<Row extends pg.QueryResultRow>(text: string, values: unknown[] = []): Promise<Row[]> {
    try {
      const client = await (this.client ??= this.open());
      return (await client.query<Row>(text, values)).rows;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    const { client } = this;
    this.client = null;
    // It may still be connecting.
    await client?.then((open) => open.end()).catch(() => undefined);
  }

  private async open(): Promise<pg.Client> {
    const client = new Client(this.config);
    await client.connect();
    return client;
  }
}
