import { EnvironmentError } from '../../../core/errors.js';
import type { Cleanup } from '../../../core/cleanup.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { imageName } from '../../../infra/images/build-context.js';
import { ensureWorkerImage } from '../../../infra/images/swarm-images.js';
import { urlForSwarm, type QueueAddress } from './address.js';
import { startQueueServer } from './queue-server.js';
import { startSwarmWorkers } from './swarm-workers.js';
import { provideImages } from '../../../infra/setup/stack-images.js';
import type { SpreadContext } from './spread.js';
import { passwordFor } from '../../../core/libpq/connection.js';

export interface SwarmStart extends SpreadContext {
  /** The queue, if it was given. */
  given: QueueAddress | null;
  flags: readonly string[];
  cleanup: Cleanup;
}

/**
 * Starts workers on all nodes of the Swarm that the engine manages, and a queue that they reach if none was given.
 * @throws EnvironmentError `NO_SWARM`, or as startQueueServer and startSwarmWorkers
 */
export async function startInSwarm(engine: Engine, { needs, given, flags, cleanup, signal, log }: SwarmStart) {
  const host = swarmAddressOf(engine);
  const { ready, tag } = await provideImages(engine, needs, { log, signal });
  const worker = await ensureWorkerImage(engine, { log, signal });
  const address = given ?? (await startQueueServer(engine, cleanup, signal, { host, bindAddress: host }));
  const images = [worker, ...ready.map((target) => imageName(target, tag))];
  const queue = { url: urlForSwarm(address), password: passwordFor(address.connection, address.connection.hosts[0]) };
  return { address, checkWorkers: await startSwarmWorkers(engine, { images, queue, flags }, cleanup, log) };
}

function swarmAddressOf({ swarmAddress, url, product, isRootless }: Engine): string {
  if (swarmAddress !== null) return swarmAddress;
  throw new EnvironmentError(`the engine at ${url} manages no Swarm`, {
    code: 'NO_SWARM',
    hint:
      product === 'Podman' || isRootless
        ? 'A Swarm needs Docker as root. Set DOCKER_HOST to a manager, or use --workers without --swarm.'
        : 'Run "docker swarm init" there, or set DOCKER_HOST to a manager. To try it here: patroni-chaos swarm',
  });
}
