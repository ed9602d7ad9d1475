// An application with node-postgres's Pool. It speaks the protocol of docs/guides/application.md.
import { Client, Pool } from 'pg';
import manifest from 'pg/package.json' with { type: 'json' };

const { env } = process;
/** @type {unknown} */
const given = JSON.parse(env.CHAOS_SETTINGS);
const settings = /** @type {import('pg').PoolConfig} */ (given);
const emit = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);

let attempts = 0;
class ReportingClient extends Client {
  /** @param {(error?: Error) => void} done The pool always gives a callback. */
  connect(done) {
    const id = (attempts += 1);
    let calls = 0;
    emit({ type: 'connect', id, state: 'begin' });
    super.connect((/** @type {Error | undefined} */ error) => {
      // A socket can both end and fail.
      if ((calls += 1) === 1) emit({ type: 'connect', id, state: error ? 'error' : 'ok' });
      done(error);
    });
  }
}

// node-postgres has no host lists. So there is a pool for each host, and an error turns to the next one.
const ports = env.PGPORT.split(',');
const ssl = env.PGSSLMODE === 'require' && { rejectUnauthorized: false };
const pools = env.PGHOST.split(',').map((host, index) => {
  const pool = new Pool({ Client: ReportingClient, ssl, ...settings, host, port: Number(ports[index]) });
  // Without these listeners, a broken connection ends the process.
  pool.on('error', (error) => process.stderr.write(`idle connection: ${error.message}\n`));
  pool.on('connect', (client) => client.on('error', () => undefined));
  return pool;
});
let turn = 0;

/**
 * Does what `pool.query` does, which drops a connection after any error, and also tells whether it got one.
 * @param {number} id
 */
async function write(id) {
  const ownTurn = turn;
  let client;
  emit({ type: 'begin', id });
  try {
    client = await pools[ownTurn % pools.length].connect();
    await client.query(env.CHAOS_SQL, [id]);
    client.release();
    emit({ type: 'ok', id });
  } catch (thrown) {
    const error = /** @type {import('pg').DatabaseError} */ (thrown);
    client?.release(error);
    if (turn === ownTurn) turn += 1;
    emit({ type: 'error', id, code: error.code, message: error.message, sent: client !== undefined });
  }
}

emit({ type: 'hello', protocol: 1, driver: `node-postgres ${manifest.version}` });
let lastId = 0;
let busy = 0;
setInterval(() => {
  if (busy >= Number(env.CHAOS_WORKERS)) return;
  busy += 1;
  lastId += 1;
  void write(lastId).finally(() => (busy -= 1));
}, Number(env.CHAOS_INTERVAL_MS));
