import type { Engine } from '../../infra/docker/engine.js';
import { ChaosError, UsageError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { isLeader, isStreaming, patroniStatus } from '../../cluster/components/patroni/client.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import type { ComposeFile } from './compose-file.js';
import { containersOf, type ProjectContainer } from './containers.js';
import { findDcsMembers } from './dcs-members.js';
import { findAccess, type Access } from './logins.js';
import { failedServices, ignoredOfMembers, ignoredServices, unreadyProxy } from './ignored.js';
import { refuseUnknownServices, type Mapping } from './map-option.js';
import { deadMembers, findMembers, type ContainerPrograms, type Member } from './members.js';
import { networkOf } from './network.js';
import { programsOf, withRunningPrograms } from './programs.js';
import { ROUTE_NOT_READY } from './proxy.js';
import { findRoutes, type FoundRoutes } from './routes.js';
import { settingsInForce } from './settings-in-force.js';
import { usualPorts, type UsualPort } from './usual-ports.js';
import type { LibpqParameters } from '../../core/libpq/keywords.js';
import { isSameRef } from '../../infra/remote/remote.js';

export interface ProjectOptions {
  file: ComposeFile;
  /** The options of the command line that lead here. */
  options: string;
  /** The name that it runs under. */
  name: string;
  map: readonly Mapping[];
  /** The user that the load logs in as; from the containers' own configuration where absent. */
  login?: LibpqParameters | undefined;
}

/** The user's own project, with everything that a run has to know. */
export interface FoundProject extends Pick<
  Cluster,
  'nodes' | 'network' | 'scope' | 'namespace' | 'credentials' | 'drill' | 'pods' | 'patroniFiles'
> {
  needsTls: boolean;
  description: ProjectDescription;
  containers: readonly ProjectContainer[];
  /** The settings that it runs with, as far as our table of settings knows them. */
  settings: SettingOverrides;
  /** What of its configuration a run does not go by. */
  ignored: Change[];
  /** "patroni1 (db-a): patroni", for each node. */
  lines: string[];
  /** As in FoundRoutes. */
  unready: string[];
  routeNotes?: string[];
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
      if (error instanceof ChaosError && error.code !== ROUTE_NOT_READY) return { done: true, value: error };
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

/**
 * Looks again until every proxy leads to the cluster, since the load would go past one that does not. A proxy may serve
 * something else, so after the time-out this returns what was found last, which lists it.
 */
export async function awaitProxies<Found extends Pick<FoundProject, 'unready'>>(
  first: Found,
  look: () => Promise<Seen<Found>>,
  signal: AbortSignal,
): Promise<Found> {
  let latest = first;
  const ready = async (): Promise<Seen<Found>> => {
    const seen = await look();
    if (!seen.done) return seen;
    latest = seen.value;
    return latest.unready.length === 0 ? seen : { done: false, saw: `no route through ${latest.unready.join(', ')}` };
  };
  if (first.unready.length === 0) return first;
  try {
    return await waitFor(ready, { what: 'the proxies', timeoutMs: timeout('proxiesReady'), intervalMs: 500, signal });
  } catch (error) {
    if (error instanceof WaitTimeout) return latest;
    throw error;
  }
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
  const running = await Promise.all(
    containers
      .filter(({ inspected }) => inspected.State.Running)
      .map(async (container): Promise<ContainerPrograms> => {
        return { container, programs: await programsOf(engine.docker, container.id) };
      }),
  );
  const { members, silent } = await findMembers(engine, running, { map, usual });
  if (!mayAppear && members.length + silent.length === 0) throw noPatroni(name, containers);
  const [first] = members;
  const lacks = await lackOf(members, [...silent, ...deadMembers(containers, members, map)]);
  if (!first || lacks !== null) return { done: false, saw: lacks ?? 'no container that runs Patroni' };
  const access = await findAccess(members, login);
  const keys = { scope: first.scope, namespace: first.settings.namespace };
  const dcs = await findDcsMembers(engine, running, { map, cluster: keys, usual });
  const known = [...members.map(({ node }) => node), ...dcs];
  const {
    nodes: proxies,
    routes,
    unready,
    routeNotes,
    ...haproxy
  } = await findRoutes(engine, running, { map, access, known });
  const nodes = await withRunningPrograms([...known, ...proxies], engine);
  const { settings, ignored } = await settingsInForce(first.node);
  const password = access.password ?? '';
  const value = {
    ...keys,
    patroniFiles: Object.fromEntries(members.map((one) => [one.node.name, one.settings.file?.path])),
    nodes,
    containers,
    settings: { ...haproxy.settings, ...settings },
    ignored: [
      ...failedServices(containers),
      ...unready.map(unreadyProxy),
      ...haproxy.ignored,
      ...ignored,
      ...ignoredOfMembers(members),
      ...ignoredServices(running, nodes),
    ],
    unready,
    routeNotes,
    credentials: { superuser: password, replication: '', rewind: '', app: password },
    needsTls: access.needsTls,
    network: await networkOf(engine, members),
    description: describeProject({ ...options, file: file.path }, { nodes, routes }, access),
    lines: nodes.map((node) => lineOf(node, containers)),
  };
  return { done: true, value };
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

/** What the cluster lacks to be whole; null: nothing. */
export async function lackOf(
  members: readonly Pick<Member, 'node'>[],
  silent: readonly string[],
): Promise<string | null> {
  if (silent.length > 0) return `no answer of Patroni in ${silent.join(', ')}`;
  const seen = await Promise.all(members.map(async ({ node }) => ({ node, status: await patroniStatus(node) })));
  const leader = seen.find(({ status }) => isLeader(status));
  const well = seen.filter(({ node, status }) => isLeader(status) || isStreaming(node.name, status, leader?.status));
  if (leader && well.length === seen.length) return null;
  return seen
    .map(({ node, status }) => `${node.name} ${status.role}/${status.replication_state ?? status.state}`)
    .join(', ');
}

/** What a scenario's `stack.project` says of these nodes and routes. */
export function describeProject(
  { file, name, options }: Pick<ProjectDescription, 'file' | 'name' | 'options'>,
  { nodes, routes }: Pick<FoundRoutes, 'nodes' | 'routes'>,
  { user, database }: Access,
): ProjectDescription {
  const end = (targetSessionAttrs: 'any' | 'read-write', loadBalanceHosts: 'disable' | 'random') => {
    return { port: 'postgres', targetSessionAttrs, loadBalanceHosts };
  };
  const toMembers = { router: 'libpq' as const, write: end('read-write', 'disable'), read: end('any', 'random') };
  return {
    name,
    file,
    options,
    user,
    database,
    services: nodes.map(({ name: node, role, ports, ref }) => ({
      name: node,
      ...sharedHost(nodes.filter((other) => isSameRef(other.ref, ref))),
      role: role as ProjectDescription['services'][number]['role'],
      ports: Object.fromEntries([...ports].map(([key, { container }]) => [key, container])),
    })),
    routes: { ...routes, libpq: toMembers },
  };
}

/** A container with several programs is a host, named after the first of them: its member, if it has one. */
function sharedHost([first, second]: readonly StackNode[]): { host?: string } {
  return first && second ? { host: first.name } : {};
}

/** How long a project may take that has just been started. */
export function startTimeoutMs(): number {
  return timeout('firstLeader') + timeout('replicasStreaming');
}
