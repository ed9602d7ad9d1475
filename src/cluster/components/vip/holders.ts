import type { Clock } from '../../../core/clock.js';
import { EnvironmentError } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { within } from '../../../core/wait.js';
import { describeError } from '../../../infra/docker/engine-errors.js';
import type { RecordEvent } from '../../../history/events.js';
import type { Cluster, StackNode } from '../cluster.js';
import type { TopologyRoute } from '../topology-routes.js';
import { execute, isSameRef, type Remote, type RemoteOf } from '../../../infra/remote/remote.js';
import { addressOf } from './address.js';

/** A moving address of a stack, and the nodes that may have it. */
export interface MovingAddress {
  address: string;
  nodes: readonly StackNode[];
}

/** The moving addresses of a stack. */
export function movingAddresses(cluster: Pick<Cluster, 'topology' | 'nodes' | 'network'>): MovingAddress[] {
  return Object.values(cluster.topology.routes).flatMap((route) => {
    if (route.vip === undefined) return [];
    return [{ address: addressOf(route, cluster.network), nodes: nodesOn(route, cluster.nodes) }];
  });
}

/** In a user's cluster: the virtual IP that the load connects to, with the nodes that answer there. */
export function usersAddress(
  { nodes, way }: Pick<Cluster, 'nodes' | 'way'>,
  routes: Cluster['topology']['routes'],
): MovingAddress | undefined {
  const route = Object.values(routes).find(({ write }) => write.address !== undefined);
  const found = way?.virtualIps.find(({ address }) => route?.write.address?.startsWith(`${address}:`));
  if (!route || !found) return undefined;
  const carriers = nodes.filter(({ ref }) => found.hosts.some((host) => isSameRef(host.ref, ref)));
  return { address: found.address, nodes: nodesOn(route, carriers) };
}

function nodesOn({ service, standbys = [] }: TopologyRoute, nodes: readonly StackNode[]): StackNode[] {
  return nodes.filter(({ name, role }) =>
    service === undefined ? role === 'patroni' : [service, ...standbys].includes(name),
  );
}

/**
 * The nodes that have an address now, and those that have not. A paused node cannot say, and is in neither list.
 * @throws EnvironmentError `HOLDER_UNKNOWN` when a running node does not say.
 */
export async function holdersOf(
  remoteOf: RemoteOf,
  { address, nodes }: MovingAddress,
): Promise<{ holders: StackNode[]; others: StackNode[] }> {
  const has = await Promise.all(
    nodes.map(({ name, ref }) =>
      within(holds(remoteOf(ref), address), 'ip address', timeout('engineAnswer')).catch((cause: unknown) => {
        const message = `cannot tell whether ${name} has the address ${address}: ${describeError(cause)}`;
        throw new EnvironmentError(message, { code: 'HOLDER_UNKNOWN', cause });
      }),
    ),
  );
  const withAnswer = (answer: boolean) => nodes.filter((_node, index) => has[index] === answer);
  return { holders: withAnswer(true), others: withAnswer(false) };
}

async function holds(remote: Remote, address: string): Promise<boolean | 'unknown'> {
  try {
    return (await execute(remote, ['ip', '-4', '-o', 'address', 'show'])).includes(` ${address}/`);
  } catch (error) {
    const { is } = await remote.state();
    if (is === 'frozen') return 'unknown';
    if (is === 'down') return false;
    throw error;
  }
}

/**
 * Records which nodes have the moving addresses when a run begins: on a stack that earlier runs had, their logs said so
 * before. Later moves are in the logs.
 */
export async function recordHolders(
  remoteOf: RemoteOf,
  cluster: Cluster,
  { clock, record }: { clock: Clock; record: RecordEvent },
): Promise<void> {
  for (const moving of movingAddresses(cluster)) {
    for (const { name } of (await holdersOf(remoteOf, moving)).holders) {
      const base = { kind: 'vip' as const, t: clock.now(), unc: 0, src: 'ip-address' };
      record({ ...base, node: name, address: moving.address, held: true });
    }
  }
}
