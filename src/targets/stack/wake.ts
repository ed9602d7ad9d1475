import { wakePatroni } from '../../cluster/components/patroni/client.js';
import { queryOnce } from '../../core/postgres.js';
import { endpointOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { observerTls } from '../../cluster/components/tls.js';

const EVERY_MS = 500;

/** Makes the leader start its next HA cycle, and these replicas ask for WAL again. Never throws. */
export type Wake = (leader: StackNode, replicas: readonly StackNode[]) => Promise<void>;

/**
 * Shortens two waits of a bring-up, and does so at most every EVERY_MS. A leader creates the slots of new members only
 * in its HA cycle. A replica that asked before that waits for wal_retrieve_retry_interval (5 s), or until a reload.
 */
export function wakeNowAndThen(cluster: Pick<Cluster, 'topology' | 'credentials' | 'needsTls'>): Wake {
  const { user } = cluster.topology.accounts.superuser;
  const login = { user, database: 'postgres', password: cluster.credentials.superuser };
  const limits = { connectionTimeoutMillis: 1000, query_timeout: 1000 };
  const reload = (node: StackNode) => {
    const { host, port } = endpointOf(node, 'postgres');
    return queryOnce({ host, port, ssl: observerTls(cluster), ...login, ...limits }, 'SELECT pg_reload_conf()');
  };
  let lastMs = Number.NEGATIVE_INFINITY;
  return async (leader, replicas) => {
    if (performance.now() - lastMs < EVERY_MS) return;
    lastMs = performance.now();
    await Promise.allSettled([wakePatroni(leader), ...replicas.map(reload)]);
  };
}
