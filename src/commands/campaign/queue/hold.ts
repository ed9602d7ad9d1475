import { connect } from '../../../core/libpq/client.js';
import { timeout } from '../../../core/timeouts.js';
import { sleep, within } from '../../../core/wait.js';
import type { QueueAddress } from './address.js';
import { lockOf } from './round-queue.js';

const AGAIN_MS = 1000;
/** The server notices within 25 s that this host is gone, and frees the lock. */
const NOTICE = '-c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=3';

/**
 * Shows that the worker of a round lives, or the coordinator of runs: a session holds the lock of that id until the
 * returned function is called. The lock goes with the session, so that of a killed process is free at once. A session
 * that breaks is opened again.
 */
export function holdRound(address: QueueAddress, id: string): () => Promise<void> {
  const released = new AbortController();
  const held = hold(address, id, released.signal);
  return () => {
    released.abort();
    return held;
  };
}

async function hold({ connection }: QueueAddress, id: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    // The queue may be away: its rounds are not given to others before it has been back for a while.
    await holdInOneSession(connection, id, signal).catch(() => undefined);
    await sleep(AGAIN_MS, signal).catch(() => undefined);
  }
}

async function holdInOneSession(
  connection: QueueAddress['connection'],
  id: string,
  signal: AbortSignal,
): Promise<void> {
  const { client } = await connect(connection, {
    connectionTimeoutMillis: timeout('answer'),
    keepAlive: true,
    // Otherwise this side notices only after two hours that the server has ended the session.
    keepAliveInitialDelayMillis: 10_000,
    options: NOTICE,
    application_name: 'patroni-chaos lock',
  });
  const over = new Promise<void>((resolve) => {
    client.once('error', () => resolve());
    client.once('end', () => resolve());
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
  try {
    if (signal.aborted) return;
    // Another worker may hold it, if this one was given up for dead.
    await Promise.race([client.query(`SELECT pg_advisory_lock(${lockOf('$1')})`, [id]), over]);
    await over;
  } finally {
    await within(client.end(), 'the end of a session', timeout('answer'));
  }
}
