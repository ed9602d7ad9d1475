import { join } from 'node:path';
import { execa } from 'execa';
import type { Cleanup } from '../../../core/cleanup.js';
import { packageRoot } from '../../../core/paths.js';
import { connectEngine, type Engine } from '../../../docker/engine.js';
import { nodesOf } from '../queue-cli.js';

/** An engine of a trial Swarm. */
export interface SwarmNode extends Engine {
  /** Where this machine reaches the ports that it publishes. */
  address: string;
  /** The services of the topology `haproxy` that it runs. */
  services: string[];
}

/** The services of each node. */
const PLACES = [
  ['etcd1', 'patroni1', 'haproxy'],
  ['etcd2', 'patroni2'],
  ['etcd3', 'patroni3'],
];
const CLI = join(packageRoot(), 'dist', 'cli', 'main.js');

/** Makes a trial Swarm, which `cleanup` removes. Returns the address of its manager. */
export async function startSwarm(cleanup: Cleanup): Promise<string> {
  // With a scope of its own, `down` removes this Swarm, and no stack that a user keeps.
  const env = { PATRONI_CHAOS_SCOPE: `overlay-${process.pid}` };
  cleanup.add('the Swarm', async () => {
    await execa('node', [CLI, 'down'], { env });
  });
  const { stdout } = await execa('node', [CLI, 'swarm', String(PLACES.length)], { env, stderr: 'inherit' });
  return stdout;
}

/** Connects to the nodes of a trial Swarm, the manager first. */
export function connectNodes(manager: string): Promise<SwarmNode[]> {
  const connect = async (DOCKER_HOST: string, index: number) => {
    const engine = await connectEngine({ DOCKER_HOST });
    const { Swarm } = (await engine.docker.info()) as { Swarm: { NodeAddr: string } };
    return { ...engine, address: Swarm.NodeAddr, services: PLACES[index] ?? [] };
  };
  return Promise.all(nodesOf(manager, PLACES.length).map(connect));
}
