import type Dockerode from 'dockerode';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { retry } from '../../../core/wait.js';
import type { Engine } from '../../../docker/engine.js';
import { found } from '../../../docker/engine-errors.js';

/**
 * Several engines of a Swarm as one, for a stack that is spread over them. Requests for a container go to the engine
 * that runs it, and the helper of a fault starts beside its target. The first engine has to manage the Swarm: it
 * answers everything else.
 */
export function joinEngines(engines: readonly Engine[]): Engine {
  const [manager] = engines;
  if (!manager) throw new Error('there is no engine to join');
  const dockers = engines.map((engine) => engine.docker);
  /** The engine of each container that was listed or created here. */
  const owners = new Map<string, Dockerode>();
  const ownerOf = (id: string) => owners.get(id) ?? manager.docker;
  const docker = withMethods(manager.docker, {
    getContainer: (id: string) => ownerOf(id).getContainer(id),
    createContainer: async (options: Dockerode.ContainerCreateOptions) => {
      const owner = ownerOf(neighbourOf(options.HostConfig));
      const container = await owner.createContainer(options);
      owners.set(container.id, owner);
      return container;
    },
    listContainers: async (options?: Dockerode.ContainerListOptions) => {
      const list = async (owner: Dockerode) => {
        const containers = await owner.listContainers(options);
        for (const { Id } of containers) owners.set(Id, owner);
        return containers;
      };
      return (await Promise.all(dockers.map(list))).flat();
    },
    listVolumes: async (options?: Dockerode.VolumeListOptions) => {
      const lists = await Promise.all(dockers.map((owner) => owner.listVolumes(options)));
      // Without volumes, an engine answers null.
      const volumes = lists.map((list) => (list as { Volumes: Dockerode.VolumeInspectInfo[] | null }).Volumes ?? []);
      return { Volumes: volumes.flat(), Warnings: [] };
    },
    // A volume of that name may be on several engines.
    getVolume: (name: string) =>
      withMethods(manager.docker.getVolume(name), {
        remove: async (options?: Dockerode.VolumeRemoveOptions) => {
          await Promise.all(dockers.map((owner) => found(owner.getVolume(name).remove(options))));
        },
      }),
    // An engine tells the Swarm a moment late that a container has left its network. Until then it is in use.
    getNetwork: (id: string) => {
      const network = manager.docker.getNetwork(id);
      return withMethods(network, { remove: () => retry('a network without users', () => found(network.remove())) });
    },
    getEvents: async (options?: Dockerode.GetEventsOptions) =>
      joinLines(await Promise.all(dockers.map((owner) => owner.getEvents(options)))),
  });
  return { ...manager, docker };
}

/** A copy of the object in which these methods replace its own. */
function withMethods<T extends object, M extends object>(base: T, methods: M): T & M {
  return Object.assign(Object.create(base) as T, methods);
}

const SHARED = 'container:';

/** The container whose namespaces or volumes a new one shares; empty for none. */
function neighbourOf(host: Dockerode.HostConfig = {}): string {
  const shared = [host.NetworkMode, host.PidMode].find((mode) => mode?.startsWith(SHARED));
  return shared?.slice(SHARED.length) ?? (host.VolumesFrom as string[] | undefined)?.[0] ?? '';
}

/**
 * One stream with the lines of several. It breaks as soon as one of them ends: that engine is gone. Joined by whole
 * lines, since an event may arrive in two pieces.
 */
function joinLines(streams: readonly NodeJS.ReadableStream[]): NodeJS.ReadableStream {
  const joined = new PassThrough();
  for (const stream of streams) {
    const lines = createInterface({ input: stream });
    // readline repeats the error of its input, which is handled below.
    lines.on('error', () => undefined);
    lines.on('line', (line) => void joined.write(`${line}\n`));
    stream.on('error', (error: Error) => void joined.destroy(error));
    stream.on('end', () => void joined.destroy(new Error('an engine ended its stream of events')));
  }
  joined.on('close', () => {
    for (const stream of streams) (stream as unknown as { destroy(): void }).destroy();
  });
  return joined;
}
