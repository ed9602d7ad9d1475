import { sectionsOf, valuesOf } from '../../components/haproxy/config-file.js';
import { listenersOfStack } from '../../components/haproxy/listeners.js';
import { LOAD_DATABASES, parsePgbouncerConfig } from '../../components/pgbouncer/config-file.js';
import type { RouterName } from '../../components/router-models.js';
import type { TopologyRoute } from '../../components/topology-routes.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import { VIP_PLACE } from '../twin/variables.js';
import type { ProgramContainer } from './containers.js';
import type { Program } from './program.js';
import type { ClientPath } from './way.js';

type Routes = Record<string, TopologyRoute>;

/** By what moves the address, and by what is reached there. */
const AT_ADDRESS = {
  keepalived: {
    postgres: 'keepalived-leader',
    pgbouncer: 'keepalived-leader-pgbouncer',
    haproxy: 'keepalived',
    pooled: 'keepalived-pgbouncer',
  },
  'vip-manager': {
    postgres: 'vip-manager',
    pgbouncer: 'vip-manager-pgbouncer',
    haproxy: 'vip-manager-haproxy',
    pooled: 'vip-manager-haproxy-pgbouncer',
  },
} as const satisfies Record<string, Record<string, RouterName>>;

/** The list of all nodes. It is the way of the load only where the user has no other. */
const LIBPQ: TopologyRoute = {
  router: 'libpq',
  write: { ...endpoint('postgres'), targetSessionAttrs: 'read-write' },
  read: { ...endpoint('postgres'), loadBalanceHosts: 'random' },
};

/** The routes of a twin with the user's programs, that of the applications first. */
export function routesOf(way: ClientPath, containers: readonly ProgramContainer[], proxyFile = ''): Routes {
  const servicesOf = (programs: readonly Program[]): string[] =>
    containers.filter((one) => one.programs.some((own) => programs.some(isLike(own)))).map(({ name }) => name);
  const [proxies, poolers] = [servicesOf(way.proxies), servicesOf(way.poolers)];
  const isPoolerAtAddress = way.upstream !== undefined && way.atAddress === 'pgbouncer';
  const inner = innerRoute(isPoolerAtAddress ? { ...way, movers: [] } : way, proxies);
  if (way.upstream === undefined) return { ...inner, libpq: LIBPQ };
  const configs = way.poolers.map(({ file = '' }) => parsePgbouncerConfig(file));
  const hasReads = configs.every(({ read }) => read?.name === LOAD_DATABASES.read);
  const nodes = way.upstream.filter((host) => host.startsWith('patroni'));
  const isPastProxy = nodes.length > 0 && configs.every(({ write }) => write?.port === USUAL_PORTS.postgres);
  const [router, hosts] = frontOf(way, isPastProxy ? [] : proxies, nodes);
  const isReadPast = router === 'pgbouncer-haproxy' && !hasReads && hasPortForReads(proxyFile);
  const front: TopologyRoute = {
    router,
    ...servedBy(poolers),
    ...(isPoolerAtAddress && { vip: VIP_PLACE }),
    write: endpoint('pgbouncer'),
    read: { ...endpoint('pgbouncer'), ...(hasReads && { database: LOAD_DATABASES.read }) },
    ...(isReadPast && { readsVia: 'haproxy' }),
    settings: { pgbouncerHost: hosts.join(',') },
  };
  return { pgbouncer: front, ...inner, libpq: LIBPQ };
}

/** Whether the user's haproxy.cfg has a port for reads that other hosts can reach. */
function hasPortForReads(file: string): boolean {
  const { write, read } = listenersOfStack(sectionsOf(file)) ?? {};
  if (!read || read.back === write?.back) return false;
  return valuesOf([read.front], 'bind').some(([address = '']) => !address.startsWith('127.'));
}

const isLike = (one: Program) => (other: Program) => one.program === other.program && one.host === other.host;

/** The router of a PgBouncer in front, and the services that it takes for its hosts. */
function frontOf({ upstream = [] }: ClientPath, proxies: readonly string[], nodes: string[]): [RouterName, string[]] {
  const [proxy] = proxies;
  if (proxy !== undefined) return ['pgbouncer-haproxy', [proxy]];
  return nodes.length > 0 ? ['pgbouncer-hosts', nodes] : ['pgbouncer-address', upstream];
}

/** The route through HAProxy or the virtual IP; none where the user has neither. */
function innerRoute({ movers: [mover], atAddress, isPooled }: ClientPath, proxies: readonly string[]): Routes {
  const routers = mover && AT_ADDRESS[mover.program === 'keepalived' ? 'keepalived' : 'vip-manager'];
  if (proxies.length > 0) {
    const ports = { ...servedBy(proxies), write: endpoint('readWrite'), read: endpoint('readOnly') };
    if (!routers) return { haproxy: { router: isPooled ? 'haproxy-pgbouncer' : 'haproxy', ...ports } };
    return { haproxy: { router: routers[isPooled ? 'pooled' : 'haproxy'], vip: VIP_PLACE, ...ports } };
  }
  if (!routers) return {};
  const port = endpoint(atAddress);
  return { [mover.program]: { router: routers[atAddress], vip: VIP_PLACE, write: port, read: port } };
}

function servedBy([service = '', ...standbys]: readonly string[]): Pick<TopologyRoute, 'service' | 'standbys'> {
  return { service, ...(standbys.length > 0 && { standbys }) };
}

function endpoint(port: string): TopologyRoute['write'] {
  return { port, targetSessionAttrs: 'any', loadBalanceHosts: 'disable' };
}
