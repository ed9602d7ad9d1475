import type { TopologyRoute } from '../../cluster/components/topology-routes.js';
import type { ClockOrigin } from '../../core/clock.js';
import { ROUTE_LOAD, ROUTE_NEW_PER_SECOND } from '../../core/connection-bounds.js';
import type { Duration } from '../../core/duration.js';
import { INSERT_WRITE, SELECT_NEWEST } from '../workload/tables.js';

/** libpq's least connect_timeout. */
const LEAST_CONNECT_TIMEOUT_S = 2;

interface LibpqLoad {
  route: TopologyRoute;
  writer: number;
  origin: ClockOrigin;
  limits: { connectTimeout: Duration; statementTimeout: Duration; backoff: { initial: Duration; max: Duration } };
  /** The only statement of a client, with $1 for the id. Absent for the load of a route, which also reads. */
  sql: string | undefined;
}

/** CHAOS_LOAD for compose/images/clients/libpq. */
export function libpqLoadOf({ route, writer, origin, limits, sql }: LibpqLoad): string {
  const { connectTimeout, statementTimeout, backoff } = limits;
  const { writesPerSecond, sessions, readsPerSecond, readers, outageIntervalMs, rotateEveryMs } = ROUTE_LOAD;
  const of = (end: TopologyRoute['write'], statement: string) => ({
    sql: statement.replace(/\$(\d)/g, '%(p$1)s'),
    isBalanced: end.loadBalanceHosts === 'random',
    connection: {
      target_session_attrs: end.targetSessionAttrs,
      connect_timeout: Math.max(LEAST_CONNECT_TIMEOUT_S, Math.ceil(connectTimeout.ms / 1000)),
      tcp_user_timeout: statementTimeout.ms,
      application_name: 'patroni-chaos libpq',
    },
  });
  return JSON.stringify({
    writer,
    originNs: String(origin.monotonicNs),
    backoffInitialMs: backoff.initial.ms,
    backoffMaxMs: backoff.max.ms,
    outageIntervalMs,
    rotateEveryMs,
    newPerSecond: ROUTE_NEW_PER_SECOND,
    // The program passes the id second, as INSERT_WRITE has it.
    write: { ...of(route.write, sql?.replace('$1', () => '$2') ?? INSERT_WRITE), perSecond: writesPerSecond, sessions },
    ...(sql ? {} : { read: { ...of(route.read, SELECT_NEWEST), perSecond: readsPerSecond, sessions: readers } }),
  });
}
