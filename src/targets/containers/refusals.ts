import { isDcs } from '../../cluster/components/dcs-models.js';
import type { ProgramName } from '../../cluster/components/host.js';
import { isNameOf, type Client, type Container, type HostEngine } from './engine.js';
import { networkOwnerOf, unseenNetwork } from './network.js';
import { erasedBy } from './storage.js';

/** By the label that each puts on its containers. */
const MANAGERS = {
  'com.docker.swarm.task.id': 'Swarm',
  'io.kubernetes.pod.uid': 'Kubernetes',
  'com.hashicorp.nomad.alloc_id': 'Nomad',
  'com.amazonaws.ecs.task-arn': 'ECS',
};

/** A container with what runs in it. */
export interface Inhabited {
  container: Container;
  programs: readonly ProgramName[];
  /** Paths in it at which PostgreSQL and a DCS have their data. */
  data: readonly string[];
}

/** Why no drill is done on a cluster with this container. */
export function obstacleOf(container: Container, engine: HostEngine): string | undefined {
  const [, manager] = Object.entries(MANAGERS).find(([label]) => label in container.Config.Labels) ?? [];
  if (manager) return `is a task of ${manager}, which could replace it during a fault`;
  const network = unseenNetwork(networkOwnerOf(container, engine), engine);
  return network && `is on ${network}, which the host's firewall cannot cut`;
}

/** The systemd service whose `docker run` or `docker start` waits for a container. */
export function unitOf(container: Container, { clients }: HostEngine): string | undefined {
  return clients.find((client) => client.unit && startsIt(client, container))?.unit;
}

/** Why a program of a container must not be ended: nothing could bring it back as it was, or more would end. */
export function refusalOf(program: ProgramName, inhabited: Inhabited, engine: HostEngine): string | undefined {
  const { container, programs, data } = inhabited;
  const unit = unitOf(container, engine);
  // Patroni stands for its node, with PostgreSQL and a pooler.
  const beside = programs
    .toSpliced(programs.indexOf(program), 1)
    .find((other) => program !== 'patroni' || other === 'patroni' || isDcs(other));
  if (beside) return `also runs ${beside}, which would end with it`;
  const guest = engine.containers.find(({ HostConfig: { NetworkMode, PidMode, IpcMode } }) =>
    [NetworkMode, PidMode, IpcMode].some((mode) => isNameOf(container, mode.replace(/^container:|.*/, ''))),
  );
  if (guest) return `shares its namespaces with ${guest.Name}, which would lose them`;
  const inMemory = data.find((path) => erasedBy(container, path) === 'stop');
  if (inMemory) return `has ${inMemory} in memory, so its end would erase that`;
  if (unit !== undefined) {
    const erased = data.find((path) => erasedBy(container, path));
    const isUnknown = data.length === 0 && hasData(program);
    return erased || isUnknown ? `may be removed by ${unit}, and with it ${erased ?? 'its data'}` : undefined;
  }
  if (container.HostConfig.AutoRemove) return 'was started with --rm, so its end would remove it';
  const client = engine.clients.find((one) => waitsFor(one, container));
  return (
    client &&
    `has a docker command that waits for its end${client.unit ? ` in ${client.unit}` : ''}, after which it may be removed`
  );
}

export function hasData(program: ProgramName): boolean {
  return program === 'patroni' || isDcs(program);
}

function startsIt(client: Client, container: Container): boolean {
  const { argv } = client;
  if (!argv.includes('run')) return argv.includes('start') && argv.some((word) => isNameOf(container, word));
  return argv.includes(container.Config.Image) && nameIn(client, container.Config.Image) === container.Name;
}

/** What follows the image belongs to the program, and etcd has a `--name` too. */
function nameIn({ argv }: Client, image: string): string | undefined {
  const words = argv.slice(0, argv.indexOf(image)).flatMap((word) => word.split(/=(.*)/s, 2));
  return words.find((_word, at) => words[at - 1] === '--name');
}

/** Which containers a `docker run` without a name or a `docker compose up` has made is not known, so all count. */
function waitsFor(client: Client, container: Container): boolean {
  const { argv, unit } = client;
  const { Image, Labels } = container.Config;
  if (argv.includes('up')) return 'com.docker.compose.project' in Labels;
  if (argv.includes('run')) return argv.includes(Image) && (nameIn(client, Image) ?? container.Name) === container.Name;
  const verbs = ['start', 'attach', 'wait', ...(unit ? ['logs'] : [])];
  return verbs.some((verb) => argv.includes(verb)) && argv.some((word) => isNameOf(container, word));
}
