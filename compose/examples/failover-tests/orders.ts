import { setTimeout } from 'node:timers/promises';
import { Pool } from 'pg';

export const SCHEMA = 'CREATE TABLE orders (item text NOT NULL, request_id text UNIQUE)';
const INSERT = 'INSERT INTO orders VALUES ($1, $2) ON CONFLICT (request_id) DO NOTHING';

export function openPool(connectionString: string): Pool {
  const pool = new Pool({ connectionString, connectionTimeoutMillis: 2000, idleTimeoutMillis: 0 });
  // Idle sessions die with their server. Without a listener, that would end the process.
  pool.on('error', () => undefined);
  return pool;
}

export async function listOrders(pool: Pool): Promise<string[]> {
  const { rows } = await pool.query<{ item: string }>('SELECT item FROM orders ORDER BY item');
  return rows.map(({ item }) => item);
}

/** With a request id the retry is idempotent. Without one it is blind. */
export async function placeOrder(pool: Pool, item: string, requestId?: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await pool.query(INSERT, [item, requestId]);
      return;
    } catch (error) {
      if (attempt === 90) throw error;
      await setTimeout(1000);
    }
  }
}
