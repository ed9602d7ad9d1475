import { connectEngine } from '../../../src/infra/docker/engine.js';
import { namedScope, ownerState, parseRunLabel } from '../../../src/infra/docker/labels.js';
import { avoidableLeftovers, listResources, type RunResources } from '../../../src/infra/docker/sweep.js';

/** What dead runs have left on the engine. Excludes stacks that another scope keeps, or that were made by hand. */
export async function orphans(scope = namedScope()): Promise<RunResources[]> {
  const { docker } = await connectEngine();
  const dead = (await listResources(docker)).filter(({ run }) => {
    const owner = parseRunLabel(run);
    if (owner?.kept && !owner.scope.startsWith(scope)) return false;
    return owner === null ? run !== 'manual' : ownerState(owner) === 'dead';
  });
  return avoidableLeftovers(docker, dead);
}

/** The resources on the engine of that process's run. */
async function resourcesOf(pid: number | undefined): Promise<RunResources[]> {
  const { docker } = await connectEngine();
  return (await listResources(docker)).filter(({ run }) => parseRunLabel(run)?.pid === pid);
}

/** What that process, which has ended, left on the engine. */
export async function leftBy(pid: number | undefined): Promise<RunResources[]> {
  return avoidableLeftovers((await connectEngine()).docker, await resourcesOf(pid));
}

/** Names of the nodes of that process's run whose containers are running. */
export async function runningNodes(pid: number | undefined): Promise<string[]> {
  const { docker } = await connectEngine();
  const ids = (await resourcesOf(pid)).flatMap(({ containers }) => containers);
  const all = await docker.listContainers({ filters: { status: ['running'] } });
  return all.filter(({ Id }) => ids.includes(Id)).map(({ Labels }) => Labels['com.docker.compose.service'] ?? '');
}
