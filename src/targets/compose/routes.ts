import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { Engine } from '../../infra/docker/engine.js';
import { endpointOf, type StackNode } from '../../cluster/components/cluster.js';
import type { TopologyRoute } from '../../cluster/components/topology-routes.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { addressOf, namesOf } from './containers.js';
import { readHaproxy } from './haproxy-file.js';
import { unreadHaproxy, unusedProxy } from './ignored.js';
import { askPostgres } from './logins.js';
import { formatMapping, namesRoute } from '../shared/map-option.js';
import type { ContainerPrograms } from './members.js';
import { proxyIn, type Backend, type Place, type Proxy, type RouteSearch } from './proxy.js';
import { portsOf, reachOf } from './reach.js';
import { ROUTE_NOT_READY } from '../shared/open.js';

/** In a project with several kinds, clients usually come in by the first. `proxy` is one that we do not know. */
const PROGRAMS = [...PROXY_NAMES, 'proxy'] as const;

/** The routes of clients through services of the project, by name, and the nodes that they lead through. */
export interface FoundRoutes {
  nodes: StackNode[];
  /** The load takes the first, unless `--routes` names others. */
  routes: Record<string, TopologyRoute>;
  /** What the HAProxy on the first runs with. */
  settings: SettingOverrides;
  /** The lines of its file that a run does not go by, and the proxies that are not on the first route. */
  ignored: Change[];
  /** Services that run a proxy which does not lead to the cluster yet, or not on all of its ports. */
  unready: string[];
  /** Where the load connects, and to which proxies it does not. */
  routeNotes: string[];
}

/** As `routesAmong`, for containers. */
export function findRoutes(
  engine: Engine,
  running: readonly ContainerPrograms[],
  search: Omit<RouteSearch, 'signs'>,
): Promise<FoundRoutes> {
  const places = running.map(({ container, programs }): Place => ({
    service: container.service,
    ref: { via: 'docker', id: container.id },
    ip: addressOf(container),
    programs,
    ports: (usual, ofHaproxy) => portsOf(container, [...usual, ...ofHaproxy]),
    reach: (port) => Promise.resolve(reachOf(container, port, engine)),
    readHaproxy: () => readHaproxy(engine, { container, programs }),
  }));
  const names = membersIn(search).flatMap(({ name, ref }) => [
    name,
    ...running.flatMap(({ container }) => (container.id === ref.id ? namesOf(container) : [])),
  ]);
  // A proxy may reach the members by their published ports.
  return routesAmong(places, { ...search, signs: { names, foreignPorts: [], hasAllAddresses: false } });
}

/**
 * Finds the services that lead to the primary by trying their ports, or takes those that `--map write=` and `read=`
 * name: also one for writes and another for reads. Proxies on the hosts of the members are one route: clients have the
 * list of all of them. So are several that `--map` names.
 * @throws UsageError `MAP` and EnvironmentError `ROUTE_NOT_READY`, since another route would be measured instead.
 */
export async function routesAmong(places: readonly Place[], search: RouteSearch): Promise<FoundRoutes> {
  const mapped = search.map.filter(namesRoute);
  const absent = mapped.find(({ service }) => !places.some((place) => place.service === service));
  if (absent) throw notReady(`expected a proxy in ${formatMapping(absent)}, got a service that does not run`);
  const members = await backendsOf(search);
  const found = await Promise.all(places.map((one) => proxyIn(one, search, members)));
  const rank = ({ program, place }: Proxy): number =>
    mapped.length > 0 ? mapped.findIndex(({ service }) => service === place.service) : PROGRAMS.indexOf(program);
  const proxies = found.filter((proxy) => proxy !== null).sort((a, b) => rank(a) - rank(b));
  const readers = proxies.filter(({ writesTo }) => !writesTo);
  const writers = proxies.filter(({ writesTo }) => writesTo);
  const own = writers.filter(({ place }) => !isBeside(place, search));
  const beside = writers.filter((proxy) => !own.includes(proxy));
  if (mapped.length > 0 && own.length === 0) refuseReplicasOnly(beside);
  const list = mapped.length > 0 ? beside : thoseThatFollow(beside, members.length);
  const ways = [...own.map((one) => [one.node.name, [one]] as const), [list[0]?.program ?? '', list] as const]
    .filter(([, some]) => some.length > 0)
    .map(([name, some]) => ({
      name,
      proxies: [...some, ...(some.some(takesReads) ? readers : proxies.filter(takesReads))],
    }));
  if (mapped.length > 0 && ways.length > 1) ways.unshift({ name: 'mapped', proxies: [...writers, ...readers] });
  const used = ways[0]?.proxies ?? [];
  const taken = [...own, ...list, ...readers];
  const haproxy = [...used, ...taken].find((proxy) => proxy.haproxy !== null)?.haproxy;
  const unread = taken.filter(({ isUnread }) => isUnread);
  const unused = unusedIn(places, used, taken);
  return {
    nodes: taken.map(({ node }) => node),
    routes: Object.fromEntries(ways.map(({ name, proxies: some }) => [name, routeThrough(some)])),
    settings: haproxy?.settings ?? {},
    ignored: [...unused, ...(haproxy?.ignored ?? []), ...unread.map(({ node }) => unreadHaproxy(node.name))],
    unready: places.filter((one, index) => isUnready(one, found[index] ?? null, search)).map(({ service }) => service),
    routeNotes: describeUse(used, unused),
  };
}

function membersIn({ known }: Pick<RouteSearch, 'known'>): StackNode[] {
  return known.filter(({ role }) => role === 'patroni');
}

function backendsOf(search: RouteSearch): Promise<Backend[]> {
  const asked = membersIn(search).map(async (node): Promise<Backend> => {
    try {
      return { node, ...(await askPostgres(endpointOf(node, 'postgres'), search.access)) };
    } catch (error) {
      throw notReady(`cannot ask PostgreSQL of ${node.name} which server it is: ${messageOf(error)}`);
    }
  });
  return Promise.all(asked);
}

function notReady(message: string, hint?: string): EnvironmentError {
  return new EnvironmentError(message, { code: ROUTE_NOT_READY, ...(hint && { hint }) });
}

function isBeside({ ref: own }: Place, { known }: RouteSearch): boolean {
  return known.some(({ ref }) => isSameRef(ref, own));
}

function takesReads({ node }: Proxy): boolean {
  return node.ports.has('readOnly');
}

function endsOnOwnHost({ writesTo, node }: Proxy): boolean {
  return writesTo !== undefined && isSameRef(writesTo.node.ref, node.ref);
}

/** Of the proxies on the hosts of members, those of the first kind that leads beyond its own host. */
function thoseThatFollow(beside: readonly Proxy[], members: number): Proxy[] {
  const following = beside.find(
    (one) => members === 1 || !endsOnOwnHost(one) || (one.haproxy?.write.servers.length ?? 0) > 1,
  );
  return beside.filter(({ program }) => program === following?.program);
}

/** A pooler beside a replica usually leads there for good. */
function refuseReplicasOnly(beside: readonly Proxy[]): void {
  if (!beside.every((one) => endsOnOwnHost(one) && one.writesTo?.inRecovery)) return;
  throw notReady(
    `expected the primary behind --map write=, got only replicas behind ${portsFor('readWrite', beside)}`,
    'Name a port that follows the leader, such as that of HAProxy.',
  );
}

/** A proxy lets servers in only after some good checks, which is seconds after the cluster is whole. */
function isUnready(place: Place, proxy: Proxy | null, search: RouteSearch): boolean {
  if (search.map.some(namesRoute)) return false;
  if (proxy) return !proxy.isWhole;
  // A pooler beside a replica never leads to the primary.
  const mayLead = PROXY_NAMES.filter((name) => !(isBeside(place, search) && POOLER_NAMES.includes(name)));
  return mayLead.some((name) => place.programs.has(name));
}

/** Every proxy that runs somewhere or has answered, but for those in `used`. */
function unusedIn(places: readonly Place[], used: readonly Proxy[], taken: readonly Proxy[]): Change[] {
  const has = (some: readonly Proxy[], place: Place, name: string): boolean =>
    some.some((one) => one.place === place && one.program === name);
  return places.flatMap((place) =>
    PROGRAMS.filter((name) => (name === 'proxy' ? has(taken, place, name) : place.programs.has(name)))
      .filter((name) => !has(used, place, name))
      .map((name) => unusedProxy(place.service, name === 'proxy' ? name : PROXY_MODELS[name].title)),
  );
}

function portsFor(purpose: string, proxies: readonly Proxy[]): string {
  const ports = proxies.map(({ place, node }) => [place.service, node.ports.get(purpose)?.container] as const);
  return ports.flatMap(([service, port]) => (port ? `${service}:${port}` : [])).join(', ');
}

function describeUse(used: readonly Proxy[], unused: readonly Change[]): string[] {
  const ports = `writes to ${portsFor('readWrite', used)} and reads from ${portsFor('readOnly', used)}`;
  const others = unused.map(({ at, was }) => `${was} on ${at}`).join(', ');
  return [
    `the load ${used.length > 0 ? ports : 'connects straight to the members'}`,
    ...(others === '' ? [] : [`it does not connect to ${others}; --map write=NAME:PORT chooses the route`]),
  ];
}

/** The first proxy takes the writes. The others are the next hosts of a list, or those that take the reads. */
function routeThrough(proxies: readonly Proxy[]): TopologyRoute {
  const [service = '', ...standbys] = proxies.map(({ node }) => node.name);
  const end = { targetSessionAttrs: 'any', loadBalanceHosts: 'disable' } as const;
  return {
    router: 'address',
    service,
    ...(standbys.length > 0 ? { standbys } : {}),
    write: { port: 'readWrite', ...end },
    read: { port: 'readOnly', ...end },
  };
}
