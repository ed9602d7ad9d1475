import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES } from '../components/router-models.js';
import type { Engine } from '../docker/engine.js';
import type { PublishedPort, StackNode } from '../components/cluster.js';
import type { TopologyRoute } from '../components/topology-routes.js';
import type { Change } from '../topology/changes.js';
import type { SettingOverrides } from '../components/settings.js';
import { isSameRef, type NodeRef } from '../remote/remote.js';
import { addressOf } from './containers.js';
import { readHaproxy, type HaproxyFile } from './haproxy-file.js';
import { unreadHaproxy } from './ignored.js';
import { askPostgres, type Access } from './logins.js';
import type { Mapping } from './map-option.js';
import type { ContainerPrograms } from './members.js';
import { portsOf, reachOf } from './reach.js';
import type { Programs } from './programs.js';

const USUAL_PORTS = PROXY_NAMES.flatMap((name) => PROXY_MODELS[name].usualPorts);
/** In a project with several kinds, clients usually come in by the first. `proxy` is one that we do not know. */
const PROGRAMS = [...PROXY_NAMES, 'proxy'] as const;

/** The routes of clients through services of the project, by name, and the nodes that they lead through. */
export interface FoundRoutes {
  nodes: StackNode[];
  routes: Record<string, TopologyRoute>;
  /** What the HAProxy among them runs with. */
  settings: SettingOverrides;
  /** The lines of its file that a run does not go by. */
  ignored: Change[];
  /** Services that run a proxy which does not lead to the cluster yet, or not on all of its ports. */
  unready: string[];
}

export interface RouteSearch {
  map: readonly Mapping[];
  access: Access;
  /** Nodes of the cluster itself, whose ports lead to PostgreSQL and not to a proxy. */
  known: readonly StackNode[];
}

/** A container or a host, which may have a proxy. */
export interface Place {
  service: string;
  ref: NodeRef;
  ip: string;
  programs: Programs;
  /** The ports to try, given the usual ones of proxies and those of its HAProxy. */
  ports(usual: readonly number[], ofHaproxy: readonly number[]): number[];
  reach(port: number): Promise<PublishedPort | null>;
  readHaproxy(): Promise<HaproxyFile | null>;
}

/** As `routesAmong`, for containers. */
export function findRoutes(
  engine: Engine,
  running: readonly ContainerPrograms[],
  search: RouteSearch,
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
  return routesAmong(places, search);
}

/**
 * Finds the services that lead to the primary by trying their ports, or takes those that `--map write=` and `read=`
 * name: also one for writes and another for reads. Proxies on the hosts of the members are one route: clients have the
 * list of all of them.
 */
export async function routesAmong(running: readonly Place[], search: RouteSearch): Promise<FoundRoutes> {
  const found = await Promise.all(running.map((one) => proxyIn(one, search)));
  const services = running.flatMap(({ service }, index) => (found[index] ? service : []));
  const missing = search.map.filter(namesRoute).find(({ service }) => !services.includes(service));
  if (missing) {
    // Another route would be measured instead.
    throw new Error(`expected a proxy to PostgreSQL in ${missing.service} (--map ${missing.what}=), got none`);
  }
  const proxies = found
    .filter((proxy) => proxy !== null)
    .sort((a, b) => PROGRAMS.indexOf(a.program) - PROGRAMS.indexOf(b.program));
  const isBeside = ({ node }: Proxy) => search.known.some(({ ref }) => isSameRef(ref, node.ref));
  const readers = proxies.filter(({ node }) => !node.ports.has('readWrite'));
  const writers = proxies.filter((proxy) => !readers.includes(proxy));
  const own = writers.filter((proxy) => !isBeside(proxy));
  const beside = writers.filter(isBeside);
  const members = search.known.filter(({ role }) => role === 'patroni').length;
  // Those that lead to their own host only lead to the primary on one of them.
  const list = beside.length === members ? beside : [];
  const [first, ...others] = list;
  const taken = [...own, ...list, ...readers];
  const through = ({ node }: Proxy, standbys: readonly Proxy[] = []) =>
    routeThrough(node.name, [...standbys, ...(node.ports.has('readOnly') ? [] : readers)]);
  const haproxy = taken.find((proxy) => proxy.haproxy !== null)?.haproxy;
  const unread = taken.filter(({ isUnread }) => isUnread);
  return {
    nodes: taken.map(({ node }) => node),
    routes: {
      ...Object.fromEntries(own.map((proxy) => [proxy.node.name, through(proxy)])),
      ...(first ? { [first.program]: through(first, others) } : {}),
    },
    settings: haproxy?.settings ?? {},
    ignored: [...(haproxy?.ignored ?? []), ...unread.map(({ node }) => unreadHaproxy(node.name))],
    unready: running.filter((one, index) => isUnready(one, found[index] ?? null, search)).map(({ service }) => service),
  };
}

function namesRoute({ what }: Mapping): boolean {
  return what === 'write' || what === 'read';
}

/** A proxy lets servers in only after some good checks, which is seconds after the cluster is whole. */
function isUnready({ ref: own, programs }: Place, proxy: Proxy | null, search: RouteSearch): boolean {
  if (search.map.some(namesRoute)) return false;
  if (proxy) {
    const { haproxy, node } = proxy;
    const portFor = (purpose: string) => node.ports.get(purpose)?.container;
    return haproxy !== null && (portFor('readWrite') !== haproxy.write || portFor('readOnly') !== haproxy.read);
  }
  // A pooler beside a replica never leads to the primary.
  const isBeside = search.known.some(({ ref }) => isSameRef(ref, own));
  return PROXY_NAMES.some((name) => programs.has(name) && !(isBeside && POOLER_NAMES.includes(name)));
}

/** A service that leads to the primary, or one that `--map` names for reads only. */
interface Proxy {
  node: StackNode;
  /** What routes there; `proxy` where that is not known. */
  program: (typeof PROGRAMS)[number];
  /** Null where it is none, or its file cannot be read. */
  haproxy: HaproxyFile | null;
  isUnread: boolean;
}

/** A port of a service, and what answers behind it. */
interface AnsweringPort {
  port: PublishedPort;
  leadsTo: 'primary' | 'replica';
}

async function proxyIn(place: Place, { map, access, known }: RouteSearch): Promise<Proxy | null> {
  const { programs, ip } = place;
  const mapped = map.filter(namesRoute);
  const own = mapped.filter(({ service }) => service === place.service);
  const program = PROXY_NAMES.find((name) => programs.has(name)) ?? 'proxy';
  const beside = known.filter(({ ref }) => isSameRef(ref, place.ref));
  if (mapped.length > 0 ? own.length === 0 : beside.length > 0 && program === 'proxy') return null;
  const taken = beside.flatMap(({ ports }) => [...ports.values()].map((port) => port.container));
  const numbers = own.flatMap(({ port }) => port ?? []);
  const haproxy = await place.readHaproxy();
  const tried = (numbers.length > 0 ? numbers : place.ports(USUAL_PORTS, haproxy?.ports ?? [])).filter(
    (port) => !taken.includes(port),
  );
  const answering = (
    await Promise.all(tried.map(async (port) => answeringPort(await place.reach(port), access)))
  ).flat();
  const first = (leadsTo: AnsweringPort['leadsTo']) =>
    answering.filter((one) => one.leadsTo === leadsTo).sort((a, b) => a.port.container - b.port.container)[0];
  // Behind a PgBouncer with several hosts, where one session ends says nothing of the next.
  const onPort = (port?: number) => answering.find((one) => one.port.container === port);
  const mappedTo = (purpose: Mapping['what']) => onPort(own.find(({ what }) => what === purpose)?.port);
  const write = mappedTo('write') ?? onPort(haproxy?.write) ?? first('primary');
  const read = mappedTo('read') ?? onPort(haproxy?.read) ?? first('replica') ?? write;
  const readers = readersIn(map);
  const isReader = readers.includes(place.service);
  if (!read || !(write || isReader)) return null;
  const ports = new Map<string, PublishedPort>();
  if (write && !isReader) ports.set('readWrite', write.port);
  if (readers.length === 0 || own.some(({ what }) => what === 'read')) ports.set('readOnly', read.port);
  const name = beside.length > 0 ? `${place.service}-${program}` : place.service;
  const isUnread = haproxy === null && programs.has('haproxy');
  // A node of role haproxy has settings, which reports show.
  const role = haproxy === null ? 'client' : 'haproxy';
  return { node: { name, role, ref: place.ref, ip, ports }, program, haproxy, isUnread };
}

/** The services that `--map` names for reads only, while it names others for writes. */
function readersIn(map: readonly Mapping[]): string[] {
  const named = (purpose: Mapping['what']) => map.filter(({ what }) => what === purpose).map(({ service }) => service);
  const writers = named('write');
  return writers.length === 0 ? [] : named('read').filter((service) => !writers.includes(service));
}

async function answeringPort(port: PublishedPort | null, access: Access): Promise<AnsweringPort[]> {
  const answer = port && (await askPostgres(port, access).catch(() => null));
  return answer ? [{ port, leadsTo: answer.inRecovery ? 'replica' : 'primary' }] : [];
}

/** `others` are on the route as well: the next hosts of a list, or those that take the reads. */
function routeThrough(service: string, others: readonly Proxy[]): TopologyRoute {
  const end = { targetSessionAttrs: 'any', loadBalanceHosts: 'disable' } as const;
  return {
    router: 'address',
    service,
    ...(others.length > 0 ? { standbys: others.map(({ node }) => node.name) } : {}),
    write: { port: 'readWrite', ...end },
    read: { port: 'readOnly', ...end },
  };
}
