import { KEEPER_TARGET, makeDisks } from '../../infra/docker/disk-keeper.js';
import type { Engine } from '../../infra/docker/engine.js';
import { imageName } from '../../infra/images/build-context.js';
import { DEVICES_VARIABLE } from '../../cluster/topology/add-ons/disks.js';
import type { Topology } from '../../cluster/topology/topology.js';

/** Makes the disks of a topology that has any; returns the variables for its compose file. @throws as makeDisks */
export async function provideDisks(
  { engine, topology }: { engine: Engine; topology: Topology },
  imageTag: string,
  runId: string,
): Promise<Record<string, string>> {
  if (!topology.disks) return {};
  const image = imageName(KEEPER_TARGET, imageTag);
  return { [DEVICES_VARIABLE]: await makeDisks(engine.docker, { image, runId, nodes: topology.disks }) };
}
