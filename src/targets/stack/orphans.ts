import type { Engine } from '../../infra/docker/engine.js';
import { avoidableLeftovers, listResources } from '../../infra/docker/sweep.js';

/** Lists the resources of a run that are still on the engine after its tear-down. */
export async function orphansOnEngine(engine: Engine, runId: string): Promise<string[]> {
  const resources = await avoidableLeftovers(engine.docker, await listResources(engine.docker, runId));
  return resources.flatMap(({ containers, networks, volumes }) => [
    ...containers.map((id) => `container ${id.slice(0, 12)}`),
    ...networks.map((id) => `network ${id.slice(0, 12)}`),
    ...volumes.map((name) => `volume ${name}`),
  ]);
}
