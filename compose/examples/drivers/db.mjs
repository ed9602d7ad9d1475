// db.mjs; needs `npm install pg`.
import pg from 'pg';

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 5000,
});
// Without these two listeners, a broken connection ends the process.
pool.on('error', (error) => process.stderr.write(`idle connection: ${error.message}\n`));
pool.on('connect', (client) => client.on('error', () => undefined));

/**
 * Usage: await transaction((client) => client.query('INSERT …'));
 * @template T
 * @param {(client: pg.PoolClient) => Promise<T>} work
 */
export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    // Closes the connection, which may be dead or read-only. A timeout leaves it open.
    client.release(true);
    throw error;
  }
}
