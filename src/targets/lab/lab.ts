import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import type { StackNetwork } from '../../cluster/components/cluster.js';
import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { findBridgeObstacle } from '../../cluster/components/vip/bridge-access.js';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import { addressFromEnd } from '../../core/ipv4.js';
import { withLock } from '../../core/machine-lock.js';
import { freshSeed, seededRandom } from '../../core/random.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { found } from '../../infra/docker/engine-errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { execute } from '../../infra/docker/exec.js';
import {
  isKeptElsewhere,
  namedScope,
  newRunOwner,
  parseRunLabel,
  RUN_LABEL,
  runLabelOf,
} from '../../infra/docker/labels.js';
import { createNetwork } from '../stack/network.js';
import { removeStack } from '../stack/stack.js';
import { choosePorts } from '../../cluster/topology/ports.js';
import { startProject } from '../../infra/docker/compose-file.js';
import { containersOf } from '../compose/containers.js';
import { startTimeoutMs } from '../compose/project.js';
import { requireOwnCgroup } from './cgroup.js';
import { filesOf, generateKey, writeProject, writeSshConfig, type LabFiles } from './files.js';
import { ensureLabImage, labSource, type LabProgress } from './image.js';
import { SHAPES, type Shape, type ShapeName } from './shapes.js';

export interface LabOptions {
  name: string;
  shape: ShapeName;
  /** Which of Debian's two units runs Patroni. */
  unit: 'patroni' | 'patroni@';
}

interface LabHost {
  name: string;
  address: string;
  container: string;
  /** Where this machine reaches its sshd. */
  ssh: Endpoint;
}

/** Whether this machine reaches all ports of the host, at its own address. Otherwise it reaches only its sshd. */
export function isOnBridge({ ssh, address }: LabHost): boolean {
  return ssh.host === address;
}

/** A lab that is up. */
export interface Lab extends LabOptions, LabFiles {
  project: string;
  /** Patroni's scope, which `--allow-faults` takes. */
  cluster: string;
  hosts: LabHost[];
  /** Commands in which `{host}` stands for the name of a host. */
  power: { off: string; on: string };
  /** In a shape with a virtual IP: the value of `--via`. Its password is in `passwordFile`. */
  via?: string;
}

/**
 * Starts the hosts, and waits until each answers over SSH and the cluster is whole. On failure it removes them.
 * @throws UsageError `LAB_EXISTS`; EnvironmentError with the journal of a host that did not come up.
 */
export async function startLab(engine: Engine, options: LabOptions, progress: LabProgress): Promise<Lab> {
  const project = projectOf(options.name);
  const image = await ensureLabImage(engine, options.shape, progress);
  const run = runLabelOf(newRunOwner(true));
  const network = await claimNetwork(engine, options.name, run);
  const files = filesOf(project);
  try {
    const hosts = await planHosts(engine, project, network, SHAPES[options.shape].hosts);
    const addresses = hosts.map(({ name, address }) => [`LAB_${name.toUpperCase()}`, address] as const);
    writeProject(
      files,
      { LAB_PROJECT: project, LAB_IMAGE: image, LAB_RUN: run, ...Object.fromEntries(addresses) },
      hosts.map((host) => [host.name, isOnBridge(host) ? null : `${engine.bindAddress}:${host.ssh.port}`]),
      labSource(options.shape),
    );
    const { signal } = progress;
    await startProject({ path: files.composeFile, project, services: {} }, engine, { signal, imageTag: '' });
    for (const { id } of await containersOf(engine, project)) await requireOwnCgroup(engine.docker, id);
    const { hasVirtualIp }: Shape = SHAPES[options.shape];
    const vip = addressFromEnd(network.subnet, 10);
    await configure(engine, hosts, files, { UNIT: options.unit, SUBNET: network.subnet, VIP: vip });
    await Promise.all(hosts.map((host) => awaitHost(engine, host, files, signal)));
    const power = { off: `docker kill ${project}-{host}-1`, on: `docker start ${project}-{host}-1` };
    const via = hasVirtualIp && { via: `postgresql://app@${vip}:${USUAL_PORTS.haproxy}/shop` };
    return { ...options, project, cluster: 'staging', hosts, ...files, power, ...via };
  } catch (error) {
    await removeLab(engine, options.name).catch(() => undefined);
    throw error;
  }
}

/**
 * Removes the lab of that name in this scope, with its files; returns whether it was there.
 * @throws EnvironmentError `STACK_IN_USE` if it is another user's.
 */
export async function removeLab(engine: Engine, name: string): Promise<boolean> {
  const run = await runOf(engine, name);
  const { folder } = filesOf(projectOf(name));
  const owner = parseRunLabel(run ?? '');
  // A label without a scope names no user, but whoever started the lab has its files.
  if (owner?.scope === '' ? !existsSync(folder) : isKeptElsewhere(owner)) {
    const hint = 'Start a lab of your own with another --name.';
    throw new EnvironmentError(`the lab "${name}" is left alone: another user has started it`, {
      code: 'STACK_IN_USE',
      hint,
    });
  }
  if (run !== undefined) await removeStack(engine, run);
  rmSync(folder, { recursive: true, force: true });
  return run !== undefined;
}

export function projectOf(name: string): string {
  if (!/^[a-z0-9][a-z0-9-]{0,29}$/.test(name)) {
    throw new UsageError(`expected a --name of at most 30 of a-z, 0-9 and -, got ${name}`);
  }
  return ['patroni-chaos', namedScope(), name].filter(Boolean).join('_');
}

/** The run label of a lab. Its network has it, which is made first and removed last. */
async function runOf({ docker }: Engine, name: string): Promise<string | undefined> {
  return (await found(docker.getNetwork(projectOf(name)).inspect()))?.Labels?.[RUN_LABEL];
}

export function claimNetwork(engine: Engine, name: string, run: string): Promise<StackNetwork> {
  const claim = async (): Promise<StackNetwork> => {
    if ((await runOf(engine, name)) === undefined) return createNetwork(engine.docker, projectOf(name), run);
    throw new UsageError(`the lab "${name}" is there already`, {
      code: 'LAB_EXISTS',
      hint: `Remove it with "patroni-chaos lab down --name ${name}", or start a second one with another --name.`,
    });
  };
  return withLock('lab-network', () => undefined, claim);
}

async function planHosts(
  engine: Engine,
  project: string,
  network: StackNetwork,
  names: readonly string[],
): Promise<LabHost[]> {
  const toPublish = (await findBridgeObstacle(engine, network.gateway)) === null ? [] : names.map(() => null);
  const ports = await choosePorts(toPublish, engine.isLocal, seededRandom(freshSeed()));
  return names.map((name, index) => {
    const address = network.gateway.replace(/\d+$/, (last) => String(Number(last) + 10 + index));
    const port = ports[index];
    const ssh = port === undefined ? { host: address, port: 22 } : { host: engine.host, port };
    return { name, address, container: `${project}-${name}-1`, ssh };
  });
}

/** Configures the hosts, which lets them boot. Their keys come through the engine, so no first contact is trusted. */
async function configure(
  { docker }: Engine,
  hosts: readonly LabHost[],
  files: LabFiles,
  variables: Readonly<Record<string, string>>,
): Promise<void> {
  const password = (): string => randomBytes(18).toString('hex');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const environment = {
    ...variables,
    ...Object.fromEntries(hosts.map(({ name, address }) => [name.toUpperCase(), address])),
    AUTHORIZED_KEY: await generateKey(files),
    SUPERUSER_PASSWORD: password(),
    REPLICATION_PASSWORD: password(),
    REST_PASSWORD: password(),
    APP_PASSWORD: password(),
    AUTHORITY_KEY: privateKey.export({ type: 'pkcs8', format: 'pem' }),
  };
  const logins = `*:*:*:app:${environment.APP_PASSWORD}\n*:*:*:postgres:${environment.SUPERUSER_PASSWORD}\n`;
  writeFileSync(files.passwordFile, logins, { mode: 0o600 });
  const configured = hosts.map(async ({ name, container, ssh }) => {
    const output = await execute(docker, container, ['/opt/lab/configure'], {
      environment,
      timeoutMs: timeout('step'),
      isPublic: true,
    });
    return { name, ...ssh, publicKey: output.trim().split('\n').at(-1) ?? '' };
  });
  writeSshConfig(files, await Promise.all(configured));
}

async function awaitHost(
  { docker }: Engine,
  host: LabHost,
  { sshConfig }: LabFiles,
  signal: AbortSignal,
): Promise<void> {
  const inHost = (...command: string[]): Promise<string> =>
    execute(docker, host.container, command, { timeoutMs: timeout('answer'), isPublic: true });
  const isReady = async (): Promise<Seen<null>> => {
    await inHost('/opt/lab/is-ready');
    const login = ['-F', sshConfig, '-o', 'BatchMode=yes', host.name, 'sudo -n true'];
    await execa('ssh', login, { stdin: 'ignore', timeout: timeout('answer') });
    return { done: true, value: null };
  };
  await waitFor(isReady, {
    what: `${host.name} of the lab`,
    timeoutMs: startTimeoutMs(),
    intervalMs: 1000,
    signal,
    onTimeout: () => inHost('journalctl', '--lines', '15', '--no-pager').catch(() => 'systemd has not started'),
  });
}
