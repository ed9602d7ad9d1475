import type { EffectiveConfig } from '../../../history/events.js';
import type { FailureMode } from '../../../history/failure-mode.js';
import { HAPROXY_MODEL } from '../haproxy/model.js';
import { KEEPALIVED_MODEL } from '../keepalived/model.js';
import { KEEPALIVED_LEADER_MODEL } from '../keepalived-leader/model.js';
import { LIBPQ_MODEL } from '../libpq/model.js';
import type { ProxyModel } from '../process-model.js';
import type { Polling, RouterModel, RoutingPolicy } from '../router-model.js';
import { VIP_MANAGER_HAPROXY_MODEL, VIP_MANAGER_MODEL } from '../vip-manager/model.js';
import { routeOf } from '../../../history/route.js';

type PgbouncerConfig = NonNullable<EffectiveConfig['pgbouncer']>;

export const DEFAULT_LOGIN_RETRY_MS = 15_000;

/** @throws Error (a bug) for a configuration without PgBouncer. */
function settingsIn({ pgbouncer }: EffectiveConfig): PgbouncerConfig {
  if (!pgbouncer) throw new Error('the configuration in force has no settings of PgBouncer');
  return pgbouncer;
}

/** The pause of the pooler on a route of a user's cluster. That of a new leader has had no failed connection. */
export function findUsersRetryMs({ pooler }: EffectiveConfig, mode: FailureMode): number {
  return pooler && (pooler.isCentral || mode === 'crash-in-place')
    ? (pooler.loginRetryMs ?? DEFAULT_LOGIN_RETRY_MS)
    : 0;
}

/**
 * A route to the PgBouncer beside each PostgreSQL. After a failover, clients are at that of the new leader. It has
 * failed to connect only if its list of hosts has the old one, too.
 */
function beforePgbouncer(model: RouterModel): RouterModel {
  return {
    ...model,
    title: `${model.title} and PgBouncer`,
    attemptMs: (config, mode) => {
      const { host, serverLoginRetryMs } = settingsIn(config);
      const hasFailed = mode === 'crash-in-place' || host.includes(',');
      return (model.attemptMs?.(config, mode) ?? 0) + (hasFailed ? serverLoginRetryMs : 0);
    },
  };
}

/** HAProxy in front of a PgBouncer on each database host: it routes, and PgBouncer may wait before it connects. */
export const HAPROXY_PGBOUNCER_MODEL = beforePgbouncer(HAPROXY_MODEL);

/** The same behind an address that keepalived moves. */
export const KEEPALIVED_PGBOUNCER_MODEL = beforePgbouncer(KEEPALIVED_MODEL);

/** The same behind an address that vip-manager moves. */
export const VIP_MANAGER_HAPROXY_PGBOUNCER_MODEL = beforePgbouncer(VIP_MANAGER_HAPROXY_MODEL);

/** An address that the leader's host has, where its PgBouncer answers. */
export const KEEPALIVED_LEADER_PGBOUNCER_MODEL = beforePgbouncer(KEEPALIVED_LEADER_MODEL);
export const VIP_MANAGER_PGBOUNCER_MODEL = beforePgbouncer(VIP_MANAGER_MODEL);

/** A client with the list of the PgBouncers. */
export const LIBPQ_PGBOUNCER_MODEL = beforePgbouncer(LIBPQ_MODEL);

/**
 * The timers of a router with a PgBouncer in front of it. After a failed connection, PgBouncer refuses clients until
 * server_login_retry has passed since that one began (objects.c, launch_new_connection and check_fast_fail).
 */
export function addRetry(polling: Polling | undefined, retryMs: number | undefined): Polling | undefined {
  return polling && { ...polling, retryMs };
}

const database = (name: string) => `database ${name}`;

/** PgBouncer in front of HAProxy. HAProxy routes; a client's attempt has the pause after PgBouncer's last failure. */
export const PGBOUNCER_HAPROXY_MODEL: RouterModel = {
  ...HAPROXY_MODEL,
  title: 'PgBouncer before HAProxy',
  hasView: false,
  poolsConnections: true,
  // Without an entry of their own, reads go where writes go.
  readPolicy: (config) =>
    routeOf(config).read === routeOf(config).write
      ? HAPROXY_MODEL.writePolicy(config)
      : HAPROXY_MODEL.readPolicy(config),
  routedBy: (config) => settingsIn(config).host,
  polling: (config) => addRetry(HAPROXY_MODEL.polling?.(config), settingsIn(config).serverLoginRetryMs),
  describeEndpoint: database,
};

/** PgBouncer in front of an address that follows the leader. */
export const PGBOUNCER_ADDRESS_MODEL: RouterModel = {
  ...KEEPALIVED_LEADER_MODEL,
  title: 'PgBouncer before a virtual IP',
  leastRoutingMs: () => 0,
  polling: (config) => addRetry(moverOf(config).polling?.(config), settingsIn(config).serverLoginRetryMs),
  untilGivenUp: (config, rest) => moverOf(config).untilGivenUp(config, rest),
  noticeMs: (config) => moverOf(config).noticeMs(config),
  describeEndpoint: database,
};

function moverOf({ vip }: EffectiveConfig): RouterModel {
  return vip?.advertIntMs === undefined ? VIP_MANAGER_MODEL : KEEPALIVED_LEADER_MODEL;
}

/** The clients of a host that is silent: PgBouncer tries the hosts in turn, one connection at a time. */
function overHosts(config: EffectiveConfig): number {
  const { host, serverConnectTimeoutMs, serverLoginRetryMs } = settingsIn(config);
  return (host.split(',').length - 1) * Math.max(serverConnectTimeoutMs, serverLoginRetryMs);
}

function anyHost(config: EffectiveConfig): RoutingPolicy {
  return { text: `host=${settingsIn(config).host}`, leaderOnly: false, replicasOnly: false };
}

const NEVER = { minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY };

/**
 * PgBouncer with the list of all nodes. It takes them in turn and does not ask which one leads, so writers land on
 * replicas. Nothing ends a session but its own host.
 */
export const PGBOUNCER_HOSTS_MODEL: RouterModel = {
  title: 'PgBouncer with a list of hosts',
  hasView: false,
  endsSessions: false,
  untilGivenUp: () => NEVER,
  noticeMs: () => 0,
  attemptMs: overHosts,
  writePolicy: anyHost,
  readPolicy: anyHost,
  describeEndpoint: database,
};

export const PGBOUNCER_PROCESS: ProxyModel = {
  title: 'PgBouncer',
  pgrep: '-x pgbouncer',
  command: /^(\S*\/)?pgbouncer( |$)/,
  // It may also run beside Patroni.
  roles: ['patroni', 'pgbouncer'],
  isServer: true,
  // Since 1.23.
  waitsForClients: true,
  canBeKeptDown: true,
  usualPorts: [6432, 6433],
  observer: 'pgbouncer-stats',
  poolMode: ({ pgbouncer }) => pgbouncer?.poolMode,
};
