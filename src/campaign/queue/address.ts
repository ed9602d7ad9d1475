import { UsageError } from '../../core/errors.js';
import { decodeUrlPart } from '../../core/url-part.js';

/** The PostgreSQL that has the queue. */
export interface QueueAddress {
  /** As it was given, or as a worker gets it: without a password. */
  url: string;
  connection: {
    host: string;
    port?: number;
    user?: string;
    database?: string;
    /** Without it, PGSSLMODE decides. */
    ssl?: false | { rejectUnauthorized: boolean };
    /** Only for a server of our own. Otherwise it comes from PGPASSWORD or the password file, as in psql. */
    password?: string;
  };
}

const HINT = 'Example: --queue postgres://chaos@db.example.org/queue, with the password in PGPASSWORD or ~/.pgpass.';

/** @throws UsageError `QUEUE_URL` for anything else, and for a URL with a password: `ps` would show it. */
export function parseQueueUrl(text: string): QueueAddress {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (!url || !/^postgres(ql)?:$/.test(url.protocol) || url.hostname === '') {
    throw new UsageError(`expected the URL of a PostgreSQL in --queue, got something else`, {
      code: 'QUEUE_URL',
      hint: HINT,
    });
  }
  if (url.password !== '') {
    throw new UsageError('expected --queue without a password: every process list would show it', {
      code: 'QUEUE_URL',
      hint: HINT,
    });
  }
  const sslmode = url.searchParams.get('sslmode');
  const named = decodeUrlPart(url.pathname.slice(1));
  return {
    url: text,
    connection: {
      host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
      ...(url.port === '' ? {} : { port: Number(url.port) }),
      ...(url.username === '' ? {} : { user: decodeUrlPart(url.username) }),
      ...(named === '' ? {} : { database: named }),
      ...(sslmode === null
        ? {}
        : { ssl: sslmode !== 'disable' && { rejectUnauthorized: sslmode.startsWith('verify') } }),
    },
  };
}

/**
 * Whether all workers share one host: only this machine reaches the queue, or it is where their engine is. `--workers`
 * starts it there, also on a remote engine.
 */
export function isForOneHost({ connection: { host } }: QueueAddress, engine: { host: string }): boolean {
  return host === engine.host || host === 'localhost' || host === '::1' || host.startsWith('127.');
}
