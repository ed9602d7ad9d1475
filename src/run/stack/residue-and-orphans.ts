import type { UndoRecord } from '../../scenario/faults/fault.js';
import { residueOf } from '../../scenario/faults/undo/registry.js';
import type { Engine } from '../../infra/docker/engine.js';
import { avoidableLeftovers, listResources } from '../../infra/docker/sweep.js';
import type { Remotes } from '../../infra/remote/remotes.js';

/** Describes what faults left in their nodes, such as rules and stopped processes. Should be empty. */
export async function residueInNodes(remotes: Remotes, records: readonly UndoRecord[]): Promise<string[]> {
  const found = await Promise.all(records.map((record) => residueOf(remotes, record)));
  return found.filter((item) => item !== null);
}

/** Lists the resources of a run that are still on the engine after its tear-down. */
export async function orphansOnEngine(engine: Engine, runId: string): Promise<string[]> {
  const resources = await avoidableLeftovers(engine.docker, await listResources(engine.docker, runId));
  return resources.flatMap(({ containers, networks, volumes }) => [
    ...containers.map((id) => `container ${id.slice(0, 12)}`),
    ...networks.map((id) => `network ${id.slice(0, 12)}`),
    ...volumes.map((name) => `volume ${name}`),
  ]);
}
