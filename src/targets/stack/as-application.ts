import type { Cluster } from '../../cluster/components/cluster.js';
import { observerTls } from '../../cluster/components/tls.js';
import { queryOnce } from '../../core/postgres.js';
import type { RouteHost } from '../../core/route-endpoint.js';

/** Assigns a transaction id, so the commit is written to the WAL. It fails on a replica, and leaves no data behind. */
export const WRITE = 'SELECT pg_current_xact_id()';

/** Runs one statement in a new session of the application's account. @throws as queryOnce */
export async function runAsApplication(
  cluster: Pick<Cluster, 'topology' | 'credentials' | 'needsTls'>,
  { host, port, needsTls = cluster.needsTls }: RouteHost,
  statement: string,
  limits: { connectionTimeoutMillis: number; query_timeout: number },
): Promise<void> {
  const { user, database = user } = cluster.topology.accounts.app;
  const login = { user, database, password: cluster.credentials.app };
  await queryOnce({ host, port, ssl: observerTls({ needsTls }), ...login, ...limits }, statement);
}
