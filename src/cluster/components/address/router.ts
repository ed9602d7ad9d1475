import type { RouteEndpoint } from '../../../core/route-endpoint.js';
import { endpointOf, portOf } from '../cluster.js';
import type { RoutedNodes, Router } from '../router.js';
import { ADDRESS_MODEL } from './model.js';

/** Writes and reads may go through different services. */
const withPort = ({ nodes }: RoutedNodes, port: string) => nodes.filter(({ ports }) => ports.has(port));

const endpoint = (routed: RoutedNodes, port: string): RouteEndpoint => ({
  hosts: withPort(routed, port).map((node) => endpointOf(node, port)),
  targetSessionAttrs: 'any',
  isBalanced: false,
});

const describe = (routed: RoutedNodes, port: string) =>
  withPort(routed, port)
    .map((node) => `${node.name}:${portOf(node, port).container}`)
    .join(',');

/** Ports of services that are not ours: what routes behind them is not known, and not observed. */
export const addressRouter: Router = {
  name: 'address',
  model: ADDRESS_MODEL,
  endpoints: (routed) => ({
    write: endpoint(routed, routed.route.write.port),
    read: endpoint(routed, routed.route.read.port),
  }),
  describe: (routed) => ({
    write: describe(routed, routed.route.write.port),
    read: describe(routed, routed.route.read.port),
  }),
  program: null,
};
