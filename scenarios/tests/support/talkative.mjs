// An HTTP service that prints its secrets, and sends one in a statement that fails.
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, PAYMENT_KEY, PORT } = process.env;
process.stdout.write(`cache at redis://default:canaryredis@cache.invalid:6379
mail login: password=canarymail
paying with ${PAYMENT_KEY} for ${DATABASE_URL}
`);
const pool = new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 5000 });
pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
await pool.query("SELECT missing WHERE 'canarystatement' = ''").catch(() => undefined);
createServer((request, response) => {
  process.stdout.write(`${request.url}\n`);
  pool.query('SELECT txid_current()').then(
    () => response.end(),
    () => response.writeHead(503).end(`failed: ${request.url}`),
  );
}).listen(Number(PORT), '127.0.0.1');
