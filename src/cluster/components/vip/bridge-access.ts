import { createServer } from 'node:net';
import { hostname, networkInterfaces, release } from 'node:os';
import { EnvironmentError, messageOf, NotPossibleError } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { within } from '../../../core/wait.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../../../infra/docker/labels.js';
import type { StackNetwork } from '../cluster.js';
import type { Topology } from '../topology-schema.js';

/** The addresses of this machine, but those of other networks' bridges: two engines hand out the same subnets. */
export function ownAddresses(networkId?: string, interfaces = networkInterfaces()): string[] {
  const isOfOther = (name: string) => /^br-[0-9a-f]{12}$/.test(name) && networkId?.startsWith(name.slice(3)) === false;
  return Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    isOfOther(name) ? [] : addresses.map(({ address }) => address),
  );
}

/**
 * Why this machine is not on the bridges of that engine; null: it is. It is tried with the gateway of one of the
 * engine's networks, by default of a new one. An equal kernel proves nothing: WSL 2 shares its own with Docker Desktop.
 */
export async function findBridgeObstacle(engine: Engine, gateway?: string): Promise<string | null> {
  const { url, isLocal, isRootless, kernel } = engine;
  // These rule it out even where this machine has the same address from another engine.
  if (engine.isSibling) return 'this process runs in a container, without --network host';
  if (!isLocal) return `the engine at ${url} is on another machine`;
  if (isRootless) return `the engine at ${url} is rootless`;
  if (kernel !== release()) return `the engine at ${url} is in a virtual machine`;
  const isInReach = gateway === undefined ? await tryNewBridge(engine) : await canListenAt(gateway);
  return isInReach ? null : `the networks of the engine at ${url} are not on this machine`;
}

async function tryNewBridge({ docker, product, name }: Engine): Promise<boolean> {
  // Podman makes a bridge only for a container, and there may be no image yet.
  if (product === 'Podman') return name === hostname();
  const owner = newRunOwner(false);
  const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(owner) };
  const tryIt = async (): Promise<boolean> => {
    const network = await docker.createNetwork({ Name: `${PROJECT}-trial-${owner.id}`, Driver: 'bridge', Labels });
    try {
      const gateway = (await network.inspect()).IPAM?.Config?.[0]?.Gateway;
      return gateway !== undefined && (await canListenAt(gateway));
    } finally {
      await network.remove();
    }
  };
  return within(tryIt(), 'the trial of a network', timeout('engineAnswer')).catch((cause: unknown) => {
    throw new EnvironmentError(`the engine made no network: ${messageOf(cause)}`, { code: 'NETWORK_MISSING', cause });
  });
}

/** Whether this machine has that address. Node does not list it while its bridge has no container. */
function canListenAt(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(0, address, () => server.close(() => resolve(true)));
  });
}

/** Whether this process is on the bridge itself: its gateway is an address of this machine. */
export function canReachBridge(
  { gateway }: Pick<StackNetwork, 'gateway'>,
  own: readonly string[] = ownAddresses(),
): boolean {
  return own.includes(gateway);
}

/**
 * A moving address is not published: this process has to be on the bridge of the stack itself, as a client on the same
 * network is, and then notices the move as one does, by ARP. That is so where the gateway of the bridge is an address
 * of this machine.
 * @throws NotPossibleError `NO_WAY_TO_BRIDGE`
 */
export function requireBridgeAccess(network: StackNetwork, own: readonly string[] = ownAddresses(network.id)): void {
  if (canReachBridge(network, own)) return;
  throw noWayToBridge(`its gateway ${network.gateway} is none of its addresses`);
}

/** Whether the bring-up, which takes the first route of a topology, or one of the named routes has a moving address. */
export function needsBridge({ routes }: Pick<Topology, 'routes'>, names: readonly string[] = []): boolean {
  return [Object.values(routes)[0], ...names.map((name) => routes[name])].some((route) => route?.vip !== undefined);
}

/**
 * Refuses a moving address on a rootless engine, before anything is built or started. Its bridges are in a namespace of
 * its own, even if this machine has the same subnet from another engine.
 * @throws NotPossibleError `NO_WAY_TO_BRIDGE`
 */
export function requireRoutesInReach(
  engine: Engine,
  topology: Pick<Topology, 'routes'>,
  names?: readonly string[],
): void {
  if (engine.isRootless && needsBridge(topology, names)) throw noWayToBridge(`the engine at ${engine.url} is rootless`);
}

function noWayToBridge(why: string): NotPossibleError {
  return new NotPossibleError(`a route with a virtual IP needs the bridge of the stack on this machine, but ${why}`, {
    code: 'NO_WAY_TO_BRIDGE',
    hint:
      'Run on the Linux host of the Docker engine, not beside Docker Desktop, a remote or a rootless engine, ' +
      'nor in a container without the network of the host; or name other routes in `stack.routes`.',
  });
}
