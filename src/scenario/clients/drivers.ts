export type ClientSettings = Record<string, string | number | boolean>;

interface Driver {
  /** Absent for a driver that has no pool, and is therefore not among `all`. */
  recommended?: ClientSettings;
  /** The names of its settings, where the driver itself would ignore a misspelt one. */
  knownSettings?: readonly string[];
  /** A dependency of the harness that the container gets a copy of. */
  npmPackage?: string;
  /** It runs a load that the harness describes (libpq-load.ts). */
  takesLoad?: true;
}

export const DRIVER_NAMES = ['node-postgres', 'psycopg', 'pgjdbc', 'libpq'] as const;
export type DriverName = (typeof DRIVER_NAMES)[number];

/** Each has a program in compose/images/clients/<name>/ and the stage client-<name> in compose/images/Dockerfile. */
export const DRIVERS: Readonly<Record<DriverName, Driver>> = {
  'node-postgres': {
    npmPackage: 'pg',
    recommended: { connectionTimeoutMillis: 2000, query_timeout: 5000 },
    knownSettings: [
      'max min maxUses maxLifetimeSeconds idleTimeoutMillis allowExitOnIdle connectionTimeoutMillis query_timeout',
      'statement_timeout lock_timeout idle_in_transaction_session_timeout keepAlive keepAliveInitialDelayMillis',
      'application_name fallback_application_name client_encoding options ssl sslnegotiation enableChannelBinding',
      'binary pipeline',
    ].flatMap((names) => names.split(' ')),
  },
  psycopg: {
    recommended: {
      connect_timeout: 2,
      target_session_attrs: 'read-write',
      timeout: 2,
      // The pool doubles its pause between attempts until this time is over.
      reconnect_timeout: 2,
      deadline: 5,
    },
  },
  pgjdbc: {
    recommended: {
      connectTimeout: 2,
      socketTimeout: 5,
      targetServerType: 'primary',
      // Also the longest pause between HikariCP's attempts to connect.
      connectionTimeout: 2000,
      validationTimeout: 1000,
    },
  },
  libpq: { takesLoad: true },
};

/** The settings of the built-in drivers that end a request on a silent connection, each with its unit in ms. */
const REQUEST_TIMEOUTS = { query_timeout: 1, tcp_user_timeout: 1, deadline: 1000, socketTimeout: 1000 };

/** How long a built-in driver waits for an answer on a silent connection; Infinity if it sets no limit. */
export function findRequestTimeoutMs(settings: ClientSettings): number {
  const limitsMs = Object.entries(REQUEST_TIMEOUTS).map(([name, unitMs]) => Number(settings[name]) * unitMs);
  return Math.min(...limitsMs.filter((ms) => ms > 0));
}

/** The load of a built-in client: a request at each interval, unless all its workers are busy. */
export const CLIENT_LOAD = { intervalMs: 200, workers: 20 };

/** The stage of the Dockerfile for a driver. */
export function imageTargetOf(driver: string): string {
  return `client-${driver}`;
}
