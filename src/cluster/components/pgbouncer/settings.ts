import { z } from 'zod';
import { rowsOf } from '../setting-rows.js';
import type { Setting } from '../settings-table.js';

/** A new value needs a new stack: a PgBouncer that keeps its clients would keep what they have seen of its old one. */
const pgbouncer = rowsOf('pgbouncer', 'never');

const seconds = z.number({ error: 'expected seconds, without a unit: 15' }).min(0, { error: 'expected at least 0' });
const hostsError = { error: 'expected a host, or several: 127.0.0.1, "patroni1,patroni2"' };
const TIMES = 'PgBouncer server_connect_timeout / server_login_retry / query_wait_timeout';

/** The rows of settings-table.ts for PgBouncer. Its defaults are those of PgBouncer. */
export const PGBOUNCER_SETTINGS = {
  pgbouncerHost: pgbouncer(
    'host',
    z
      .string(hostsError)
      .regex(/^[\w.-]+(,[\w.-]+)*$/, hostsError)
      .describe('The host, or the list of hosts, to which the PgBouncer on each database host connects.'),
    { unit: 'text', defaultValue: '127.0.0.1', historyKey: 'host', reportLabel: 'PgBouncer host' },
  ),
  pgbouncerPoolMode: pgbouncer(
    'pool_mode',
    z
      .enum(['session', 'transaction', 'statement'])
      .describe(
        "PgBouncer's pool_mode: whether a client keeps its server connection for a whole session, for one " +
          'transaction or for one statement.',
      ),
    { unit: 'text', defaultValue: 'session', historyKey: 'poolMode', reportLabel: 'PgBouncer pool_mode' },
  ),
  pgbouncerServerConnectTimeout: pgbouncer(
    'server_connect_timeout',
    seconds
      .positive({ error: 'expected more than 0: the bounds of a failover need a limit' })
      .describe("PgBouncer's server_connect_timeout, in seconds: how long connecting to a server may take."),
    { unit: 's', defaultValue: 15, historyKey: 'serverConnectTimeoutMs', reportLabel: TIMES },
  ),
  pgbouncerServerLoginRetry: pgbouncer(
    'server_login_retry',
    seconds.describe(
      "PgBouncer's server_login_retry, in seconds: how long PgBouncer refuses clients after it has failed to " +
        'log in to the server.',
    ),
    { unit: 's', defaultValue: 15, historyKey: 'serverLoginRetryMs', reportLabel: TIMES },
  ),
  pgbouncerQueryWaitTimeout: pgbouncer(
    'query_wait_timeout',
    seconds.describe(
      "PgBouncer's query_wait_timeout, in seconds: how long a client waits for a server connection. 0 means no " +
        'limit.',
    ),
    { unit: 's', defaultValue: 120, historyKey: 'queryWaitTimeoutMs', reportLabel: TIMES },
  ),
} as const satisfies Record<string, Setting>;
