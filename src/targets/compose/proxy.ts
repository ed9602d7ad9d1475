import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import { boundPorts, listenersOf } from '../../cluster/components/haproxy/listeners.js';
import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES, type ProxyName } from '../../cluster/components/router-models.js';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import { isSameRef, type NodeRef } from '../../infra/remote/remote.js';
import { haproxyFileOf, type HaproxyFile, type RunningHaproxy } from './haproxy-file.js';
import { askPostgres, type Access } from './logins.js';
import { formatMapping, namesRoute, type Mapping } from '../shared/map-option.js';
import type { Programs } from './programs.js';
import { portsOfOthers, type ClusterSigns } from './shared-haproxy.js';
import { ROUTE_NOT_READY } from '../shared/open.js';

const USUAL_PORTS = PROXY_NAMES.flatMap((name) => PROXY_MODELS[name].usualPorts);
const LOOPBACK = ['127.0.0.1', '::1', 'localhost'];

export interface RouteSearch {
  map: readonly Mapping[];
  access: Access;
  /** Nodes of the cluster itself, whose ports lead to PostgreSQL and not to a proxy. */
  known: readonly StackNode[];
  signs: ClusterSigns;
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
  readHaproxy(): Promise<RunningHaproxy | null>;
}

/** A service that leads to the primary, or one that `--map` names for reads only. */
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
  /** The member at which its port for writes has ended. */
  writesTo: Backend | undefined;
}

/** A member, and the name by which its PostgreSQL is known behind any proxy. */
export interface Backend {
  node: StackNode;
  server: string;
  inRecovery: boolean;
}

/** A port that leads to a member, or why it does not. */
type Attempt = Answering | { number: number; failure: string; isForeign?: boolean };
interface Answering {
  number: number;
  port: PublishedPort;
  backend: Backend;
}

/**
 * The proxy of a place that leads to one of `members`. A port that its file gives to another cluster gets no login.
 * @throws UsageError `MAP` and EnvironmentError `ROUTE_NOT_READY` for a mapping that cannot be honoured.
 */
export async function proxyIn(place: Place, search: RouteSearch, members: readonly Backend[]): Promise<Proxy | null> {
  const { programs, service, ref, ip } = place;
  const mapped = search.map.filter(namesRoute);
  const own = mapped.filter((one) => one.service === service);
  const beside = search.known.filter((node) => isSameRef(node.ref, ref));
  const hasProxy = PROXY_NAMES.some((name) => programs.has(name));
  if (mapped.length > 0 ? own.length === 0 : beside.length > 0 && !hasProxy) return null;
  const [toWrite, toRead] = ['write', 'read'].map((use) => own.find(({ what }) => what === use));
  const isReader = !toWrite && mapped.some(({ what }) => what === 'write');
  const takesReads = toRead !== undefined || !mapped.some(({ what }) => what === 'read');

  const running = await place.readHaproxy();
  const names = [...search.signs.names, ...(beside.some(({ role }) => role === 'patroni') ? LOOPBACK : [])];
  const { barred, foreign } = portsOfOthers(running?.sections ?? [], { ...search.signs, names });
  const taken = beside.flatMap(({ ports }) => [...ports.values()].map((port) => port.container));
  for (const one of own) {
    if (foreign.includes(one.port ?? 0)) throw foreignRoute(one);
    if (taken.includes(one.port ?? 0)) throw notAProxy(one);
  }
  const isOpen = (port: number): boolean => !barred.includes(port) && !taken.includes(port);
  const ofHaproxy = listenersOf(running?.sections ?? []).map(({ port }) => port);
  const isFixed = (isReader || toWrite?.port !== undefined) && own.every(({ port }) => port !== undefined);
  const searched = isFixed ? [] : place.ports(USUAL_PORTS, ofHaproxy.filter(isOpen)).filter(isOpen);
  const numbers = [...new Set([...own.flatMap(({ port }) => port ?? []), ...searched])].toSorted((a, b) => a - b);
  const attempts = await Promise.all(numbers.map((number) => attempt(place, number, search.access, members)));

  const answering = attempts.filter((one) => 'port' in one);
  const onPort = (port?: number): Answering | undefined => answering.find(({ number }) => number === port);
  const first = (inRecovery: boolean): Answering | undefined =>
    answering.find(({ backend }) => backend.inRecovery === inRecovery);
  const usual = running && haproxyFileOf(running, barred);
  // Behind a PgBouncer with several hosts, where one session ends says nothing of the next.
  const write = toWrite?.port ? onPort(toWrite.port) : (onPort(usual?.write.port) ?? first(false));
  const read = toRead?.port ? onPort(toRead.port) : (onPort(usual?.read.port) ?? first(true) ?? write);
  if (toWrite && !write) throw unanswered(toWrite, attempts);
  if (toRead && !read) throw unanswered(toRead, attempts);
  if (toRead && !write && !isReader) throw unanswered({ what: 'write', service }, attempts);
  const main = isReader ? read : write;
  if (!main || !read) return null;

  const ports = new Map<string, PublishedPort>(isReader ? [] : [['readWrite', main.port]]);
  if (takesReads) ports.set('readOnly', read.port);
  const program = programAt(main.number, programs, running);
  const chosen = { write: isReader ? undefined : main.number, read: read.number };
  const isPooled = POOLER_NAMES.some((name) => name === program);
  const haproxy = running && !isPooled ? haproxyFileOf(running, barred, chosen) : null;
  // A node of role haproxy has settings, which reports show.
  const role = haproxy === null ? 'client' : 'haproxy';
  const node: StackNode = { name: beside.length > 0 ? `${service}-${program}` : service, role, ref, ip, ports };
  const isWhole = !usual || (main.number === usual.write.port && read.number === usual.read.port);
  const isUnread = haproxy === null && !isPooled && programs.has('haproxy');
  return { place, node, program, haproxy, isUnread, isWhole, writesTo: isReader ? undefined : main.backend };
}

/** Where HAProxy and a pooler share a host, a port that HAProxy's file lacks is the pooler's. */
function programAt(port: number, programs: Programs, haproxy: RunningHaproxy | null): Proxy['program'] {
  const isOf = (name: ProxyName): boolean =>
    haproxy ? !haproxy.sections.flatMap(boundPorts).includes(port) : PROXY_MODELS[name].usualPorts.includes(port);
  return [...POOLER_NAMES.filter(isOf), ...PROXY_NAMES].find((name) => programs.has(name)) ?? 'proxy';
}

async function attempt(place: Place, number: number, access: Access, members: readonly Backend[]): Promise<Attempt> {
  const port = await place.reach(number);
  if (!port) return { number, failure: 'it is not open, or cannot be reached from here' };
  try {
    const { server } = await askPostgres(port, access);
    const backend = members.find((one) => one.server === server);
    return backend ? { number, port, backend } : { number, failure: 'it leads to another cluster', isForeign: true };
  } catch (error) {
    return { number, failure: messageOf(error) };
  }
}

function unanswered(mapping: Mapping, attempts: readonly Attempt[]): Error {
  const { what, service, port } = mapping;
  const failed = attempts.filter((one) => 'failure' in one).filter(({ number }) => number === (port ?? number));
  if (port !== undefined && failed[0]?.isForeign) return foreignRoute(mapping);
  const why = failed.map(({ number, failure }) => `port ${number}: ${failure}`).join('; ');
  return new EnvironmentError(
    `expected a proxy to PostgreSQL in ${service} (--map ${what}=), got none${why && `: ${why}`}`,
    {
      code: ROUTE_NOT_READY,
      hint: 'The proxy has to let the superuser in. If it requires TLS, add --dsn "sslmode=require".',
    },
  );
}

function foreignRoute(mapping: Mapping): UsageError {
  const message = `expected a route to this cluster in ${formatMapping(mapping)}, got one to another cluster`;
  return new UsageError(message, { code: 'MAP', hint: 'Nothing was written. Name a port that leads to its members.' });
}

function notAProxy(mapping: Mapping): UsageError {
  return new UsageError(`expected the port of a proxy in ${formatMapping(mapping)}, got one of the cluster itself`, {
    code: 'MAP',
    hint: 'To go straight to the members, leave --map out and add --routes libpq.',
  });
}
