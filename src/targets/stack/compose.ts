import { writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { WaitStrategy } from 'testcontainers';
import { serviceNames, type ComposeService } from '../../cluster/topology/compose-services.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { NO_HOST } from '../../infra/docker/endpoint.js';
import type { Engine } from '../../infra/docker/engine.js';
import { NO_PROXY } from '../../infra/docker/no-proxy.js';
import { describeMissingCompose, LACKS_COMPOSE } from '../../infra/docker/compose-file.js';

/**
 * Testcontainers waits for nothing. The stack's own checks (ready.ts) look at the whole cluster, not at one container.
 */
const startedIsEnough: WaitStrategy = {
  waitUntilReady: () => Promise.resolve(),
  withStartupTimeout: () => startedIsEnough,
  isStartupTimeoutSet: () => false,
  getStartupTimeout: () => timeout('composeUp'),
};

/** Stacks that come up at the same time must not restore each other's variables. */
let connecting: Promise<void> | undefined;

/**
 * Runs `docker compose up` on a topology's compose files; the folder of the first one is the project's. `added`
 * has further keys for services.
 * Testcontainers' reaper is not used: a site without a registry cannot pull its image.
 * Our labels and the sweep replace it.
 * @throws EnvironmentError `PORT_TAKEN` when a published port is in use; `COMPOSE_UP` for everything else.
 */
export function composeUp(
  engine: Engine,
  { files, added }: { files: readonly string[]; added: Readonly<Record<string, ComposeService>> },
  project: string,
  environment: Record<string, string>,
): Promise<void> {
  return withTemporaryFolder(async (folder) => {
    const override = join(folder, 'override.json');
    const services = files
      .flatMap(serviceNames)
      .map((name) => [name, { ...added[name], environment: NO_PROXY }] as const);
    await writeFile(override, JSON.stringify({ services: Object.fromEntries(services) }));
    await startServices(engine, [...files, override], project, environment);
  });
}

async function startServices(
  engine: Engine,
  files: readonly string[],
  project: string,
  environment: Record<string, string>,
): Promise<void> {
  process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true';
  // It takes half a second to load, and a run on a cluster that is already up does not need it.
  const { DockerComposeEnvironment } = await import('testcontainers');
  const directory = dirname(files[0] ?? '');
  const names = files.map((file) => relative(directory, file));
  const compose = new DockerComposeEnvironment(directory, names)
    .withProjectName(project)
    // Also among the arguments, by which the compose of a killed run is found.
    .withClientOptions({ composeOptions: ['--project-name', project] })
    .withEnvironment({ ...environment, ...engine.environment })
    .withAutoCleanup(false)
    .withDefaultWaitStrategy(startedIsEnough);
  try {
    connecting ??= connectTestcontainers(engine).finally(() => (connecting = undefined));
    await connecting;
    await within(compose.up(), 'docker compose up', timeout('composeUp'));
  } catch (error) {
    throw composeError(error);
  }
}

/**
 * Testcontainers knows no contexts. It reads the engine's address from the process's environment, once. The variables
 * are restored: a worker that inherited them would take a tunnel for a local engine.
 */
async function connectTestcontainers(engine: Engine): Promise<void> {
  const { getContainerRuntimeClient } = await import('testcontainers');
  // In a container it would pull and run an image of its own to find the engine's host, which we do not ask it for.
  const host = process.env['TESTCONTAINERS_HOST_OVERRIDE'] || NO_HOST;
  const environment = { ...engine.environment, TESTCONTAINERS_HOST_OVERRIDE: host };
  const before = Object.keys(environment).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, environment);
  try {
    const client = await within(getContainerRuntimeClient(), 'the Docker engine', timeout('engineAnswer'));
    // After a failed `up` it would remove the containers with their logs. Our caller saves those, and then removes all.
    client.compose.down = () => Promise.resolve();
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  }
}

function composeError(error: unknown): EnvironmentError {
  const message = messageOf(error);
  if (/port is already allocated|address already in use/.test(message)) {
    const port = /:(\d+)(?: failed|:)/.exec(message)?.[1] ?? '';
    return new EnvironmentError(`a port of the stack is in use${port ? `: ${port}` : ''}`, {
      code: 'PORT_TAKEN',
      cause: error,
      hint: 'Stop the process that uses it, or let the harness choose free ports (`patroni-chaos run`, `up`).',
    });
  }
  if (LACKS_COMPOSE.test(message)) return describeMissingCompose();
  const full = /no space left on device/i.test(message);
  return new EnvironmentError(`docker compose up failed: ${message.split('\n').slice(-5).join('\n')}`, {
    code: full ? 'DISK_FULL' : 'COMPOSE_UP',
    cause: error,
    hint: full
      ? 'Free disk space where the engine keeps its data, e.g. with `docker system prune`.'
      : '`patroni-chaos doctor` shows what the engine can do.',
  });
}
