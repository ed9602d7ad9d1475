import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { boundPorts, listenersOf } from '../../cluster/components/haproxy/listeners.js';
import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES, type ProxyName } from '../../cluster/components/router-models.js';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { isBoundAt } from './addresses.js';
import { haproxyFileOf, type HaproxyFile, type RunningHaproxy } from './haproxy-file.js';
import { foreignRoute, type Entry, type Failure, type LoadLogin } from './load-login.js';
import type { Access } from './logins.js';
import { formatMapping, type Mapping } from '../shared/map-option.js';
import type { Place } from './place.js';
import { portsOfOthers, type ClusterSigns, type OtherPorts } from './shared-haproxy.js';
import { ROUTE_NOT_READY } from '../shared/open.js';
import type { GivenAccess } from '../shared/target.js';

const USUAL_PORTS = PROXY_NAMES.flatMap((name) => PROXY_MODELS[name].usualPorts);
const LOOPBACK = ['127.0.0.1', '::1', 'localhost'];

export interface RouteSearch extends Pick<GivenAccess, 'map' | 'app' | 'login'> {
  /** A superuser that the members let in. */
  access: Access;
  /** Nodes of the cluster itself, whose ports lead to PostgreSQL and not to a proxy. */
  known: readonly StackNode[];
  signs: ClusterSigns;
  /** The way to an address that is no place's own; from this machine if absent. `holder` has it now. */
  reach?: (to: Endpoint, holder: Place | undefined) => Promise<PublishedPort | null>;
}

/** A place that leads to the primary, or one that is named for reads only. */
export interface Proxy {
  place: Place;
  node: StackNode;
  /** What routes there; `proxy` where that is not known. */
  program: ProxyName | 'proxy';
  /** Null where it is none, or its file cannot be read. */
  haproxy: HaproxyFile | null;
  isUnread: boolean;
  /** False while a port of its file does not answer. */
  isWhole: boolean;
  /** The logins through its ports for writes and for reads. */
  write: Entry | undefined;
  read: Entry | undefined;
}

/** What the ports of a place have led to. */
export interface Search {
  place: Place;
  proxy: Proxy | null;
  attempts: readonly Attempt[];
  /** The ports for writes that would have been taken, had they let the load in. */
  refusals: readonly (Failure & Endpoint)[];
}

type Attempt = { number: number } & (Entry | Failure);

/**
 * Tries the ports of a place. One that its file gives to another cluster gets no login.
 * @param search Its `map` has only routes.
 * @throws UsageError `MAP`, and EnvironmentError `LOGIN` or `ROUTE_NOT_READY`, for a mapping that cannot be honoured.
 */
export async function searchIn(place: Place, search: RouteSearch, login: LoadLogin): Promise<Search> {
  const { programs, service, ref, ip } = place;
  const { map } = search;
  const own = map.filter((one) => one.service === service);
  const beside = search.known.filter((node) => isSameRef(node.ref, ref));
  const mayRoute = place.address !== undefined || PROXY_NAMES.some((name) => programs.has(name));
  if (map.length > 0 ? own.length === 0 : beside.length > 0 && !mayRoute)
    return { place, proxy: null, attempts: [], refusals: [] };
  const [toWrite, toRead] = ['write', 'read'].map((use) => own.find(({ what }) => what === use));
  const isReader = !toWrite && map.some(({ what }) => what === 'write');
  const takesReads = toRead !== undefined || !map.some(({ what }) => what === 'read');

  const running = await place.readHaproxy();
  const { closed, numbers } = portsToTry(place, running, { ...search, known: beside }, { own, isReader });
  const attempts = await Promise.all(numbers.map((number) => attempt(place, number, own, login)));
  const answering = attempts.filter((one) => 'backend' in one);
  const refused = attempts.filter((one) => 'kind' in one).filter(({ kind }) => kind === 'refused');
  const onPort = (port?: number) => answering.find(({ number }) => number === port);
  const first = (inRecovery: boolean) => answering.find(({ backend }) => backend.inRecovery === inRecovery);

  const best = running && haproxyFileOf(running, closed);
  const avoided = [...closed, ...refused.map(({ number }) => number)];
  const usual = running && haproxyFileOf(running, avoided, { write: toWrite?.port });
  // Behind a PgBouncer with several hosts, where one session ends says nothing of the next.
  const write = toWrite?.port ? onPort(toWrite.port) : (onPort(usual?.write.port) ?? first(false));
  const read = toRead?.port ? onPort(toRead.port) : (onPort(usual?.read.port) ?? first(true) ?? write);
  if (toWrite && !write) throw unanswered(toWrite, attempts, login);
  if (toRead && !read) throw unanswered(toRead, attempts, login);
  if (toRead && !write && !isReader) throw unanswered({ what: 'write', service }, attempts, login);
  const main = isReader ? read : write;
  const refusals = refused
    .filter(({ number }) => !toWrite?.port && !isReader && (best ? number === best.write.port : !main))
    .map((one) => ({ ...one, host: service, port: one.number }));
  if (!main || !read) return { place, proxy: null, attempts, refusals };

  const ports = new Map<string, PublishedPort>(isReader ? [] : [['readWrite', main.port]]);
  if (takesReads) ports.set('readOnly', read.port);
  const isDirect = beside.some((node) => node.ports.get('postgres')?.container === main.number);
  const program = isDirect ? 'proxy' : programAt(main.number, programs, running);
  const chosen = { write: isReader ? undefined : main.number, read: read.number };
  const isOfHaproxy = !isDirect && !POOLER_NAMES.some((name) => name === program);
  const haproxy = running && isOfHaproxy ? haproxyFileOf(running, closed, chosen) : null;
  // A node of role haproxy has settings, which reports show.
  const role = haproxy === null ? 'client' : 'haproxy';
  const node: StackNode = { name: nodeName(place, program, search), role, ref, ip, ports };
  if (haproxy && !isReader) node.writeBackend = writeBackendOf(haproxy, search.known);
  const isWhole = !usual || (main.number === usual.write.port && read.number === usual.read.port);
  const isUnread = haproxy === null && isOfHaproxy && programs.has('haproxy');
  const entries = { write: isReader ? undefined : main, read: takesReads ? read : undefined };
  return { place, attempts, refusals, proxy: { place, node, program, haproxy, isUnread, isWhole, ...entries } };
}

/** A server is the member at its address, or else that of its host's name or of its own. Any other is left out. */
function writeBackendOf({ write }: HaproxyFile, known: readonly StackNode[]): NonNullable<StackNode['writeBackend']> {
  const members = known.filter(({ role }) => role === 'patroni');
  const only = (found: readonly StackNode[]): string | undefined => (found.length === 1 ? found[0]?.name : undefined);
  const pairs = write.servers.flatMap(({ name, host, port }) => {
    const there = members.filter(({ ip }) => ip === host);
    const member =
      only(there) ??
      only(there.filter(({ ports }) => ports.get('postgres')?.container === port)) ??
      only(members.filter((one) => [host, host.split('.')[0]].includes(one.name))) ??
      only(members.filter((one) => one.name === name));
    return member === undefined ? [] : [[name, member] as const];
  });
  return { name: write.back.name, port: write.port, members: Object.fromEntries(pairs) };
}

export function isBeside({ ref: own }: Place, { known }: Pick<RouteSearch, 'known'>): boolean {
  return known.some(({ ref }) => isSameRef(ref, own));
}

export function nodeName(place: Place, program: string, search: RouteSearch): string {
  return isBeside(place, search) && !place.address ? `${place.service}-${program}` : place.service;
}

/**
 * `closed` are the ports of its HAProxy that are not for this cluster, or not at this address.
 * @param search Its `known` are the nodes of this place.
 */
function portsToTry(
  place: Place,
  running: RunningHaproxy | null,
  { known, signs }: RouteSearch,
  { own, isReader }: { own: readonly Mapping[]; isReader: boolean },
): { closed: number[]; numbers: number[] } {
  const sections = running?.sections ?? [];
  const { barred, foreign } = otherPortsIn(place, running, { known, signs });
  // A virtual IP that follows the leader needs no proxy.
  const taken = known.flatMap(({ ports }) =>
    [...ports].flatMap(([name, { container }]) => (place.address && name === 'postgres' ? [] : container)),
  );
  for (const one of own) {
    if (foreign.includes(one.port ?? 0)) throw foreignRoute(formatMapping(one));
    if (taken.includes(one.port ?? 0)) throw notAProxy(one);
  }
  const isOurs = (port: number): boolean => !barred.includes(port) && !taken.includes(port);
  const listeners = listenersOf(sections).filter(({ port }) => isOurs(port));
  const here = listeners.filter((one) => isBoundAt(place, one)).map(({ port }) => port);
  const ofHaproxy = listeners.map(({ port }) => port);
  const closed = [...barred, ...ofHaproxy.filter((port) => !here.includes(port))];
  const isOpen = (port: number): boolean => isOurs(port) && !closed.includes(port);
  const given = own.flatMap(({ port }) => port ?? []);
  const isFixed = given.length === own.length && (isReader || own.some(({ what }) => what === 'write'));
  // Of the ports for reads, only HAProxy's file tells which belongs to a port for writes.
  const belonging =
    isFixed && running && own.length === 1 && !isReader && own[0]?.isVia && here.includes(given[0] ?? 0);
  const read = belonging ? haproxyFileOf(running, closed, { write: given[0] })?.read.port : undefined;
  const searched = isFixed ? (read ?? []) : place.ports(USUAL_PORTS, ofHaproxy).filter(isOpen);
  return { closed, numbers: [...new Set([given, searched].flat())].toSorted((a, b) => a - b) };
}

/** The ports of a place's HAProxy that are not this cluster's. Beside a member, the loopback leads to that. */
export function otherPortsIn(
  { ref }: Place,
  running: RunningHaproxy | null,
  { known, signs }: Pick<RouteSearch, 'known' | 'signs'>,
): OtherPorts {
  const hasMember = known.some((node) => node.role === 'patroni' && isSameRef(node.ref, ref));
  return portsOfOthers(running?.sections ?? [], { ...signs, names: [...signs.names, ...(hasMember ? LOOPBACK : [])] });
}

/** Where HAProxy and a pooler share a host, a port that HAProxy's file lacks is the pooler's. */
function programAt(port: number, programs: Place['programs'], haproxy: RunningHaproxy | null): Proxy['program'] {
  const isOf = (name: ProxyName): boolean =>
    haproxy ? !haproxy.sections.flatMap(boundPorts).includes(port) : PROXY_MODELS[name].usualPorts.includes(port);
  return [...POOLER_NAMES.filter(isOf), ...PROXY_NAMES].find((name) => programs.has(name)) ?? 'proxy';
}

async function attempt(place: Place, number: number, own: readonly Mapping[], login: LoadLogin): Promise<Attempt> {
  const port = await place.reach(number);
  if (!port) return { number, kind: 'silent', reason: 'it is not open, or cannot be reached from here' };
  const isKnown = !place.address || place.address.holder !== undefined;
  const database = own.find((one) => one.port === number)?.database;
  return { number, ...(await login.enter(port, { host: place.service, port: number, database, isKnown })) };
}

function unanswered(mapping: Mapping, attempts: readonly Attempt[], login: LoadLogin): Error {
  const { what, service, port } = mapping;
  const failed = attempts.filter((one) => 'kind' in one).filter(({ number }) => number === (port ?? number));
  const telling = port === undefined ? failed.find(({ kind }) => kind === 'refused') : failed[0];
  if (telling) return login.errorOf(telling, { host: service, port: telling.number }, formatMapping(mapping));
  const why = failed.map(({ number, reason }) => `port ${number}: ${reason}`).join('; ');
  const message = `expected a proxy to PostgreSQL in ${service} (--map ${what}=), got none${why && `: ${why}`}`;
  return new EnvironmentError(message, { code: ROUTE_NOT_READY });
}

function notAProxy(mapping: Mapping): UsageError {
  return new UsageError(`expected the port of a proxy in ${formatMapping(mapping)}, got one of the cluster itself`, {
    code: 'MAP',
    hint: 'To go straight to the members, leave it out and add --routes libpq.',
  });
}
