import type Docker from 'dockerode';
import { statusOf } from './engine-errors.js';
import { forceRemove } from './force-remove.js';
import {
  CLIENT_ROLE,
  ROLE_LABEL,
  ownerState,
  parseRunLabel,
  PROJECT,
  PROJECT_LABEL,
  reasonToLeave,
  RUN_LABEL,
} from './labels.js';
import { removeNetwork } from './remove-network.js';
import { keeperOf, releaseDisks } from './disk-keeper.js';

/** The resources on the engine that carry our labels and one run label. */
export interface RunResources {
  run: string;
  containers: string[];
  networks: string[];
  volumes: string[];
}

const NOT_FOUND = 404;
/** Another process is removing it. */
const CONFLICT = 409;

/** All our resources on the engine, by run; of one run, if given. */
export async function listResources(docker: Docker, run?: string): Promise<RunResources[]> {
  const labels = [`${PROJECT_LABEL}=${PROJECT}`, ...(run === undefined ? [] : [`${RUN_LABEL}=${run}`])];
  const { containers, networks, volumes } = await withLabels(docker, labels);
  const byRun = new Map<string, RunResources>();
  const of = (labels: Record<string, string> | undefined) => {
    const label = labels?.[RUN_LABEL] ?? 'unknown';
    const found = byRun.get(label) ?? { run: label, containers: [], networks: [], volumes: [] };
    byRun.set(label, found);
    return found;
  };
  for (const container of containers) of(container.Labels).containers.push(container.Id);
  for (const network of networks) of(network.Labels).networks.push(network.Id);
  for (const volume of volumes) of(volume.Labels).volumes.push(volume.Name);
  return [...byRun.values()];
}

/** Everything on the engine that carries all these labels, `name=value`; also containers that do not run. */
export async function withLabels(docker: Docker, label: readonly string[]) {
  const filters = { label: [...label] };
  const [containers, networks, volumes] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters }),
  ]);
  // Without volumes, the engine answers null.
  return { containers, networks, volumes: (volumes as { Volumes: typeof volumes.Volumes | null }).Volumes ?? [] };
}

/**
 * Removes a run's resources; containers first, because they hold the others. A resource that is already gone is no
 * error. Waits for a container that another process is removing. Returns what is gone: all but networks that the
 * engine holds on to.
 */
export async function removeResources(docker: Docker, resources: RunResources): Promise<RunResources> {
  const gone = (work: Promise<unknown>) =>
    work.catch((error: unknown) => {
      if (![NOT_FOUND, CONFLICT].includes(statusOf(error))) throw error;
    });
  if (resources.volumes.includes(keeperOf(resources.run))) await releaseDisks(docker, resources.run);
  await removeContainers(docker, resources.containers);
  const [isRemoved] = await Promise.all([
    Promise.all(resources.networks.map((id) => removeNetwork(docker, id))),
    ...resources.volumes.map((name) => gone(docker.getVolume(name).remove({ force: true }))),
  ]);
  return { ...resources, networks: resources.networks.filter((_id, index) => isRemoved[index]) };
}

/** Podman refuses to remove a container whose namespace another one has joined, so those get a second turn. */
async function removeContainers(docker: Docker, ids: readonly string[]): Promise<void> {
  const remove = (id: string): Promise<void> => forceRemove(docker.getContainer(id));
  const first = await Promise.allSettled(ids.map(remove));
  await Promise.all(ids.filter((_id, index) => first[index]?.status === 'rejected').map(remove));
}

/** Removes the resources of one run after another. Returns the runs of which anything was removed. */
export async function removeRuns(docker: Docker, runs: readonly RunResources[]): Promise<RunResources[]> {
  const removed: RunResources[] = [];
  for (const resources of runs) removed.push(await removeResources(docker, resources));
  return removed.filter(
    ({ containers, networks, volumes }) => containers.length + networks.length + volumes.length > 0,
  );
}

/** Removes the clients of a run. Those of a killed run go on writing, and keep their network from being removed. */
export async function removeClients(docker: Docker, run: string): Promise<void> {
  const label = [`${PROJECT_LABEL}=${PROJECT}`, `${RUN_LABEL}=${run}`, `${ROLE_LABEL}=${CLIENT_ROLE}`];
  const clients = await docker.listContainers({ all: true, filters: { label } });
  await Promise.all(clients.map(({ Id }) => forceRemove(docker.getContainer(Id))));
}

/** Whether a run has nothing but networks on the engine. */
export function hasOnlyNetworks({ containers, volumes }: RunResources): boolean {
  return containers.length + volumes.length === 0;
}

/**
 * Of runs that are over, those that left something which could have been removed. Only an attempt shows whether the
 * engine holds on to a network, so this removes a network that is all that is left.
 */
export async function avoidableLeftovers(docker: Docker, runs: readonly RunResources[]): Promise<RunResources[]> {
  return [...runs.filter((run) => !hasOnlyNetworks(run)), ...(await removeRuns(docker, runs.filter(hasOnlyNetworks)))];
}

/**
 * Removes the resources of runs whose process is dead. Resources of living runs, of kept stacks and of the runs
 * `toHeal` stay. Returns the runs that it removed.
 */
export async function sweepDeadRuns(docker: Docker, toHeal: readonly string[] = []): Promise<RunResources[]> {
  const dead = (await listResources(docker)).filter(({ run }) => {
    const owner = parseRunLabel(run);
    return owner !== null && !owner.kept && ownerState(owner) === 'dead' && !toHeal.includes(run);
  });
  return removeRuns(docker, dead);
}

/**
 * Removes what `down` removes: all our resources except those of living runs and of the runs `toHeal`. Without `all`,
 * those of other hosts and those that another scope keeps stay, too.
 */
export async function removeStacks(
  docker: Docker,
  options: { all: boolean },
  toHeal: readonly string[] = [],
): Promise<RunResources[]> {
  const removable = (await listResources(docker)).filter(
    ({ run }) => !toHeal.includes(run) && reasonToLeave(run, options) === null,
  );
  return removeRuns(docker, removable);
}
