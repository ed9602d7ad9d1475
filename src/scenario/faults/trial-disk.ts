import type Docker from 'dockerode';
import { NotPossibleError } from '../../core/errors.js';
import { KEEPER_TARGET, keeperOf, makeDisks, skipIfRefused, volumeOptions } from '../../infra/docker/disk-keeper.js';
import type { Engine } from '../../infra/docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../../infra/docker/labels.js';
import { listResources, removeRuns } from '../../infra/docker/sweep.js';
import { imageName } from '../../infra/images/build-context.js';
import { ensureImages } from '../../infra/images/images.js';
import type { DiskPlace } from './own-disk.js';

/**
 * Gives `work` an idle container with a disk of its own at /data, and removes both.
 * @throws NotPossibleError if the engine cannot provide them.
 */
export async function withTrialDisk(
  engine: Engine,
  work: (docker: Docker, place: DiskPlace) => Promise<unknown>,
): Promise<void> {
  const { docker } = engine;
  if (engine.isRootless) throw new NotPossibleError('a rootless engine cannot give a node its own disk');
  const image = imageName(KEEPER_TARGET, (await ensureImages(engine, { targets: [KEEPER_TARGET] })).tag);
  const runId = runLabelOf(newRunOwner(false));
  const node = 'trial';
  const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId };
  try {
    const devices = await makeDisks(docker, { image, runId, nodes: [node] });
    const Name = `${keeperOf(runId)}_${node}`;
    await docker.createVolume({ Name, Labels, DriverOpts: volumeOptions(devices, node) });
    const HostConfig = { NetworkMode: 'none', Binds: [`${Name}:/data`] };
    const idle = { Image: image, Cmd: ['sleep', 'infinity'], Labels, HostConfig };
    const container = await docker.createContainer(idle).catch(skipIfRefused);
    await container.start().catch(skipIfRefused);
    await work(docker, { runId, node, containerId: container.id });
  } finally {
    await removeRuns(docker, await listResources(docker, runId));
  }
}
