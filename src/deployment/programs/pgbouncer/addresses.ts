import { isIP } from 'node:net';
import { posix } from 'node:path';
import {
  isSocketDirectory,
  optionsOf,
  parameterOf,
  type Database,
} from '../../../cluster/components/pgbouncer/config-file.js';
import { OTHER_LOOPBACK, OWN_DIRECTORY, POSTGRES_SOCKETS } from '../../../cluster/components/pgbouncer/twin-paths.js';
import { isSpoiled } from './validate.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import { MOVERS, type Program } from '../../../cluster/topology/programs/program.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isLocal, isWildcard, LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import {
  entriesOfLoad,
  hostAt,
  hostsWith,
  isNamedHaproxy,
  listenerAt,
  OWN,
  portAt,
  serversOf,
  type Surroundings,
} from './place.js';
import type { PgbouncerSource } from './source.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';

/** The addresses and ports of one host's pgbouncer.ini as stand-ins. What does not meet stays apart in the twin. */

export type Fate = Omit<Change, 'at' | 'was'>;

/** A guess about an address that could hide a mistake. */
function guess(what: string, option = '--ssh HOST'): Fate {
  return { why: `assumed: ${what}`, kind: 'assumed', affects: 'way', name: 'pgbouncer-address', option };
}

/** A PgBouncer on its host. */
export interface Site extends Surroundings {
  source: PgbouncerSource;
  host: string;
  /** Whether it is meant to serve the PostgreSQL of that host. */
  isBeside: boolean;
  /** Of a file that stands for those of several hosts: the host whose addresses it has. */
  owner: string | undefined;
  /** Whether a source or a path tells that the file is this host's. */
  isPlaced: boolean;
  /** The other programs of the way. */
  programs: readonly Program[];
  /** The host for an HAProxy of ours, which stands for a balancer that no file describes. */
  spareHost: string;
  /** The port that most of the user's PgBouncers have. */
  commonPort: number;
  /** Where PostgreSQL has its sockets; undefined where no file tells. */
  sockets: readonly string[] | undefined;
}

export interface Upstream {
  hosts: string[];
  port: number;
  /** The host of the HAProxy that the twin adds, in place of a balancer that no file describes. */
  balancer?: string;
  /** It leads to a port of the user's HAProxy, whatever the number of that port. */
  isToProxy?: true;
  fate?: Fate | undefined;
}

/** No address or name has such characters, so PgBouncer cannot resolve it. */
function isGarbled(host: string): boolean {
  return /[\s'";#]/.test(host) && !placeholderIn(host);
}

/** Where an entry of [databases] connects in the twin. */
export function resolveUpstream(entry: Database, site: Site): Upstream {
  const upstream = resolveKnown(entry, site);
  const { rest } = optionsOf(site.source.statements.findLast(({ line }) => line === entry.line)?.value ?? '');
  const isOpen = placeholderIn(entry.options.get('port') ?? '') && upstream.port === CLOSED_PORT;
  if (!isOpen && !placeholderIn(rest)) return upstream;
  return {
    ...upstream,
    port: USUAL_PORTS.postgres,
    fate: guess('its placeholder leads to PostgreSQL', '--env-file FILE'),
  };
}

function resolveKnown(entry: Database, site: Site): Upstream {
  const { host: own, network, programs, haproxy } = site;
  const [first = ''] = entry.hosts;
  if (isSocketDirectory(first)) return bySocket(first, entry.port, site);
  const found = entry.hosts.map((host) => (isGarbled(host) ? nobodyAt(host, site) : hostAt(host, site)));
  if (found.every((host) => host === undefined)) return unknownUpstream(entry, site);
  // Only a file that names its own node by its address can have another address on each node.
  const isPerHost =
    site.isBeside && entriesOfLoad(site.source, site).write?.hosts.every((one) => hostAt(one, site) === site.owner);
  const hosts = found.map((host, index) => {
    const isOwn = host === OWN || (isPerHost && found.length === 1 && host === site.owner);
    return isOwn ? own : (host ?? nobodyAt(entry.hosts[index] ?? '', site));
  });
  const standIns = hosts.map(addressStandIn);
  const [target = ''] = hosts;
  const ports = proxyPorts(entry, site);
  if (ports) {
    const proxies = hostsWith(programs, 'haproxy');
    if (found[0] === OWN || /^(vip|nobody)/.test(target) || proxies.includes(target))
      return { hosts: standIns, ...ports };
    return { hosts: proxies.slice(0, 1).map(addressStandIn), ...ports };
  }
  if (!haproxy && entry.port === USUAL_PORTS.haproxy) return throughBalancer(site);
  const port = twinPort(target, entry.port, site);
  if (found[0] === OWN && found.length === 1 && own.startsWith('patroni')) {
    const machine = [network.machine(own), ...network.machines].find(({ file }) => file);
    const { listens = [] } = machine?.postgres ?? {};
    const isDeaf = port === USUAL_PORTS.postgres && listens.length > 0 && !listens.some(({ host }) => isLocal(host));
    return { hosts: [isDeaf ? OTHER_LOOPBACK : LOOPBACK], port };
  }
  const isMirrored = target === own && found[0] !== own && found[0] !== OWN;
  const fate = guess("each node's file has its own address here", '--pgbouncer FILE for each host');
  return { hosts: standIns, port, fate: isMirrored ? fate : undefined };
}

function nobodyAt(host: string, { network }: Site): string {
  return network.standIns.nameOf('nobody', host);
}

function twinPort(host: string, port: number, site: Site): number {
  const isPostgres = portAt(host, port, site) === 'postgres';
  if (port === site.source.listens.port && (!isPostgres || port === USUAL_PORTS.pgbouncer))
    return USUAL_PORTS.pgbouncer;
  return isPostgres ? USUAL_PORTS.postgres : CLOSED_PORT;
}

function bySocket(directory: string, port: number, site: Site): Upstream {
  const plain = (path: string): string => posix.join(path, '/').replace(/^\/var\/run\//, '/run/');
  const { sockets, host } = site;
  const isThere = sockets?.some((one) => plain(one) === plain(directory));
  const isUsual = ['/run/postgresql/', '/tmp/'].includes(plain(directory));
  const what = 'PostgreSQL has its socket in this directory; no file sets unix_socket_directories';
  return {
    hosts: [isThere === false ? OWN_DIRECTORY : POSTGRES_SOCKETS],
    port: portAt(host, port, site) === 'postgres' ? USUAL_PORTS.postgres : CLOSED_PORT,
    fate: isThere === undefined ? { ...guess(what), ...(isUsual && { kind: 'default' }) } : undefined,
  };
}

/** The twin's ports for an entry that connects to one of HAProxy's. */
function proxyPorts(entry: Database, site: Site): Omit<Upstream, 'hosts'> | undefined {
  const listener = listenerAt(entry, site);
  return listener && portsFor(listener, entry.port, site);
}

function portsFor(
  listener: NonNullable<Site['haproxy']>['write'],
  written: number,
  { haproxy, plan }: Site,
): Omit<Upstream, 'hosts'> {
  // The twin then has its own HAProxy.
  if (!haproxy || haproxy.hasUnreadCheck)
    return { port: listener === haproxy?.write ? OUR_PROXY.port : OUR_PROXY.readPort };
  return { port: plan?.ports.get(listener.front)?.get(written) ?? written, isToProxy: true };
}

const OUR_PROXY = { port: USUAL_PORTS.haproxy, readPort: USUAL_PORTS.haproxy + 1 };

function throughBalancer({ spareHost }: Site): Upstream {
  const fate = guess('a balancer that follows the leader; the twin has an HAProxy of its own', '--haproxy FILE');
  return { hosts: [addressStandIn(spareHost)], port: OUR_PROXY.port, balancer: spareHost, fate };
}

/** Proposes what would work at an address that no file has. */
function unknownUpstream(entry: Database, site: Site): Upstream {
  const { haproxy, network, programs } = site;
  const isName = entry.hosts.every((host) => isIP(host) === 0 && parseHost(host) !== undefined);
  const hasAddress = 'vip1' in network.standIns.names;
  if (site.isBeside && !listenerAt(entry, site)) {
    const fate = guess('its own host, although no file of a node has this address');
    return { hosts: [addressStandIn(site.host)], port: twinPort(site.host, entry.port, site), fate };
  }
  if (haproxy) {
    const [proxy = site.spareHost] = hostsWith(programs, 'haproxy');
    const hosts = [addressStandIn(isName && hasAddress ? 'vip1' : proxy)];
    const ports = proxyPorts(entry, site);
    if (ports) return { hosts, ...ports };
    if (entry.hosts.some(isNamedHaproxy)) return { hosts, port: CLOSED_PORT };
    const fate = guess("a balancer that leads to HAProxy's port for writes, although HAProxy does not have this port");
    return { hosts, ...portsFor(haproxy.write, haproxy.write.port, site), fate };
  }
  if (!hasAddress) return throughBalancer(site);
  return { hosts: [addressStandIn('vip1')], port: twinPort('vip1', entry.port, site) };
}

/** Returns the hosts of listen_addr as stand-ins. */
export function resolveListenHosts(site: Site): { hosts: string[]; fate?: Fate | undefined } {
  const { source, host: own, owner } = site;
  const written = source.listens.hosts;
  if (isSpoiled('listen_addr', parameterOf(source.statements, 'listen_addr')?.value ?? ''))
    return { hosts: ['no address'] };
  const isMirrored = owner !== undefined && written.some((host) => hostAt(host, site) === owner);
  const found = written.map((host) => {
    if (isGarbled(host)) return 'no address';
    if (isWildcard(parseHost(host) ?? host)) return host === '0.0.0.0' ? host : '*';
    const there = hostAt(host, site);
    if (there === OWN) return LOOPBACK;
    const isOwn = !there?.startsWith('vip') && (isMirrored || source.launch.host?.addresses.includes(host));
    return there && addressStandIn(isOwn ? own : there);
  });
  const hosts = [...new Set(found.map((host) => host ?? addressStandIn(own)))];
  if (source.launch.host && written.some(placeholderIn))
    return { hosts: ['*'], fate: guess('all addresses, since its value is not known') };
  const isEntrance = !site.isBeside && !hostsWith(site.programs, ...MOVERS).includes(own);
  if (isEntrance && hosts.join() === LOOPBACK) {
    const what =
      "the applications run on PgBouncer's host, since no other can connect; the twin's listens on all addresses";
    return { hosts: ['*'], fate: { ...guess(what), option: undefined } };
  }
  // A host without a node has no file that would tell its addresses.
  const isStrange = site.network.machines.some(({ node, addresses }) => node === own && addresses.length > 0);
  if (!isStrange || !found.includes(undefined)) return { hosts };
  const isAlone = found.every((host) => host === undefined || host === LOOPBACK);
  const fate = guess('an address of its host, although no file of a node has it');
  return { hosts, fate: isAlone ? fate : { why: fate.why, kind: 'stand-in' } };
}

/** The twin's listen_port: the usual one, unless this PgBouncer is not where its clients look for it. */
export function resolveListenPort(site: Site): number {
  const { source, host, network, commonPort } = site;
  const { port, hosts } = source.listens;
  const postgres = network.machines.find(({ node }) => node === host)?.postgres.listens ?? [];
  const isAt = (one: string, other: string): boolean => isWildcard(one) || isWildcard(other) || one === other;
  const isTaken = postgres.some(
    (one) => one.port === port && hosts.some((own) => isAt(parseHost(own) ?? own, one.host)),
  );
  if (isTaken) return USUAL_PORTS.postgres;
  const served = serversOf(site).find(({ node, reaches }) => node === host && reaches === 'pooler');
  const isMissed = site.isPlaced && port !== (served?.port ?? commonPort);
  return USUAL_PORTS.pgbouncer + Number(isMissed);
}
