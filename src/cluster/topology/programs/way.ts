import { sectionsOf } from '../../components/haproxy/config-file.js';
import { listenersOfStack } from '../../components/haproxy/listeners.js';
import type { Server } from '../../components/haproxy/servers.js';
import { parsePgbouncerConfig } from '../../components/pgbouncer/config-file.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import type { Layout } from '../layout.js';
import { MOVERS, type Program, type ProgramName } from './program.js';
import { hostOfStandIn } from './stand-ins.js';

/** The keys of a stack that decide how applications reach the cluster. */
export interface WayKeys {
  programs?: readonly Program[] | undefined;
  haproxy?: string | undefined;
  layout?: Pick<Layout, 'sharedHosts'> | undefined;
}

export type Placed = Pick<Program, 'program' | 'host'>;

/** Where a PgBouncer's entry for writes leads. */
type PoolerEntry = { hosts: readonly string[]; port: number } | undefined;

/** The programs between the applications and PostgreSQL. */
export interface ClientPath<One extends Placed = Program> {
  /** Those that move the virtual IP. */
  movers: One[];
  proxies: One[];
  poolers: One[];
  /** What the applications connect to. `postgres` without a virtual IP is libpq's list of all nodes. */
  first: 'pgbouncer' | 'haproxy' | 'postgres';
  /** The program that is reached at the virtual IP. It is not the first one where a PgBouncer connects to the address. */
  atAddress: ClientPath['first'];
  /** Whether HAProxy's servers for writes are the PgBouncers. */
  isPooled: boolean;
  /** Where a PgBouncer leads that does not serve only the PostgreSQL beside it: stand-ins such as patroni1 or vip1. */
  upstream: string[] | undefined;
}

/** The way that a stack's programs make. The twin's load takes it. */
export function wayOf({ programs = [], haproxy, layout }: WayKeys): ClientPath {
  const named = (...names: ProgramName[]): Program[] => programs.filter(({ program }) => names.includes(program));
  const [movers, poolers, listed] = [named(...MOVERS), named('pgbouncer'), named('haproxy')];
  const proxies: Program[] =
    listed.length === 0 && haproxy !== undefined ? [{ program: 'haproxy', host: 'proxy1' }] : listed;
  const servers = haproxy === undefined ? undefined : listenersOfStack(sectionsOf(haproxy))?.write.servers;
  const entries = poolers.map(({ file = '' }) => parsePgbouncerConfig(file).write);
  return connectPrograms({ movers, proxies, poolers }, { entries, servers }, layout);
}

/** Puts programs in the order of a write, by each PgBouncer's entry and by HAProxy's servers. */
export function connectPrograms<One extends Placed>(
  { movers, proxies, poolers }: Pick<ClientPath<One>, 'movers' | 'proxies' | 'poolers'>,
  { entries, servers }: { entries: readonly PoolerEntry[]; servers: readonly Pick<Server, 'port'>[] | undefined },
  layout: WayKeys['layout'],
): ClientPath<One> {
  const upstream = poolers.map(({ host }, index) => findUpstream(host, entries[index], layout)).find(Boolean);
  const isPooled =
    proxies.length > 0 && poolers.length > 0 && (servers?.some(({ port }) => port === POOLER) ?? !upstream);
  const isInFront = upstream !== undefined && !isPooled;
  const inner =
    proxies.length > 0 ? 'haproxy' : poolers.length > 0 && !isInFront && movers.length > 0 ? 'pgbouncer' : 'postgres';
  const isAtAddress =
    isInFront &&
    !upstream.some((host) => host.startsWith('vip')) &&
    movers.some((mover) => poolers.some(({ host }) => isSameHost(host, mover.host, layout)));
  return {
    movers,
    proxies,
    poolers,
    first: isInFront ? 'pgbouncer' : inner,
    atAddress: isAtAddress ? 'pgbouncer' : inner,
    isPooled,
    upstream: isInFront ? upstream : undefined,
  };
}

export function isSameHost(one: string, other: string, layout: WayKeys['layout']): boolean {
  return one === other || (layout?.sharedHosts ?? []).some((host) => host.includes(one) && host.includes(other));
}

const POOLER = USUAL_PORTS.pgbouncer;

/** Undefined for a PgBouncer that serves the PostgreSQL of its own host. */
function findUpstream(own: string, entry: PoolerEntry, layout: WayKeys['layout']): string[] | undefined {
  const { hosts: written = [], port = USUAL_PORTS.postgres } = entry ?? {};
  const hosts = written.map((host) => hostOfStandIn(host) ?? own);
  const isBeside = own.startsWith('patroni') && hosts.every((host) => isSameHost(host, own, layout));
  return isBeside && port === USUAL_PORTS.postgres ? undefined : hosts;
}
