import { USUAL_PORTS } from '../../components/usual-ports.js';
import { UsageError } from '../../../core/errors.js';
import { joined, type ComposeService } from '../compose-services.js';
import { isProxy, publishedPorts } from '../custom-haproxy.js';
import type { StackServices } from '../resize.js';
import type { Topology } from '../topology.js';
import { containersOf, type ProgramContainer } from './containers.js';
import { withPoolerTls } from './pgbouncer-tls.js';
import { routesOf } from './routes.js';
import { wayOf, type WayKeys } from './way.js';

type Service = Topology['services'][number];

/**
 * The stack with a container for each of the user's proxies, in place of the topology's own, and with their routes.
 * `withServices` starts the programs in them, once the twin has its addresses.
 * @throws UsageError `TOPOLOGY_FIXED`
 */
export function withContainers(
  { services, compose }: StackServices,
  topology: Pick<Topology, 'name'>,
  stack: WayKeys,
): StackServices & Pick<Topology, 'routes'> {
  const proxy = services.find(isProxy);
  if (!proxy) refuse(`expected a topology with HAProxy for programs, got ${topology.name}`);
  const [way, containers] = [wayOf(stack), containersOf(stack)];
  const kept = services.filter((service) => !isProxy(service));
  const all = new Map(kept.map((one) => [one.name, [one, compose[one.name] ?? {}] as const]));
  const template = joined(compose[proxy.name] ?? {}, {
    ...(way.isPooled && { environment: { CHAOS_HAPROXY_SERVER_PORT: String(USUAL_PORTS.pgbouncer) } }),
  });
  for (const container of containers) {
    const { name, role } = container;
    const node = all.get(name);
    if (role === 'patroni' && !node) refuse(`expected a node of this stack as the host of a program, got ${name}`);
    const ports = { ...node?.[0].ports, ...portsOf(container, proxy) };
    const written = node?.[1] ?? ownService(container, template);
    all.set(name, [
      { ...node?.[0], name, role, ports },
      { ...written, ports: publishedPorts(ports) },
    ]);
  }
  return {
    services: [...all.values()].map(([service]) => service),
    compose: Object.fromEntries([...all].map(([name, [, written]]) => [name, written])),
    routes: withPoolerTls(routesOf(way, containers, stack.haproxy), stack),
  };
}

function refuse(message: string): never {
  throw new UsageError(message, { code: 'TOPOLOGY_FIXED' });
}

function portsOf({ name, role, programs }: ProgramContainer, proxy: Service): Service['ports'] {
  const own = name.toUpperCase().replaceAll('-', '_');
  if (role === 'haproxy')
    return Object.fromEntries(
      Object.entries(proxy.ports).map(([port, { container, env }]) => [
        port,
        { container, env: env.replace(proxy.name.toUpperCase(), own) },
      ]),
    );
  if (!programs.some(({ program }) => program === 'pgbouncer')) return {};
  return { pgbouncer: { container: USUAL_PORTS.pgbouncer, env: `PATRONI_CHAOS_PORT_${own}_PGBOUNCER` } };
}

/** A host without PostgreSQL. HAProxy alone needs no supervisor. */
function ownService({ name, role, programs }: ProgramContainer, template: ComposeService): ComposeService {
  const isAlone = role === 'haproxy' && programs.length === 1;
  const stage = isAlone ? 'haproxy' : role === 'pgbouncer' ? 'pgbouncer' : 'haproxy-keepalived';
  const service = joined(template, {
    hostname: name,
    image: String(template['image']).replace(/\/haproxy\b/, `/${stage}`),
    build: { target: stage },
    labels: { 'patroni-chaos.role': role },
  });
  return role === 'haproxy' ? service : { ...service, environment: PASSWORDS };
}

/** Compose has them for the nodes, and a PgBouncer needs them for its file of users. */
const PASSWORDS = {
  CHAOS_SUPERUSER_PASSWORD: '${PATRONI_CHAOS_SUPERUSER_PASSWORD}',
  CHAOS_APP_PASSWORD: '${PATRONI_CHAOS_APP_PASSWORD}',
};
