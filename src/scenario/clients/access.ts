import type Docker from 'dockerode';
import { portOf, type Cluster } from '../../cluster/components/cluster.js';
import { endpointsOf, type ClusterRoute } from '../../cluster/components/routers.js';
import { needsClientTls } from '../../cluster/components/tls.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import type { RouteEndpoint } from '../../core/route-endpoint.js';

/** How a container reaches the write endpoint of a route. */
export interface Access {
  network: string;
  /** libpq's variables. */
  environment: Record<string, string>;
}

/**
 * Hosts are given by address, since the name of a killed container stops resolving at once, unlike that of a dead
 * host. The load of a route has names, as in the published comparisons of routes.
 */
export async function accessOf(
  docker: Docker,
  cluster: Cluster,
  routed: ClusterRoute,
): Promise<Access & Pick<RouteEndpoint, 'hosts'>> {
  const { write, vip, client } = routed.route;
  const nodes = routed.nodes.filter(({ ports }) => ports.has(write.port));
  const inspected = await Promise.all(nodes.map((node) => docker.getContainer(containerIdOf(node)).inspect()));
  const networks = inspected.map(({ NetworkSettings }) => NetworkSettings.Networks);
  // A proxy of the user's project need not be on the network of the members.
  const names = Object.keys(networks[0] ?? {});
  const network = names.find((name) => name === cluster.network.name) ?? names[0] ?? cluster.network.name;
  const own = nodes.map((node, index) => ({
    host: client === undefined ? (networks[index]?.[network]?.IPAddress ?? node.ip) : node.name,
    port: portOf(node, write.port).container,
  }));
  const { hosts: reached } = endpointsOf(routed).write;
  const hosts = vip === undefined && write.address === undefined ? own : reached;
  const { app } = cluster.topology.accounts;
  return {
    network,
    hosts,
    environment: {
      PGHOST: hosts.map(({ host }) => host).join(','),
      PGPORT: hosts.map(({ port }) => port).join(','),
      PGUSER: app.user,
      PGPASSWORD: cluster.credentials.app,
      PGDATABASE: write.database ?? app.database ?? app.user,
      PGSSLMODE: needsClientTls(cluster, reached[0]?.needsTls) ? 'require' : 'prefer',
      PGTARGETSESSIONATTRS: write.targetSessionAttrs,
    },
  };
}
