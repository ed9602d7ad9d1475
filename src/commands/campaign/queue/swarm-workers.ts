import type Docker from 'dockerode';
import { EnvironmentError } from '../../../core/errors.js';
import type { Cleanup } from '../../../core/cleanup.js';
import { lastLogLines } from '../../../infra/docker/container-log.js';
import { DEFAULT_SOCKET } from '../../../infra/docker/endpoint.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { statusOf } from '../../../infra/docker/engine-errors.js';
import {
  newRunOwner,
  PROJECT,
  PROJECT_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
  runLabelOf,
} from '../../../infra/docker/labels.js';
import { GRACE_MS, removeService, type SwarmTask } from '../../../infra/docker/services.js';

/** One name in a Swarm: a second campaign would put a second stack on each node, and both would measure that. */
const SERVICE = 'patroni-chaos-workers';
const NS_PER_MS = 1_000_000;
/** A node whose worker has failed this often in a row, each time this soon, cannot run one. */
const FALSE_STARTS = 3;
const FALSE_START_MS = 30_000;
const QUOTED_LINES = 15;

export interface SwarmWorkers {
  /** The names of all images that a node needs, that of the worker first. */
  images: readonly string[];
  /** The URL of the queue, and the password for it. */
  queue: { url: string; password: string | undefined };
  /** Further options of `worker`. */
  flags?: readonly string[];
}

/**
 * Starts a worker on every node of the Swarm that this engine manages, each with its own node's engine. Swarm restarts
 * a worker that was killed. `cleanup` removes them. Returns a function that reports what keeps nodes from working,
 * and that throws EnvironmentError `WORKERS_GONE` once no node can run a worker.
 * @throws EnvironmentError `SWARM_TAKEN` while another campaign has its workers there.
 */
export async function startSwarmWorkers(
  { docker }: Pick<Engine, 'docker'>,
  workers: SwarmWorkers,
  cleanup: Cleanup,
  notify: (text: string) => void,
): Promise<() => Promise<void>> {
  const spec = serviceOf(workers, await referenceOf(docker, workers.images[0] ?? ''));
  const { id } = (await docker.createService(spec).catch((error: unknown) => {
    throw statusOf(error) === 409 ? taken() : error;
  })) as unknown as { id: string };
  cleanup.add('the workers in the Swarm', () => removeService(docker, id));
  const told = new Set<string>();
  return async () => {
    // The workers go on while the manager does not answer.
    const tasks = (await docker.listTasks({ filters: { service: [id] } }).catch(() => [])) as SwarmTask[];
    for (const problem of await problemsOf(docker, tasks, workers.images).catch(() => [])) {
      if (!told.has(problem)) notify(problem);
      told.add(problem);
    }
    const byNode = [...Map.groupBy(tasks, ({ NodeID }) => NodeID).values()];
    if (byNode.length > 0 && byNode.every(cannotStart)) throw await describeFalseStarts(docker, id);
  };
}

/** Swarm creates a node's next task as soon as one has failed, so the newest one tells nothing yet. */
function cannotStart(tasks: readonly SwarmTask[]): boolean {
  const sorted = tasks.toSorted((a, b) => Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt));
  const isFalseStart = ({ CreatedAt, Status: { Err, Timestamp } }: SwarmTask): boolean =>
    Err !== undefined && Date.parse(Timestamp) - Date.parse(CreatedAt) < FALSE_START_MS;
  const last = sorted.slice(-FALSE_STARTS - 1, -1);
  return last.length === FALSE_STARTS && last.every(isFalseStart) && sorted.at(-1)?.Status.State !== 'running';
}

/** Quotes the last worker on this engine, since its output goes with the service. */
async function describeFalseStarts(docker: Docker, service: string): Promise<EnvironmentError> {
  const filters = { label: [`com.docker.swarm.service.id=${service}`], status: ['exited'] };
  const [last] = await docker.listContainers({ all: true, filters });
  const lines = last ? await lastLogLines(docker, last.Id, QUOTED_LINES) : [];
  const message = `on every node, the worker has failed ${FALSE_STARTS} times at its start`;
  return new EnvironmentError([message, ...lines].join('\n  '), { code: 'WORKERS_GONE' });
}

/** The same for each worker on a node, and not the node's own: see ownerState in docker/labels.ts. */
const WORKER_NAME = '{{.Node.Hostname}}-worker';

/** The service as the engine's API takes it. */
function serviceOf({ queue: { url, password }, flags = [] }: SwarmWorkers, image: string): Docker.CreateServiceOptions {
  return {
    Name: SERVICE,
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)), [ROLE_LABEL]: 'workers' },
    Mode: { GlobalJob: {} },
    TaskTemplate: {
      ContainerSpec: {
        Image: image,
        Args: ['worker', '--queue', url, ...flags],
        Env: [`PATRONI_CHAOS_HOST=${WORKER_NAME}`, ...(password === undefined ? [] : [`PGPASSWORD=${password}`])],
        Hostname: WORKER_NAME,
        Init: true,
        CapabilityAdd: ['CAP_SYS_NICE'],
        Mounts: [{ Type: 'bind', Source: DEFAULT_SOCKET, Target: DEFAULT_SOCKET }],
        StopGracePeriod: GRACE_MS * NS_PER_MS,
      },
      // Stacks publish their ports on the loopback of their host.
      Networks: [{ Target: 'host' }],
      RestartPolicy: { Condition: 'on-failure', Delay: 5000 * NS_PER_MS },
    },
  };
}

/**
 * The image by its digest if it was pushed to a registry, so that each node pulls it. Otherwise by its ID: then a node
 * uses the one that was loaded there, and asks no registry.
 */
async function referenceOf(docker: Docker, name: string): Promise<string> {
  const { Id, RepoDigests } = await docker.getImage(name).inspect();
  return RepoDigests.find((digest) => !digest.startsWith('patroni-chaos/')) ?? Id;
}

async function problemsOf(docker: Docker, tasks: readonly SwarmTask[], images: readonly string[]): Promise<string[]> {
  const failed = tasks.filter(({ Status }) => Status.Err);
  if (failed.length === 0) return [];
  const nodes = (await docker.listNodes()) as { ID: string; Description: { Hostname: string } }[];
  return failed.map(({ NodeID, Status: { Err = '' } }) => {
    const name = nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname ?? NodeID;
    const load = `docker save ${images.join(' ')} | ssh ${name} docker load`;
    return `worker on ${name}: ${Err}${/no such image/i.test(Err) ? `\n  ${load}` : ''}`;
  });
}

function taken(): EnvironmentError {
  return new EnvironmentError('another campaign has its workers in this Swarm', {
    code: 'SWARM_TAKEN',
    hint: `Wait for its end. If it was killed on another machine: \`docker service rm ${SERVICE}\``,
  });
}
