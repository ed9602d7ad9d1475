import type Dockerode from 'dockerode';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, within } from '../../core/wait.js';
import { dockerodeOptions, reachOf, resolveEndpoint, type EngineEndpoint, type Reach } from './endpoint.js';
import { engineError } from './engine-errors.js';
import { findReachFromContainer, isInContainer } from './job-container.js';
import { tunnelTo } from './ssh-tunnel.js';

/** The oldest supported API version: that of Docker 20.10. */
const MINIMUM_API = '1.41';

/** A Docker engine that answered. */
export interface Engine extends Reach {
  docker: Dockerode;
  /** The host name of its machine. */
  name: string;
  /** For example `unix:///var/run/docker.sock`. */
  url: string;
  /** The setting that named it: `DOCKER_HOST`, `context <name>` or `default`. */
  source: string;
  /** Podman offers Docker's API too. */
  product: 'Docker' | 'Podman';
  serverVersion: string;
  apiVersion: string;
  /** As the engine writes it: `amd64`, `arm64`. */
  architecture: string;
  cgroupVersion: '1' | '2';
  storageDriver: string;
  rootDir: string;
  /** Tells it from others, also after a restart: its host and its folder there. */
  place: string;
  cores: number;
  memoryBytes: number;
  /** The version of its kernel, as `uname -r` has it. */
  kernel: string;
  isRootless: boolean;
  /** Where the other engines of its Swarm reach it; null unless it manages one. */
  swarmAddress: string | null;
  /** For child processes and testcontainers; not all of them know docker contexts. */
  environment: Readonly<Record<string, string>>;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Connects to the engine that the docker command would use.
 * @throws EnvironmentError `ENGINE_UNREACHABLE`, `ENGINE_PERMISSION`, `ENGINE_TOO_OLD`, `ENGINE_ADDRESS` or
 * `ENGINE_CONTEXT`, each with a hint.
 */
export async function connectEngine(
  env: Environment = process.env,
  timeoutMs = timeout('engineAnswer'),
): Promise<Engine> {
  const endpoint = resolveEndpoint(env);
  const tunnel = endpoint.url.startsWith('ssh:') ? await tunnelTo(endpoint.url) : undefined;
  const direct = tunnel ? { url: tunnel.url, source: endpoint.source } : endpoint;
  // Loaded here, since it takes longer than all of an audit of files.
  const { default: Client } = await import('dockerode');
  const docker = new Client(dockerodeOptions(direct));
  const asked = Promise.all([docker.version(), docker.info() as Promise<EngineInfo>]);
  const [version, info] = await within(asked, 'the Docker engine', timeoutMs).catch((error: unknown) => {
    throw engineError(error, endpoint);
  });
  const { Components = [] } = version as Partial<typeof version>;
  const product = Components.some(({ Name }) => Name === 'Podman Engine') ? 'Podman' : 'Docker';
  if (olderThan(version.ApiVersion, MINIMUM_API)) throw tooOld(`${product} ${version.Version}`, version.ApiVersion);
  let reach = reachOf(endpoint, env, tunnel?.host);
  if (reach.isLocal && isInContainer()) {
    const finding = findReachFromContainer(docker, { isDesktop: info.OperatingSystem === 'Docker Desktop' });
    const fromContainer = await within(finding, 'the Docker engine', timeoutMs).catch((error: unknown) => {
      throw engineError(error, endpoint);
    });
    reach = fromContainer ?? reach;
  }
  return {
    ...reach,
    docker,
    name: info.Name,
    url: endpoint.url,
    source: endpoint.source,
    product,
    serverVersion: version.Version,
    apiVersion: version.ApiVersion,
    architecture: version.Arch,
    cgroupVersion: info.CgroupVersion === '2' ? '2' : '1',
    storageDriver: info.Driver,
    rootDir: info.DockerRootDir,
    place: `${info.Name} ${info.DockerRootDir}`,
    cores: info.NCPU,
    memoryBytes: info.MemTotal,
    kernel: info.KernelVersion,
    isRootless: info.SecurityOptions?.includes('name=rootless') ?? false,
    swarmAddress: info.Swarm?.ControlAvailable ? info.Swarm.NodeAddr : null,
    environment: environmentOf(direct),
  };
}

/** Waits until an engine that stopped answering answers again. @throws EnvironmentError `WAIT_TIMEOUT`. */
export async function engineAnswers({ docker, url }: Engine): Promise<void> {
  const look = async () => {
    if (url.startsWith('ssh:')) await tunnelTo(url);
    const said = await docker.ping().then(
      () => null,
      (error: unknown) => messageOf(error),
    );
    return said === null ? { done: true as const, value: null } : { done: false as const, saw: said };
  };
  await waitFor(look, { what: 'the engine to come back', timeoutMs: timeout('engineStart'), intervalMs: 250 });
}

/** The part of `docker info` in use here; dockerode does not type it. */
interface EngineInfo {
  Name: string;
  CgroupVersion?: string;
  Driver: string;
  DockerRootDir: string;
  NCPU: number;
  MemTotal: number;
  KernelVersion: string;
  OperatingSystem: string;
  SecurityOptions?: string[] | null;
  Swarm?: { NodeAddr: string; ControlAvailable: boolean };
}

function environmentOf({ url, certificates = '' }: EngineEndpoint): Record<string, string> {
  return { DOCKER_HOST: url, DOCKER_TLS_VERIFY: certificates === '' ? '' : '1', DOCKER_CERT_PATH: certificates };
}

/** Compares versions like `1.41` numerically, part by part. */
export function olderThan(version: string, minimum: string): boolean {
  const parts = version.split('.').map(Number);
  for (const [index, wanted] of minimum.split('.').map(Number).entries()) {
    const part = parts[index] ?? 0;
    if (part !== wanted) return part < wanted;
  }
  return false;
}

function tooOld(release: string, api: string): EnvironmentError {
  return new EnvironmentError(`${release} has API ${api}; ${MINIMUM_API} is required`, {
    code: 'ENGINE_TOO_OLD',
    hint: 'Install Docker 20.10 or newer, or set DOCKER_HOST to a newer engine.',
  });
}
