import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen, type WaitOptions } from '../../../core/wait.js';
import type { Cluster } from '../cluster.js';
import { awaitChecked } from '../haproxy/checked.js';
import { routedByHaproxy } from '../haproxy/router.js';

/**
 * Where the load's PgBouncer connects to an HAProxy, waits until that leads to the leader and to a node for reads.
 * Asked earlier, PgBouncer would keep a connection to a replica, or refuse all clients for server_login_retry.
 * @throws EnvironmentError `WAIT_TIMEOUT`
 */
export async function awaitPoolerUpstream(
  { topology, nodes }: Pick<Cluster, 'topology' | 'nodes'>,
  options: Pick<WaitOptions, 'onTimeout'> & { signal: AbortSignal },
): Promise<void> {
  const [route] = Object.values(topology.routes);
  const proxies = nodes.filter(({ name, ports }) => name === route?.settings?.pgbouncerHost && ports.has('readWrite'));
  if (proxies.length === 0) return;
  const look = async (): Promise<Seen<null>> => {
    await awaitChecked(proxies, options.signal);
    const { writes, reads } = await routedByHaproxy(proxies);
    const saw = `writes go to: ${writes.join(', ')}, reads to: ${reads.join(', ')}`;
    return writes.length === 1 && reads.length > 0 ? { done: true, value: null } : { done: false, saw };
  };
  await waitFor(look, { what: 'the HAProxy behind PgBouncer', timeoutMs: timeout('replicasStreaming'), ...options });
}
