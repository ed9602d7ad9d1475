import type { Engine } from '../../infra/docker/engine.js';
import { ChaosError, UsageError, EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { patroniCluster } from '../../cluster/components/patroni/client.js';
import type { StackNode, StackNetwork } from '../../cluster/components/cluster.js';
import type { ComposeFile } from '../../infra/docker/compose-file.js';
import { containersOf, type ProjectContainer } from './containers.js';
import { findDcsMembers, usersOfDcs } from './dcs-members.js';
import { findAccess } from '../find/logins.js';
import { failedServices, ignoredOfMembers, ignoredServices } from './ignored.js';
import { unreadyProxy } from '../find/ignored.js';
import { refuseUnknownServices } from '../shared/map-option.js';
import { deadMembers, findMembers, type Member } from './members.js';
import { openContainers, UNKNOWN_PID, type ContainerHost } from './hosts.js';
import { findRoutes } from './places.js';
import { inspectProgram } from '../inspect/inspect.js';
import { dcsOf } from '../inspect/dcs.js';
import { dataDirectoryOf, settingOf } from '../inspect/patroni.js';
import { programOfNode, programsNamed, runningOf } from '../inspect/running.js';
import { settingsInForce } from '../find/settings-in-force.js';
import { usualPorts, type UsualPort } from '../find/usual-ports.js';
import { isSameRef, type RemoteOf } from '../../infra/remote/remote.js';
import { ROUTE_NOT_READY, awaitProxies } from '../shared/open.js';
import type { GivenAccess, FoundProject } from '../shared/target.js';
import { identify } from '../shared/identity.js';
import { findBypassedName } from '../shared/via.js';
import { pollersOf } from '../shared/pollers.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import { IN_PROJECT } from './effects.js';
import { refuseModeOf } from '../../cluster/state/kinds/mode.js';
import { lackOf } from '../find/health.js';
import { describeProject, credentialsOf } from '../find/describe.js';
import { readNetwork } from '../stack/discover.js';

export interface ProjectOptions extends Omit<GivenAccess, 'consent'>, Partial<Pick<GivenAccess, 'consent'>> {
  file: ComposeFile;
  /** The name that it runs under. */
  name: string;
}

/**
 * Asks the containers of a project what they are. Waits until it is whole: one leader, every other member streams.
 * Then it waits for its proxies.
 * @param timeoutMs How long the cluster may take; longer for a project that has just been started.
 * @throws UsageError `NO_PATRONI`, `TWO_CLUSTERS`, `MAP`; EnvironmentError with what was seen last.
 */
export async function findProject(
  engine: Engine,
  options: ProjectOptions,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal },
): Promise<FoundProject> {
  const usual = await usualPorts();
  const beganMs = performance.now();
  const look = async (): Promise<Seen<FoundProject | ChaosError>> => {
    try {
      const mayAppear = performance.now() - beganMs < timeoutMs * TIME_TO_APPEAR;
      return await lookOnce(engine, options, { usual, mayAppear });
    } catch (error) {
      // Our own errors say that waiting does not help.
      if (error instanceof ChaosError && ![ROUTE_NOT_READY, 'BAD_ANSWER'].includes(error.code))
        return { done: true, value: error };
      throw error;
    }
  };
  const found = await waitFor(look, {
    what: `${options.name} to have one leader and all replicas streaming`,
    timeoutMs,
    intervalMs: 500,
    signal,
    hint: 'A run begins with a healthy cluster: see `patronictl list` there, and the logs of its containers.',
  });
  if (found instanceof ChaosError) throw found;
  return awaitProxies(found, () => lookOnce(engine, options, { usual, mayAppear: true }), signal);
}

/** The share of the time in which some container has to run Patroni. */
const TIME_TO_APPEAR = 1 / 3;

async function lookOnce(
  engine: Engine,
  options: ProjectOptions,
  { usual, mayAppear }: { usual: UsualPort; mayAppear: boolean },
): Promise<Seen<FoundProject>> {
  const { file, name, map, login } = options;
  refuseUnknownServices(map, Object.keys(file.services));
  const containers = await containersOf(engine, name);
  const running = await openContainers(
    engine,
    containers.filter(({ inspected }) => inspected.State.Running),
  );
  const { members, silent } = await findMembers(engine, running, { map, usual });
  if (!mayAppear && members.length + silent.length === 0) throw noPatroni(name, containers);
  const [first] = members;
  await refuseMode(first?.scope ?? name, members);
  const lacks = await lackOf(members, [...silent, ...deadMembers(containers, members, map)]);
  if (!first || lacks !== null) return { done: false, saw: lacks ?? 'no container that runs Patroni' };
  const access = await findAccess(members, login);
  const keys = { scope: first.scope, namespace: settingOf(first, 'namespace') || undefined };
  const [section] = dcsOf(first);
  const dcs = await findDcsMembers(engine, running, {
    map,
    cluster: keys,
    usual,
    token: settingOf(first, section, 'token'),
  });
  const known = [...members.map(({ node }) => node), ...dcs];
  const {
    nodes: proxies,
    routes,
    logins,
    ...ofRoutes
  } = await findRoutes(engine, running, { ...options, access, known });
  const { remoteOf } = remotesOf(engine, { runId: '' });
  const nodes = await withRunningPrograms([...known, ...proxies], { hosts: running, members }, remoteOf);
  const { settings, ignored } = await settingsInForce(first.node);
  const value = {
    ...keys,
    ...ofRoutes,
    patroniFiles: Object.fromEntries(
      members.map(({ node, files }) => [node.name, files.length === 1 ? files[0]?.ownPath : undefined]),
    ),
    nodes,
    containers,
    target: { ...IN_PROJECT, consent: options.consent ?? [] },
    dnsName: findBypassedName(
      members.map(({ values }) => values),
      map,
    ),
    dcsUsers: await usersOfDcs(dcs, keys, running),
    settings: { ...ofRoutes.settings, ...settings },
    ignored: [
      ...failedServices(containers),
      ...ofRoutes.unready.map(unreadyProxy),
      ...ofRoutes.ignored,
      ...ignored,
      ...ignoredOfMembers(members),
      ...ignoredServices(running, nodes),
    ],
    ...credentialsOf(logins),
    ...pollersOf({ nodes, routes }, ({ ref }) => remoteOf(ref)),
    patroniRemotes: new Map(members.map(({ node, host }) => [node.name, host.remote])),
    patroniConfigs: members.map(({ values }) => values),
    network: await networkOf(engine, members),
    description: {
      ...describeProject({ ...options, file: file.path }, { nodes, routes }, logins.load, logins.superuser.user),
      ...(await identify(members, [name])),
    },
    lines: nodes.map((node) => lineOf(node, containers)),
  };
  return { done: true, value };
}

/** The nodes, each with the way in which its program runs if it has a systemd unit or shares its container. */
function withRunningPrograms(
  nodes: readonly StackNode[],
  { hosts, members }: { hosts: readonly ContainerHost[]; members: readonly Member[] },
  remoteOf: RemoteOf,
): Promise<StackNode[]> {
  const inspected = nodes.map(async (node) => {
    const host = hosts.find(({ ref }) => isSameRef(ref, node.ref));
    const programs = host?.programs.filter(({ pid }) => pid !== UNKNOWN_PID) ?? [];
    const program = programOfNode(node, programs);
    const isShared = nodes.some((other) => other !== node && isSameRef(other.ref, node.ref));
    if (!program || (program.unit === undefined && !isShared)) return node;
    const member = members.find((one) => one.node === node);
    // PostgreSQL may have started after the survey.
    const dataDirectory =
      member && (programsNamed({ programs }, 'postmaster')[0]?.directory || dataDirectoryOf(member));
    const running = runningOf(program, dataDirectory);
    return { ...node, program: await inspectProgram(remoteOf(node.ref), { program, running, node }) };
  });
  return Promise.all(inspected);
}

function noPatroni(project: string, containers: readonly ProjectContainer[]): UsageError {
  const seen = containers.map(({ service, inspected: { State, Config } }) =>
    State.Running ? `${service} (${Config.Image})` : `${service} (exited with code ${State.ExitCode})`,
  );
  const message = `expected a compose project with Patroni, got ${project}: no such process in ${seen.join(', ')}`;
  return new UsageError(message, {
    code: 'NO_PATRONI',
    hint: 'Does Patroni run under another name? Then name its services: --map patroni=SERVICE',
  });
}

function lineOf({ name, role, ref }: StackNode, containers: readonly ProjectContainer[]): string {
  const service = containers.find(({ id }) => id === ref.id)?.service ?? '';
  return `${name}${service === name ? '' : ` (${service})`}: ${role}`;
}

/**
 * Before the wait for a whole cluster, which such a one would never be. @throws as `refuseModeOf`
 */
async function refuseMode(scope: string, members: readonly Pick<Member, 'node'>[]): Promise<void> {
  const listed = await Promise.any(members.map(({ node }) => patroniCluster(node))).catch(() => undefined);
  if (listed) refuseModeOf(scope, listed.pause === true, listed.members);
}

/** How long a project may take that has just been started. */
export function startTimeoutMs(): number {
  return timeout('firstLeader') + timeout('replicasStreaming');
}

/**
 * The first network that all members share, with the names of the others.
 * @throws EnvironmentError `NETWORK_MISSING`
 */
async function networkOf({ docker }: Engine, members: readonly Member[]): Promise<StackNetwork> {
  const [first, ...rest] = members.map(({ container }) => Object.values(container.inspected.NetworkSettings.Networks));
  const shared = (first ?? []).filter(({ NetworkID }) =>
    rest.every((networks) => networks.some((own) => own.NetworkID === NetworkID)),
  );
  const inspected = shared.map(async ({ NetworkID, Gateway }) =>
    readNetwork(await docker.getNetwork(NetworkID).inspect(), Gateway),
  );
  const [found, ...others] = (await Promise.all(inspected)).filter((network) => network !== null);
  if (found) return { ...found, others: others.map(({ name }) => name) };
  throw new EnvironmentError('the members share no network with an IPv4 subnet and a gateway', {
    code: 'NETWORK_MISSING',
    hint: 'Projects with network_mode: host are not supported.',
  });
}
