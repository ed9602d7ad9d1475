import type Docker from 'dockerode';
import { accessOf } from '../../scenario/clients/access.js';
import type { ClientContainer } from '../../scenario/clients/container.js';
import { CLIENT_LOAD, DRIVERS, imageTargetOf } from '../../scenario/clients/drivers.js';
import { libpqLoadOf } from '../../scenario/clients/libpq-load.js';
import { PROTOCOL_VERSION } from '../../scenario/clients/protocol.js';
import type { Client } from '../../scenario/clients/schema.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import type { ClusterRoute } from '../../cluster/components/routers.js';
import { EnvironmentError } from '../../core/errors.js';
import { write } from '../../core/output.js';
import { createRemovalError } from '../../core/removal.js';
import { maskOutput } from '../../core/secrets/mask.js';
import {
  CLIENT_ROLE,
  newRunOwner,
  PROJECT,
  PROJECT_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
  runLabelOf,
} from '../../infra/docker/labels.js';
import { imageName } from '../../infra/images/build-context.js';
import { ensureImages } from '../../infra/images/images.js';
import { oneLine } from '../../verdict/report/terminal/text.js';
import type { RunState } from '../run-state.js';
import { isolatedNamespace } from '../../infra/docker/isolation.js';
import { isRemoved } from '../../infra/docker/removed.js';
import { requireDocker } from '../../infra/remote/docker.js';
import { makePatient } from './outlast-rto.js';

interface ClientPlan {
  client: Pick<Client, 'name' | 'driver' | 'image' | 'command' | 'settings'>;
  cluster: Cluster;
  route: ClusterRoute;
  writer: number;
  /** What it executes, with $1 for the id. Absent for the load of a route. */
  sql?: string;
}

/** Starts a client on a route. The end of the run removes it, and writes its standard error to logs/. */
export async function startClient(run: RunState, container: ClientContainer, plan: ClientPlan): Promise<void> {
  const { client, cluster, route, writer, sql } = plan;
  const { scenario } = run.options;
  const engine = requireDocker(run.options.engine, `the client ${client.name}`);
  const driver = client.driver && DRIVERS[client.driver];
  const { network, environment } = await accessOf(engine.docker, cluster, route);
  const load = { route: route.route, writer, sql, origin: run.origin, limits: makePatient(scenario) };
  const log = run.directory.file(`logs/client-${client.name}.log`);
  run.cleanup.add('the log of a client', () =>
    write(log, container.log.map((line) => `${maskOutput(line)}\n`).join('')),
  );
  const { runId, namespace } = await joinNetwork(run, cluster);
  await container.start(engine.docker, {
    image: client.image ?? (await builtImage(run, imageTargetOf(client.driver ?? ''))),
    command: client.command,
    npmPackage: driver?.npmPackage,
    runId,
    network: namespace?.mode ?? network,
    environment: {
      ...environment,
      CHAOS_PROTOCOL: String(PROTOCOL_VERSION),
      CHAOS_SQL: sql ?? '',
      CHAOS_SETTINGS: JSON.stringify(client.settings),
      CHAOS_INTERVAL_MS: String(CLIENT_LOAD.intervalMs),
      CHAOS_WORKERS: String(CLIENT_LOAD.workers),
      ...(driver?.takesLoad ? { CHAOS_LOAD: libpqLoadOf(load) } : {}),
    },
  });
}

/** The owner of a client's container and, on an isolated stack, the namespace that it joins and that has its `ports`. */
export async function joinNetwork(
  run: RunState,
  cluster: Cluster,
  ports?: Docker.PortMap,
): Promise<{ runId: string; namespace?: { id: string; mode: string } }> {
  // A kept stack is not swept, but the clients of a killed run must be.
  const runId = run.options.keep ? runLabelOf(newRunOwner(false)) : cluster.runId;
  if (!cluster.topology.isIsolated) return { runId };
  const labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId, [ROLE_LABEL]: CLIENT_ROLE };
  const { docker } = requireDocker(run.options.engine);
  const namespace = await isolatedNamespace(docker, cluster, labels, ports);
  let isAsked = false;
  run.cleanup.add('the network of a client', () => {
    isAsked = true;
    return namespace.remove();
  });
  // Without it the client is cut off, and would seem not to recover. A wait also fails if the container is gone.
  const holder = docker.getContainer(namespace.id);
  void Promise.allSettled([holder.wait()]).then(async () => {
    if ((await isRemoved(holder)) && !isAsked)
      run.crash(createRemovalError(`a client's network (${namespace.id.slice(0, 12)})`));
  });
  return { runId, namespace };
}

/** Commands build it before the first stack comes up (`imageNeeds`), so this usually only finds it. */
async function builtImage({ options, signal }: RunState, target: string): Promise<string> {
  const { tag } = await ensureImages(requireDocker(options.engine), { targets: [target], signal });
  return imageName(target, tag);
}

/** The error for a client without which the run makes no sense. */
export function clientError(name: string, problem: string, lastLines: readonly string[]): EnvironmentError {
  const lines = [`the client ${name} ${problem}`, ...lastLines.map((line) => `  ${oneLine(line)}`)];
  return new EnvironmentError(lines.join('\n'), {
    code: 'CLIENT_FAILED',
    hint: `Its standard error is in the run's logs/client-${name}.log. docs/reference/drivers.md has the settings and the protocol.`,
  });
}
