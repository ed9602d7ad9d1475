import { sectionsOf } from '../../components/haproxy/config-file.js';
import { listenersOfStack } from '../../components/haproxy/listeners.js';
import { parsePgbouncerConfig } from '../../components/pgbouncer/config-file.js';
import { demandsTls } from '../../components/pgbouncer/file-settings.js';
import type { Topology } from '../../components/topology-schema.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import { wayOf, type WayKeys } from './way.js';

/** The routes on which the load has TLS as the user's PgBouncer wants it, whatever PostgreSQL behind that has. */
export function withPoolerTls(routes: Topology['routes'], stack: WayKeys): Topology['routes'] {
  const { poolers, isPooled } = wayOf(stack);
  const needsTls = poolers.some(({ file = '' }) => demandsTls(parsePgbouncerConfig(file)));
  const readers = listenersOfStack(sectionsOf(stack.haproxy ?? ''))?.read.servers;
  const isReadPooled = readers?.some(({ port }) => port === USUAL_PORTS.pgbouncer) ?? isPooled;
  const isAtPooler: Record<string, boolean> = { pgbouncer: true, readWrite: isPooled, readOnly: isReadPooled };
  const changed = Object.entries(routes).map(([name, route]) => {
    const [write, read] = [route.write, route.read].map((end) => (isAtPooler[end.port] ? { ...end, needsTls } : end));
    return [name, { ...route, write: write ?? route.write, read: read ?? route.read }] as const;
  });
  return poolers.length === 0 ? routes : Object.fromEntries(changed);
}
