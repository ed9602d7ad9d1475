import { POOLER_NAMES, PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { StackNode, UsersWay } from '../../cluster/components/cluster.js';
import type { TopologyRoute } from '../../cluster/components/topology-routes.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { EnvironmentError } from '../../core/errors.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { findAddresses, virtualIpsOf } from './addresses.js';
import { unreadHaproxy } from './ignored.js';
import { aliasOf, LoadLogin, type Logins } from './load-login.js';
import { formatMapping } from '../shared/map-option.js';
import type { Place } from './place.js';
import { isBeside, nodeName, otherPortsIn, searchIn, type Proxy, type RouteSearch, type Search } from './proxy.js';
import { slotReader, type ReadSlots } from './proxy-slots.js';
import { describeChoice, formatPort, formatPorts } from './route-notes.js';
import { servesOthers } from './shared-haproxy.js';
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
  /** The ways that applications may take and the load cannot, for want of a login, unless the user has chosen one. */
  unmeasured: string[];
  /** The HAProxy at the load's virtual IP also leads elsewhere than to this cluster. */
  isProxyShared: boolean;
  /** One for each HAProxy that leads to the cluster, also past the load. */
  slotReaders: ReadSlots[];
  logins: Logins;
  way: UsersWay;
}

/**
 * Finds the virtual IPs and the services that lead to the primary by trying their ports, or takes those that `--via`
 * and `--map` name: also one for writes and another for reads. Proxies on the hosts of the members are one route:
 * clients have the list of all of them. So are several that `--map` names.
 * @throws UsageError `MAP`, and EnvironmentError `LOGIN` or `ROUTE_NOT_READY`, since another route would be measured.
 */
export async function routesAmong(places: readonly Place[], given: RouteSearch): Promise<FoundRoutes> {
  const { addresses, map } = await findAddresses(places, given);
  const [search, all] = [{ ...given, map }, [...addresses, ...places]];
  const absent = map.find(({ service }) => !all.some((place) => place.service === service));
  if (absent) throw notReady(`expected a proxy in ${formatMapping(absent)}, got a service that does not run`);
  const login = await LoadLogin.on(membersIn(search), search.access, given);
  const searches = await Promise.all(all.map((one) => searchIn(one, search, login)));
  const { ways, taken } = waysOf(
    searches.flatMap(({ proxy }) => proxy ?? []),
    search,
  );
  const used = ways[0]?.proxies ?? [];
  const logins = await login.logins(used[0]?.write, used.find(takesReads)?.read);
  const haproxy = [...used, ...taken].find((proxy) => proxy.haproxy !== null)?.haproxy;
  const unread = taken.filter(({ isUnread }) => isUnread).map(({ node }) => unreadHaproxy(node.name));
  const { notes, unused, refusing } = describeChoice(used, searches, login, logins);
  const ownFirst = taken.toSorted((a, b) => Number(isAddress(a)) - Number(isAddress(b)));
  const nodes = uniqueNodes(ownFirst.flatMap((proxy) => nodesOf(proxy, search)));
  return {
    nodes,
    routes: Object.fromEntries(ways.map(({ name, proxies }) => [name, routeThrough(proxies, search)])),
    settings: haproxy?.settings ?? {},
    ignored: [...unused, ...(haproxy?.ignored ?? []), ...unread],
    unready: searches.filter((one) => isUnready(one, search)).map(({ place }) => place.service),
    routeNotes: notes,
    unmeasured: map.length > 0 ? [] : refusing,
    isProxyShared: await isSharedAtAddress(used[0], search),
    slotReaders: await slotReadersOf(places, search),
    logins,
    way: { ...addressesOf(taken, places, [...search.known, ...nodes]), role: logins.role },
  };
}

async function isSharedAtAddress(proxy: Proxy | undefined, search: RouteSearch): Promise<boolean> {
  if (!proxy?.haproxy || !isAddress(proxy)) return false;
  const running = await proxy.place.readHaproxy();
  const hasOtherCluster = otherPortsIn(proxy.place, running, search).barred.length > 0;
  return hasOtherCluster || servesOthers(running?.sections ?? [], proxy.haproxy.write);
}

async function slotReadersOf(places: readonly Place[], search: RouteSearch): Promise<ReadSlots[]> {
  const readers = places.map(async (place) => {
    const { service: name, execAtHaproxy: exec } = place;
    if (!exec) return [];
    const running = await place.readHaproxy();
    return slotReader({ name, exec }, running, otherPortsIn(place, running, search).barred) ?? [];
  });
  return (await Promise.all(readers)).flat();
}

/** The routes through these proxies, the likeliest first, and the proxies that are on any. */
function waysOf(
  found: readonly Proxy[],
  search: RouteSearch,
): { ways: { name: string; proxies: Proxy[] }[]; taken: Proxy[] } {
  const { map } = search;
  const rank = (proxy: Proxy): number =>
    map.length > 0
      ? map.findIndex(({ service }) => service === proxy.place.service)
      : PROGRAMS.indexOf(proxy.program) + (isAddress(proxy) ? 0 : PROGRAMS.length);
  const proxies = found.toSorted((a, b) => rank(a) - rank(b));
  const readers = proxies.filter(({ write }) => !write);
  const writers = proxies.filter(({ write }) => write);
  const own = writers.filter((proxy) => isAddress(proxy) || !isBeside(proxy.place, search));
  const beside = writers.filter((proxy) => !own.includes(proxy));
  if (map.length > 0 && own.length === 0) refuseReplicasOnly(beside);
  const list = map.length > 0 ? beside : thoseThatFollow(beside, membersIn(search).length);
  const ways = [...own.map((one) => [one.node.name, [one]] as const), [list[0]?.program ?? '', list] as const]
    .filter(([, some]) => some.length > 0)
    .map(([name, some]) => ({
      name,
      proxies: [...some, ...(some.some(takesReads) ? readers : proxies.filter(takesReads))],
    }));
  if (map.length > 0 && ways.length > 1) ways.unshift({ name: 'mapped', proxies: [...writers, ...readers] });
  return { ways, taken: [...own, ...list, ...readers] };
}

function membersIn({ known }: Pick<RouteSearch, 'known'>): StackNode[] {
  return known.filter(({ role }) => role === 'patroni');
}

function notReady(message: string, hint?: string): EnvironmentError {
  return new EnvironmentError(message, { code: ROUTE_NOT_READY, ...(hint && { hint }) });
}

function isAddress({ place }: Proxy): boolean {
  return place.address !== undefined;
}

/** An address is no node. Behind a virtual IP, the HAProxy of each host that may get it is one. */
function nodesOf({ place, node, program, haproxy }: Proxy, search: RouteSearch): StackNode[] {
  if (!place.address) return [node];
  return place.address.carriers
    .filter(({ programs }) => haproxy && program !== 'proxy' && programs.has(program))
    .map((one) => ({ ...node, name: nodeName(one, program, search), ref: one.ref, ip: one.ip, ports: new Map() }));
}

function uniqueNodes(nodes: readonly StackNode[]): StackNode[] {
  return nodes.filter((node) => nodes.find(({ name }) => name === node.name) === node);
}

/** A host goes by its first node, as in the events of its death. */
function addressesOf(taken: readonly Proxy[], places: readonly Place[], nodes: readonly StackNode[]): UsersWay {
  const ports = taken
    .filter(isAddress)
    .flatMap(({ place, node }) => [...node.ports.values()].map((port) => [formatPort(place, port), port] as const));
  const hostOf = ({ ref, service }: Place) => ({
    ref,
    name: nodes.find((node) => isSameRef(node.ref, ref))?.name ?? service,
  });
  return {
    addresses: new Map(ports),
    virtualIps: virtualIpsOf(places).map(({ address, carriers }) => ({ address, hosts: carriers.map(hostOf) })),
  };
}

function takesReads({ node }: Proxy): boolean {
  return node.ports.has('readOnly');
}

function endsOnOwnHost({ write, node }: Proxy): boolean {
  return write !== undefined && isSameRef(write.backend.node.ref, node.ref);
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
  if (!beside.every((one) => endsOnOwnHost(one) && one.write?.backend.inRecovery)) return;
  throw notReady(
    `expected the primary behind the port for writes, got only replicas behind ${formatPorts('readWrite', beside)}`,
    'Name a port that follows the leader, such as that of HAProxy.',
  );
}

/**
 * A proxy lets servers in only after some good checks, which is seconds after the cluster is whole. A virtual IP may be
 * on its way to another host.
 */
function isUnready({ place, proxy, attempts, refusals }: Search, search: RouteSearch): boolean {
  const [first, second] = search.map;
  // The port for reads that belongs to a single --via is searched too.
  if (first) return first.isVia === true && !second && proxy?.isWhole === false;
  if (proxy) return !proxy.isWhole;
  if (refusals.length > 0) return false;
  const isSilent = attempts.some((one) => 'kind' in one && one.kind === 'silent');
  if (place.address) return isSilent || !place.address.holder;
  if (attempts.length === 0 && place.virtualIps?.length) return false;
  // A pooler beside a replica never leads to the primary.
  const mayLead = PROXY_NAMES.filter((name) => !(isBeside(place, search) && POOLER_NAMES.includes(name)));
  return mayLead.some((name) => place.programs.has(name));
}

/** The first proxy takes the writes. The others are the next hosts of a list, or those that take the reads. */
function routeThrough(proxies: readonly Proxy[], search: RouteSearch): TopologyRoute {
  const [service, ...standbys] = new Set(proxies.flatMap((proxy) => nodesOf(proxy, search)).map(({ name }) => name));
  const end = (use: 'write' | 'read', port: string): TopologyRoute['write'] => {
    const proxy = proxies.find((one) => one[use]);
    const entry = proxy?.[use];
    return {
      ...{ port, targetSessionAttrs: 'any', loadBalanceHosts: 'disable' },
      ...(entry && proxy.place.address && { address: formatPort(proxy.place, entry.port) }),
      ...(entry && aliasOf(entry)),
    };
  };
  return {
    router: 'address',
    ...(service === undefined ? {} : { service }),
    ...(standbys.length > 0 ? { standbys } : {}),
    write: end('write', 'readWrite'),
    read: end('read', 'readOnly'),
  };
}
