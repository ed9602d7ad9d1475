import { firstSuccess } from '../../../core/wait.js';
import { endpointOf, portOf, type StackNode } from '../cluster.js';
import type { RouteEndpoint } from '../../../core/route-endpoint.js';
import type { RoutedNodes, Router } from '../router.js';
import { awaitChecked, isInService } from './checked.js';
import { haproxyServers, haproxyVersion } from './client.js';
import { readHaproxyLog } from './log-lines.js';
import { HAPROXY_MODEL } from './model.js';
import { observeHaproxy } from './observer.js';
import { resetHaproxy } from './reset.js';

/** @throws Error (a bug) for a route whose service has no container. */
function proxyOf({ nodes: [proxy] }: RoutedNodes): StackNode {
  if (!proxy) throw new Error('a route through HAProxy without a node of it');
  return proxy;
}

const numberOf = (node: StackNode, port: string) => portOf(node, port).container;

/** Of several proxies, clients have the list of all. */
const endpoint = (routed: RoutedNodes, port: string): RouteEndpoint => ({
  hosts: routed.nodes.map((node) => endpointOf(node, port)),
  // HAProxy decides by its health checks which server gets a session.
  targetSessionAttrs: 'any',
  isBalanced: false,
});

/** The nodes that these proxies send writes and reads to. A user's file may have one port for both. */
export async function routedByHaproxy(nodes: readonly StackNode[]): Promise<{ writes: string[]; reads: string[] }> {
  const [proxy] = nodes;
  const isOnePort = proxy && numberOf(proxy, 'readOnly') === numberOf(proxy, 'readWrite');
  const rows = await firstSuccess(nodes.map((node) => haproxyServers(node)));
  const up = (wanted: string) =>
    rows.filter((row) => row.backend === wanted && isInService(row)).map(({ server }) => server);
  return { writes: up('postgres_rw'), reads: up(isOnePort ? 'postgres_rw' : 'postgres_ro') };
}

/** HAProxy with a port for writes and one for reads, each with a health check of Patroni's REST API. */
export const haproxyRouter: Router = {
  name: 'haproxy',
  model: HAPROXY_MODEL,
  endpoints: (routed) => ({
    write: endpoint(routed, routed.route.write.port),
    read: endpoint(routed, routed.route.read.port),
  }),
  describe: (routed) => ({
    write: String(numberOf(proxyOf(routed), routed.route.write.port)),
    read: String(numberOf(proxyOf(routed), routed.route.read.port)),
  }),
  program: {
    component: 'haproxy',
    observe: observeHaproxy,
    readLog: readHaproxyLog,
    routedTo: routedByHaproxy,
    reset: resetHaproxy,
    settle: awaitChecked,
    version: haproxyVersion,
  },
};
