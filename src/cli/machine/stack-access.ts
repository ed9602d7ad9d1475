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
import type { KeptCluster } from '../../run/stack/kept-cluster.js';
import { reachPorts, withPublishedPorts } from '../../targets/stack/engine-tunnel.js';
import { writeTlsFiles, type TlsFiles } from './up-tls.js';

/** How to reach a cluster that was left running. */
export interface Access extends Pick<KeptCluster, 'cluster' | 'scenario'> {
  /** By the name of their node. */
  containers: Record<string, string>;
  leader: string | null;
  passwordFile: string;
  tls: TlsFiles | undefined;
}

/** Writes the logins of a cluster to its private folder, and looks up its containers and its leader. */
export async function inspectAccess(engine: Engine, kept: Pick<KeptCluster, 'cluster' | 'scenario'>): Promise<Access> {
  const cluster = withPublishedPorts(kept.cluster);
  const passwordFile = writePasswordFile(cluster);
  const tls = writeTlsFiles(cluster, passwordFile);
  const reached = { ...cluster, nodes: await reachPorts(engine, cluster) };
  const [containers, leader] = await Promise.all([nameContainers(engine, cluster), findLeader(reached)]);
  return { ...kept, cluster, containers, leader, passwordFile, tls };
}

/** The document of `up --json`. */
export function describeAccess({ cluster, containers, leader, passwordFile, tls }: Access): object {
  const nodes = cluster.nodes.map(({ name, role, ports }) => ({
    name,
    role,
    container: containers[name],
    ports: Object.fromEntries([...ports.values()].map(({ container, host, port }) => [container, `${host}:${port}`])),
  }));
  const { composeProject: project, versions } = cluster;
  return { project, leader, ...listApplicationUrls(cluster), passwordFile, tls, versions, nodes };
}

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
async function nameContainers({ docker }: Engine, { nodes }: Cluster): Promise<Record<string, string>> {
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
function writePasswordFile(cluster: Cluster): string {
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
