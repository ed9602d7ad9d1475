import { spawn } from 'node:child_process';
import { patroniNodes, type Cluster, type PublishedPort, type StackNode } from '../../cluster/components/cluster.js';
import { tied } from '../../core/tied-process.js';
import type { Engine } from '../../infra/docker/engine.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from '../../infra/docker/labels.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { RelayTunnel } from '../../infra/remote/relay-tunnel.js';

const LOOPBACK = '127.0.0.1';
const ROLE = 'tunnel';

/** By the run label of their stack. */
const tunnels = new Map<string, RelayTunnel>();

/**
 * The nodes of a stack, with ports that this process reaches. The DCS, the REST API and HAProxy's statistics may need no
 * login, so they are published only on the loopback of the engine's machine. From another machine, a tunnel leads there
 * through the engine's API. A login instead would change the cluster under test, and differ for each DCS.
 * @throws Error if the tunnel does not start.
 */
export async function reachPorts(engine: Engine, stack: Pick<Cluster, 'nodes' | 'runId'>): Promise<StackNode[]> {
  if (engine.bindAddress === LOOPBACK || engine.host === LOOPBACK) return [...stack.nodes];
  const tunnel = tunnels.get(stack.runId) ?? (await createTunnel(engine, stack));
  tunnels.set(stack.runId, tunnel);
  await tunnel.start();
  const reach = async (own: PublishedPort): Promise<PublishedPort> =>
    own.host === LOOPBACK ? { ...own, port: await tunnel.tunnel(LOOPBACK, own.port), enginePort: own.port } : own;
  const nodes = stack.nodes.map(async (node) => {
    const ports = [...node.ports].map(async ([name, own]) => [name, await reach(own)] as const);
    return { ...node, ports: new Map(await Promise.all(ports)) };
  });
  return Promise.all(nodes);
}

/** Undoes `reachPorts`, for what outlives this process and its tunnel. */
export function withPublishedPorts(cluster: Cluster): Cluster {
  const nodes = cluster.nodes.map((node) => {
    const ports = [...node.ports].map(
      ([name, { enginePort, ...own }]) => [name, { ...own, port: enginePort ?? own.port }] as const,
    );
    return { ...node, ports: new Map(ports) };
  });
  return { ...cluster, nodes };
}

/** Closes the tunnel to a stack, if this process has one. */
export async function closeTunnel(runId: string): Promise<void> {
  const tunnel = tunnels.get(runId);
  tunnels.delete(runId);
  await tunnel?.close();
}

/** Returns a tunnel into the network of the engine's machine. Its relay runs as `user`. */
export async function createTunnel(
  engine: Engine,
  stack: Pick<Cluster, 'nodes' | 'runId'>,
  user = 'nobody',
): Promise<RelayTunnel> {
  const id = await provideContainer(engine, stack);
  const env = { ...process.env, ...engine.environment };
  return new RelayTunnel({
    id: "the engine's machine",
    state: async () => ({ is: (await engine.docker.getContainer(id).inspect()).State.Running ? 'up' : 'down' }),
    spawn: (command) => {
      // Detached, since faults are healed after Ctrl-C.
      const child = tied(
        spawn('docker', ['exec', '--interactive', '--user', user, id, ...command], { detached: true, env }),
      );
      child.stdin.on('error', () => undefined);
      return child;
    },
  });
}

/** An idle container in the network of the engine's machine, which goes with the stack. A member's image has Python. */
async function provideContainer({ docker }: Engine, stack: Pick<Cluster, 'nodes' | 'runId'>): Promise<string> {
  const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: stack.runId, [ROLE_LABEL]: ROLE };
  const label = Object.entries(Labels).map((pair) => pair.join('='));
  const [running] = await docker.listContainers({ filters: { label } });
  if (running) return running.Id;
  const [member] = patroniNodes(stack);
  if (!member) throw new Error('a stack without members');
  const { Image } = await docker.getContainer(containerIdOf(member)).inspect();
  const container = await docker.createContainer({
    Image,
    Entrypoint: ['sleep', 'infinity'],
    User: 'nobody',
    Labels,
    HostConfig: { NetworkMode: 'host' },
  });
  await container.start();
  return container.id;
}
