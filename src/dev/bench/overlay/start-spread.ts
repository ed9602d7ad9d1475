import { fileURLToPath } from 'node:url';
import { PROJECT, PROJECT_LABEL, RUN_LABEL } from '../../../docker/labels.js';
import { startStack } from '../../../run/start-stack.js';
import { composeUp } from '../../../stack/compose.js';
import type { SwarmNode } from './swarm.js';

const NETWORK_FILE = fileURLToPath(new URL('network.yml', import.meta.url));

/**
 * Returns a startStack whose stacks are spread over these nodes, on an overlay network of their own. Its engine has to
 * be that of joinEngines.
 */
export function startSpread(nodes: readonly SwarmNode[]): typeof startStack {
  return (options, cleanup, removed) => {
    const { engine, images, topology } = options;
    const startContainers: typeof composeUp = async (files, project, environment) => {
      const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: environment[topology.run.id] ?? '' };
      await engine.docker.createNetwork({ Name: project, Driver: 'overlay', Attachable: true, Labels });
      for (const { docker, url, address, services } of nodes) {
        // A worker does not list the network before a container of its own is on it, and some versions of Compose then
        // refuse to use it (docker/compose issue 11387).
        const first = await docker.createContainer({
          Image: images.names.tools,
          Entrypoint: ['sleep', 'infinity'],
          Labels,
          HostConfig: { NetworkMode: project },
        });
        await first.start();
        const own = { DOCKER_HOST: url, [topology.run.bindAddress]: address, PATRONI_CHAOS_OVERLAY: project };
        await composeUp([...files, NETWORK_FILE], project, { ...environment, ...own }, services);
      }
    };
    return startStack({ ...options, startContainers }, cleanup, removed);
  };
}
