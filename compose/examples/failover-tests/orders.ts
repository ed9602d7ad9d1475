import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { Pool } from 'pg';

/** Each bug takes one fix away, so that you can see its test fail: `BUGS=blind-retry npm test -- orders`. */
const hasBug = (name: string) => (process.env['BUGS'] ?? '').split(',').includes(name);

export const SCHEMA = 'DROP TABLE IF EXISTS orders; CREATE TABLE orders (item text NOT NULL, request_id text UNIQUE)';
const INSERT = 'INSERT INTO orders VALUES ($1, $2) ON CONFLICT (request_id) DO NOTHING';

export function openPool(connectionString: string): Pool {
  const pool = new Pool({
    connectionString,
    connectionTimeoutMillis: 5000,
    idleTimeoutMillis: 60_000,
    // A dead server sends no error, and cannot enforce statement_timeout. Only the client can end the wait.
    query_timeout: hasBug('no-timeout') ? 0 : 10_000,
  });
  // Sessions die with their server. Without these listeners, that would end the process.
  pool.on('error', () => undefined);
  pool.on('connect', (client) => client.on('error', () => undefined));
  return pool;
}

export async function listOrders(pool: Pool): Promise<string[]> {
  const { rows } = await pool.query<{ item: string }>('SELECT item FROM orders ORDER BY item');
  return rows.map(({ item }) => item);
}

export async function placeOrder(pool: Pool, item: string): Promise<void> {
  // An attempt that failed may have committed all the same. With one id for all attempts, only the first counts.
  const requestId = hasBug('blind-retry') ? null : randomUUID();
  for (let attempt = 1; ; attempt += 1) {
    try {
      await insertOrder(pool, item, requestId);
      return;
    } catch (error) {
      if (attempt === 300 || pool.ending) throw error;
      await setTimeout(500);
    }
  }
}

async function insertOrder(pool: Pool, item: string, requestId: string | null): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query(INSERT, [item, requestId]);
    client.release();
  } catch (error) {
    // A session on a demoted node looks healthy, and refuses every write. `release(true)` closes it.
    client.release(!hasBug('kept-session'));
    throw error;
  }
}
