import type { RouteEndpoint } from '../../../core/route-endpoint.js';
import { endpointOf, patroniNodes, type StackNode } from '../cluster.js';
import { haproxyRouter, routedByHaproxy } from '../haproxy/router.js';
import { keepalivedRouter } from '../keepalived/router.js';
import { libpqRouter } from '../libpq/router.js';
import type { RoutedNodes, Router, RouterProgram, RoutingContext } from '../router.js';
import { movingEndpoint } from '../vip/address.js';
import { leaderRouter } from '../vip/leader-router.js';
import { AdminConsole } from './admin.js';
import {
  HAPROXY_PGBOUNCER_MODEL,
  KEEPALIVED_PGBOUNCER_MODEL,
  KEEPALIVED_LEADER_PGBOUNCER_MODEL,
  LIBPQ_PGBOUNCER_MODEL,
  PGBOUNCER_ADDRESS_MODEL,
  VIP_MANAGER_HAPROXY_PGBOUNCER_MODEL,
  VIP_MANAGER_PGBOUNCER_MODEL,
  PGBOUNCER_HAPROXY_MODEL,
  PGBOUNCER_HOSTS_MODEL,
} from './model.js';
import { observePgbouncer } from './observer.js';
import { restartPgbouncers } from './restart.js';

const ADMIN_TIMEOUT_MS = 2000;

/** Of several PgBouncers, clients have the address that moves among them, or else the list of all. */
function endpoint(routed: RoutedNodes, { port, database }: RoutedNodes['route']['write']): RouteEndpoint {
  return {
    hosts:
      routed.route.vip === undefined
        ? routed.nodes.map((node) => endpointOf(node, port))
        : movingEndpoint(routed, port).hosts,
    // PgBouncer tells each client what the first server told it, whichever server the client gets (pgbouncer#859).
    targetSessionAttrs: 'any',
    isBalanced: false,
    ...(database === undefined ? {} : { database }),
  };
}

/** The nodes that a route's PgBouncer has as hosts. */
function hostsOf({ route, cluster }: RoutingContext): StackNode[] {
  const names = (route.settings?.pgbouncerHost ?? '').split(',');
  return cluster.nodes.filter(({ name }) => names.includes(name));
}

function program(routedTo: RouterProgram['routedTo']): RouterProgram {
  return {
    component: 'pgbouncer',
    observe: observePgbouncer,
    // What it says of its servers is in SHOW SERVERS.
    readLog: () => null,
    routedTo,
    reset: (engine, nodes, _settings, signal) => restartPgbouncers(engine, nodes, signal),
    version: async (node, cluster) => {
      const pooler = new AdminConsole(node, cluster, ADMIN_TIMEOUT_MS);
      return pooler.version().finally(() => pooler.close());
    },
  };
}

const pooler: Pick<Router, 'endpoints' | 'describe'> = {
  endpoints: (routed) => ({
    write: endpoint(routed, routed.route.write),
    read: endpoint(routed, routed.route.read),
  }),
  describe: ({ route }) => ({ write: route.write.database ?? 'app', read: route.read.database ?? 'app' }),
};

/** PgBouncer in front of HAProxy, which has a port for writes and one for reads. */
export const pgbouncerHaproxyRouter: Router = {
  ...pooler,
  name: 'pgbouncer-haproxy',
  model: PGBOUNCER_HAPROXY_MODEL,
  program: program((_nodes, context) => routedByHaproxy(hostsOf(context))),
};

/** PgBouncer with the list of all nodes, which it takes in turn. */
export const pgbouncerHostsRouter: Router = {
  ...pooler,
  name: 'pgbouncer-hosts',
  model: PGBOUNCER_HOSTS_MODEL,
  program: program((_nodes, context) => {
    const names = hostsOf(context).map(({ name }) => name);
    return Promise.resolve({ writes: names, reads: names });
  }),
};

/** PgBouncer with an address that follows the leader. It cannot say which node that is. */
export const pgbouncerAddressRouter: Router = {
  ...pooler,
  name: 'pgbouncer-address',
  model: PGBOUNCER_ADDRESS_MODEL,
  program: program((_nodes, { cluster }) => {
    const names = patroniNodes(cluster).map(({ name }) => name);
    return Promise.resolve({ writes: names, reads: names });
  }),
};

/** HAProxy whose servers are the PgBouncers of the database hosts, with health checks of Patroni's REST API. */
export const haproxyPgbouncerRouter: Router = {
  ...haproxyRouter,
  name: 'haproxy-pgbouncer',
  model: HAPROXY_PGBOUNCER_MODEL,
};

/** The same behind an address that keepalived moves. */
export const keepalivedPgbouncerRouter: Router = {
  ...keepalivedRouter,
  name: 'keepalived-pgbouncer',
  model: KEEPALIVED_PGBOUNCER_MODEL,
};

/** The same behind an address that vip-manager moves. */
export const vipManagerHaproxyPgbouncerRouter: Router = {
  ...keepalivedRouter,
  name: 'vip-manager-haproxy-pgbouncer',
  model: VIP_MANAGER_HAPROXY_PGBOUNCER_MODEL,
};

/** An address that the leader's host has, where its PgBouncer answers. */
export const keepalivedLeaderPgbouncerRouter = leaderRouter(
  'keepalived-leader-pgbouncer',
  KEEPALIVED_LEADER_PGBOUNCER_MODEL,
);
export const vipManagerPgbouncerRouter = leaderRouter('vip-manager-pgbouncer', VIP_MANAGER_PGBOUNCER_MODEL);

/** A client with the list of the PgBouncers of all database hosts. */
export const libpqPgbouncerRouter: Router = {
  ...libpqRouter,
  name: 'libpq-pgbouncer',
  model: LIBPQ_PGBOUNCER_MODEL,
};
