import { randomBytes } from 'node:crypto';
import pRetry from 'p-retry';
import { predictPreemptionMs } from '../../cluster/components/vip/preemption.js';
import { sleep } from '../../core/wait.js';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import { seededRandom } from '../../core/random.js';
import { composeUp } from './compose.js';
import { closeTunnel, reachPorts } from './engine-tunnel.js';
import { discover } from './discover.js';
import type { Engine } from '../../infra/docker/engine.js';
import { findRemovedNode } from '../../infra/docker/removed.js';
import { relayPorts } from '../../infra/setup/relay.js';
import type { StackImages } from '../../infra/images/images.js';
import { stackImages } from '../../infra/setup/stack-images.js';
import { passThroughConfig } from '../../cluster/topology/pass-through-settings.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { choosePorts, unsharedPorts } from '../../cluster/topology/ports.js';
import { awaitReady, type ReadyOptions, type ReadyTimes } from './ready.js';
import { settingsToEnvironment, type StackSettings } from '../../cluster/components/settings.js';
import { listResources, removeRuns } from '../../infra/docker/sweep.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { patroniNodes, type Cluster, type Credentials, type StackNetwork } from '../../cluster/components/cluster.js';
import { newTlsSecrets, tlsVariables, withTls } from './tls.js';
import { createNetwork } from './network.js';
import { noClusterOf } from './no-cluster.js';
import { adoptDcsPort } from './no-dcs.js';
import { dcsNodes } from '../../cluster/components/dcs-registry.js';
import { Refusals } from './refusals.js';
import { saveLogs, type SaveLog } from './save-logs.js';
import { pauseCluster } from './pause.js';
import { adoptRestLogin, twinVariables } from './twin-environment.js';
import { layoutSchema } from '../../cluster/topology/layout.js';
import { addBinaryVersions } from './binary-versions.js';
import { KEEPER_TARGET, makeDisks } from '../../infra/docker/disk-keeper.js';
import { imageName } from '../../infra/images/build-context.js';
import { DEVICES_VARIABLE } from '../../cluster/topology/add-ons/disks.js';
import { readCompose, type ComposeService } from '../../cluster/topology/compose-services.js';
import { addressOf, interpolate, networkVariables } from '../../cluster/topology/twin/variables.js';
import { findKey } from '../../core/node-names.js';

/** The name of the network in every compose file of a stack. */
const STACK_NETWORK = 'cluster';

export interface StackOptions extends Pick<ReadyOptions, 'awaitFailure'> {
  engine: Engine;
  /** Those that set-up provides, for the helpers of faults. */
  images: StackImages;
  topology: Topology;
  settings: StackSettings;
  /** Left running after this process ends; only `down` removes it. */
  keep: boolean;
  /** Seed for the choice of ports. */
  seed: number;
  /**
   * Publishes a port that only one service has under its own number, where that is free. Convenient for people;
   * concurrent runs need other ports.
   */
  ownPortNumbers?: boolean;
  signal: AbortSignal;
  /** The label of everything that belongs to the stack, for a caller that removes it; a new one by default. */
  runId?: string;
  /** The folder that gets the logs of a stack that does not come up. */
  saveLog?: SaveLog | undefined;
}

export interface Stack {
  cluster: Cluster;
  times: ReadyTimes;
}

const PORT_ATTEMPTS = 3;

/**
 * Brings up a topology and waits until it accepts a client's writes and every replica streams. On failure it
 * saves the logs and removes everything.
 * @throws EnvironmentError with the last log lines of a node that did not come up.
 */
export async function bringUp(options: StackOptions): Promise<Stack> {
  const { engine, topology, runId = runLabelOf(newRunOwner(options.keep)) } = options;
  const composeProject = composeProjectOf(runId);
  const credentials = newCredentials();
  const secrets = topology.tls && newTlsSecrets(engine);
  const random = seededRandom(options.seed ^ process.pid ^ Number.parseInt(runId.slice(0, 8), 16));
  let started: Cluster['nodes'] = [];
  try {
    // Most callers have built them; some have a topology only by now.
    const needs = { composeFiles: composeFiles(options), packages: options.settings.packages };
    const { tag } = await stackImages(engine, needs, { signal: options.signal });
    const startedAt = performance.now();
    const portTaken = (error: unknown) => error instanceof EnvironmentError && error.code === 'PORT_TAKEN';
    const start = async (attempt: number) => {
      const preferred = options.ownPortNumbers && attempt === 1 ? unsharedPorts(topology) : [];
      const ports = await portVariables(topology, preferred, engine.isLocal, random);
      const name = `${composeProject}_${STACK_NETWORK}`;
      const network = await createNetwork(engine.docker, name, runId, composeLabels(composeProject));
      const addresses = fixedAddresses(topology, network);
      const environment = {
        ...twinVariables({ topology, network, credentials, scope: topology.scope ?? DEFAULT_SCOPE }),
        ...runVariables(options, tag, runId, credentials),
        ...(secrets && tlsVariables(secrets)),
        ...(await provideDisks(options, tag, runId)),
        ...ports,
      };
      try {
        await composeUp(engine, { files: composeFiles(options), added: addresses }, composeProject, environment);
      } catch (error) {
        const refusal = await refusalAtStart(engine, topology, runId).catch(() => undefined);
        // The next attempt needs the names. After any other error, the logs are saved first.
        if (portTaken(error)) await removeStack(engine, runId);
        throw refusal ?? error;
      }
    };
    // Between our check and the start, another process may take a port; then retry with other ports.
    await pRetry(start, {
      retries: PORT_ATTEMPTS - 1,
      minTimeout: 0,
      shouldRetry: ({ error }) => portTaken(error),
      signal: options.signal,
    });
    const composeMs = performance.now() - startedAt;
    const found = await discover(engine, topology, runId);
    started = found.nodes;
    const published = found.nodes.flatMap(({ ports }) => [...ports.values()].flatMap(({ port }) => port || []));
    await relayPorts(engine, published, runId);
    const plain = {
      ...found,
      nodes: await reachPorts(engine, { ...found, runId }),
      runId,
      composeProject,
      topology,
      credentials,
      scope: topology.scope ?? DEFAULT_SCOPE,
      toolsImage: options.images.names.tools,
    };
    const versionless = secrets ? await withTls(engine, plain, secrets, options.signal) : plain;
    if (topology.twin) for (const node of patroniNodes(versionless)) adoptRestLogin(versionless, topology, node);
    for (const node of dcsNodes(versionless)) adoptDcsPort(versionless, node);
    const { times, ...seen } = await awaitReady(engine, versionless, { ...options, startedAt, composeMs });
    // The proxy that started first may have the virtual IP only until another one preempts it.
    const settledAt =
      startedAt + composeMs + predictPreemptionMs(topology, options.settings, Object.keys(topology.routes));
    await sleep(Math.max(0, settledAt - performance.now()), options.signal);
    if (topology.twin && layoutSchema.parse(topology.twin.layout).paused)
      await pauseCluster(versionless, options.signal);
    const cluster = { ...versionless, ...seen };
    cluster.versions = await addBinaryVersions(engine, cluster, needs.packages);
    return { cluster, times };
  } catch (error) {
    const removal = options.signal.aborted ? undefined : await findRemovedNode(engine.docker, started);
    if (options.saveLog) await saveLogs(engine.docker, runId, options.saveLog);
    await removeStack(engine, runId).catch(() => undefined);
    throw removal ?? error;
  }
}

/** Testcontainers waits in vain for the ports of a container that ends at once. */
async function refusalAtStart(engine: Engine, topology: Topology, runId: string): Promise<Error | undefined> {
  if (!topology.twin?.programs) return undefined;
  const refusals = new Refusals(engine.docker, { ...(await discover(engine, topology, runId)), topology });
  const refused = await refusals.look(false);
  return refused.length > 0 ? noClusterOf([], refused, refusals) : undefined;
}

function composeFiles({ topology, settings }: StackOptions): string[] {
  if (settings.dataDisk === '') return [topology.composeFile];
  if (topology.dataDiskFile !== undefined) return [topology.composeFile, topology.dataDiskFile];
  throw new UsageError(`topology ${topology.name} has no disk for each node, got dataDisk: ${settings.dataDisk}`);
}

/** The name of a run's compose project, from its run label, which begins with the run's id. */
export function composeProjectOf(runId: string): string {
  return `patroni-chaos-${runId.slice(0, 8)}`;
}

/** Removes all resources of one run from the engine; resources that are already gone are no error. */
export async function removeStack(engine: Engine, runId: string): Promise<void> {
  await closeTunnel(runId);
  await removeRuns(engine.docker, await listResources(engine.docker, runId));
}

const DEFAULT_SCOPE = 'chaos';

function newCredentials(): Credentials {
  const password = () => randomBytes(18).toString('base64url');
  return { superuser: password(), replication: password(), rewind: password(), app: password() };
}

function runVariables(
  options: StackOptions,
  imageTag: string,
  runId: string,
  credentials: Credentials,
): Record<string, string> {
  const { topology, engine, settings } = options;
  const { run, accounts } = topology;
  return {
    ...settingsToEnvironment(settings),
    [run.id]: runId,
    [run.imageTag]: imageTag,
    [run.bindAddress]: engine.bindAddress,
    [run.scope]: topology.scope ?? DEFAULT_SCOPE,
    ...(run.etcdToken ? { [run.etcdToken]: runId } : {}),
    ...freeVariables(options),
    [accounts.superuser.passwordEnv]: credentials.superuser,
    [accounts.replication.passwordEnv]: credentials.replication,
    [accounts.rewind.passwordEnv]: credentials.rewind,
    [accounts.app.passwordEnv]: credentials.app,
  };
}

function freeVariables({ topology: { run }, settings: { passThrough } }: StackOptions): Record<string, string> {
  if (!passThrough) return {};
  return {
    ...(run.dynamicConfig ? { [run.dynamicConfig]: JSON.stringify(passThroughConfig(passThrough)) } : {}),
    ...(run.tags ? { [run.tags]: JSON.stringify(passThrough.tags) } : {}),
  };
}

async function portVariables(
  topology: Topology,
  preferred: readonly number[],
  local: boolean,
  random: () => number,
): Promise<Record<string, string>> {
  const published = topology.services.flatMap((service) => Object.values(service.ports));
  const wanted = published.map(({ container }) => (preferred.includes(container) ? container : null));
  const ports = await choosePorts(wanted, local, random);
  return Object.fromEntries(published.map(({ env }, index) => [env, String(ports[index])]));
}

/** Makes the disks of a topology that has any; returns the variables for its compose file. @throws as makeDisks */
async function provideDisks(
  { engine, topology }: { engine: Engine; topology: Topology },
  imageTag: string,
  runId: string,
): Promise<Record<string, string>> {
  if (!topology.disks) return {};
  const image = imageName(KEEPER_TARGET, imageTag);
  return { [DEVICES_VARIABLE]: await makeDisks(engine.docker, { image, runId, nodes: topology.disks }) };
}

/**
 * What pins each service to the address that it has in a twin. A host keeps its address when it restarts, and the
 * cluster relies on that: after a cut, only a reset from there frees the replication slot of a killed replica. Podman would give a
 * restarted container a new address, and Docker the lowest free one, which may be that of a node that is down.
 */
function fixedAddresses(topology: Topology, network: StackNetwork): Record<string, ComposeService> {
  const { services } = readCompose(topology.composeFile);
  const variables = networkVariables(topology, network);
  const pinned = topology.services
    .map(findKey)
    .filter((name) => services[name]?.['networks'] !== undefined)
    .map((name): [string, ComposeService] => [
      name,
      { networks: { [STACK_NETWORK]: { ipv4_address: interpolate(addressOf(name), variables) } } },
    ]);
  return Object.fromEntries(pinned);
}

/** The labels by which Compose takes an existing network for the one that it would have made. */
function composeLabels(project: string): Record<string, string> {
  return { 'com.docker.compose.project': project, 'com.docker.compose.network': STACK_NETWORK };
}
