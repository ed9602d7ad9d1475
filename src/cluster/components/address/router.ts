import type { RouteEndpoint } from '../../../core/route-endpoint.js';
import type { PublishedPort } from '../cluster.js';
import type { RoutedNodes, Router } from '../router.js';
import { ADDRESS_MODEL } from './model.js';

type Use = 'write' | 'read';

/** Writes and reads may go through different services, or to an address that is none of theirs. */
function portsFor({ route, nodes, way }: RoutedNodes, use: Use): { name: string; port: PublishedPort }[] {
  const { address, port: wanted } = route[use];
  const all =
    address === undefined
      ? nodes.map(({ name, ports }) => ({ name: `${name}:${ports.get(wanted)?.container}`, port: ports.get(wanted) }))
      : [{ name: address, port: way?.addresses.get(address) }];
  return all.flatMap(({ name, port }) => (port ? { name, port } : []));
}

function endpoint(routed: RoutedNodes, use: Use): RouteEndpoint {
  const { database } = routed.route[use];
  return {
    hosts: portsFor(routed, use).map(({ port: { host, port, needsTls } }) => ({
      host,
      port,
      ...(needsTls !== undefined && { needsTls }),
    })),
    targetSessionAttrs: 'any',
    isBalanced: false,
    ...(database !== undefined && { database }),
  };
}

const describe = (routed: RoutedNodes, use: Use) =>
  portsFor(routed, use)
    .map(({ name }) => name)
    .join(',');

/** Ports of services that are not ours: what routes behind them is not known, or only by its file and its log. */
export const addressRouter: Router = {
  name: 'address',
  model: ADDRESS_MODEL,
  endpoints: (routed) => ({ write: endpoint(routed, 'write'), read: endpoint(routed, 'read') }),
  describe: (routed) => ({ write: describe(routed, 'write'), read: describe(routed, 'read') }),
  program: null,
};
