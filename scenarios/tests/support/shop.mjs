// An HTTP service with one connection. FLAW names what it does wrong when that breaks.
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, FLAW, PORT } = process.env;
/** @type {Promise<pg.Client> | undefined} */
let connection;

async function connect() {
  const client = new pg.Client({ connectionString: DATABASE_URL, connectionTimeoutMillis: 10_000 });
  if (FLAW !== 'exits') client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** @param {string} text @param {unknown[]} [values] */
async function query(text, values) {
  const used = (connection ??= connect());
  try {
    await (await used).query(text, values);
  } catch (error) {
    if (FLAW !== 'keeps-connection' && connection === used) connection = undefined;
    if (FLAW !== 'swallows-errors') throw error;
  }
}

async function order(name) {
  if (FLAW === 'no-database') return void process.stdout.write('stored elsewhere\n');
  if (FLAW === 'connects-late' && process.uptime() < 8) return;
  await query('INSERT INTO orders SELECT $1 FROM generate_series(1, $2)', [name, FLAW === 'doubles' ? 2 : 1]);
}

if (FLAW !== 'connects-late') await query('CREATE TABLE IF NOT EXISTS orders (name text)');
createServer((request, response) => {
  if (!request.url.startsWith('/orders')) {
    response.writeHead(404).end();
    return;
  }
  order(request.url).then(
    () => response.end(),
    (/** @type {unknown} */ error) => {
      const text = `Error for ${request.headers.authorization}: ${/** @type {Error} */ (error).message}`;
      process.stderr.write(`${text} (${DATABASE_URL})\n`);
      response.writeHead(500).end(text);
    },
  );
}).listen(PORT, '127.0.0.1');
