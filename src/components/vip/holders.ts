import type { Clock } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { describeError } from '../../docker/engine-errors.js';
import { execute } from '../../docker/exec.js';
import type { Engine } from '../../docker/engine.js';
import type { RecordEvent } from '../../history/events.js';
import type { Cluster, StackNode } from '../cluster.js';
import { addressOf } from './address.js';

/** A moving address of a stack, and the nodes that may have it. */
interface MovingAddress {
  address: string;
  nodes: readonly StackNode[];
}

/** The moving addresses of a stack. */
export function movingAddresses(cluster: Pick<Cluster, 'topology' | 'nodes' | 'network'>): MovingAddress[] {
  return Object.values(cluster.topology.routes).flatMap((route) => {
    if (route.vip === undefined) return [];
    const named = route.service === undefined ? null : [route.service, ...(route.standbys ?? [])];
    const nodes = cluster.nodes.filter(({ name, role }) => named?.includes(name) ?? role === 'patroni');
    return [{ address: addressOf(route, cluster.network), nodes }];
  });
}

/**
 * The nodes that have an address now, and those that have not. A paused node cannot say, and is in neither list.
 * @throws EnvironmentError `HOLDER_UNKNOWN` when a running node does not say.
 */
export async function holdersOf(
  docker: Engine['docker'],
  { address, nodes }: MovingAddress,
): Promise<{ holders: StackNode[]; others: StackNode[] }> {
  const has = await Promise.all(
    nodes.map(({ name, containerId }) =>
      within(holds(docker, containerId, address), 'ip address', timeout('engineAnswer')).catch((cause: unknown) => {
        const message = `cannot tell whether ${name} has the address ${address}: ${describeError(cause)}`;
        throw new EnvironmentError(message, { code: 'HOLDER_UNKNOWN', cause });
      }),
    ),
  );
  const withAnswer = (answer: boolean) => nodes.filter((_node, index) => has[index] === answer);
  return { holders: withAnswer(true), others: withAnswer(false) };
}

async function holds(docker: Engine['docker'], containerId: string, address: string): Promise<boolean | 'unknown'> {
  try {
    return (await execute(docker, containerId, ['ip', '-4', '-o', 'address', 'show'])).includes(` ${address}/`);
  } catch (error) {
    const { State } = await docker.getContainer(containerId).inspect();
    if (State.Paused) return 'unknown';
    if (!State.Running) return false;
    throw error;
  }
}

/**
 * Records which nodes have the moving addresses when a run begins: on a stack that earlier runs had, their logs said so
 * before. Later moves are in the logs.
 */
export async function recordHolders(
  docker: Engine['docker'],
  cluster: Cluster,
  { clock, record }: { clock: Clock; record: RecordEvent },
): Promise<void> {
  for (const moving of movingAddresses(cluster)) {
    for (const { name } of (await holdersOf(docker, moving)).holders) {
      const base = { kind: 'vip' as const, t: clock.now(), unc: 0, src: 'ip-address' };
      record({ ...base, node: name, address: moving.address, held: true });
    }
  }
}
