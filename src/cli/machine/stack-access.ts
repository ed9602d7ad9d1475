import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import { canReachBridge, ownAddresses } from '../../cluster/components/vip/bridge-access.js';
import type { ConnectionStrings, TestCluster } from '../../commands/library/cluster.js';
import { connectionStringsOf } from '../../commands/library/connection-strings.js';
import type { Engine } from '../../infra/docker/engine.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { targetsOf } from '../../run/load/targets.js';
import { locateKeptStack } from '../../run/stack/kept-stack.js';

/** The application's URLs, named as in the library. The superuser's password stays in the password file. */
export function listApplicationUrls(cluster: Cluster): ConnectionStrings & Pick<TestCluster, 'routes'> {
  const { topology, network } = cluster;
  const hasBridge = canReachBridge(network, ownAddresses(network.id));
  const inReach = Object.keys(topology.routes).filter((name) => hasBridge || topology.routes[name]?.vip === undefined);
  const targets = targetsOf(cluster, inReach);
  const { connectionString, readOnlyConnectionString, routes } = connectionStringsOf(
    targets,
    locateKeptStack(cluster.runId),
  );
  return { connectionString, readOnlyConnectionString, routes };
}

/** The name of each node's container, by the node's name. */
export async function nameContainers({ docker }: Engine, { nodes }: Cluster): Promise<Record<string, string>> {
  const names = nodes.map(async (node) => {
    const { Name } = await docker.getContainer(containerIdOf(node)).inspect();
    return [node.name, Name.replace(/^\//, '')] as const;
  });
  return Object.fromEntries(await Promise.all(names));
}

export async function findLeader(cluster: Cluster): Promise<string | null> {
  for (const node of patroniNodes(cluster)) if (await patroniStatus(node).then(isLeader, () => false)) return node.name;
  return null;
}

/** Writes the stack's passwords to a file for libpq, readable by its owner only. */
export function writePasswordFile(cluster: Cluster): string {
  const file = join(locateKeptStack(cluster.runId), 'pgpass');
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const { app, superuser } = cluster.topology.accounts;
  const lines = [
    `*:*:*:${app.user}:${cluster.credentials.app}`,
    `*:*:*:${superuser.user}:${cluster.credentials.superuser}`,
  ];
  writeFileSync(file, `${lines.join('\n')}\n`, { mode: 0o600 });
  return file;
}
