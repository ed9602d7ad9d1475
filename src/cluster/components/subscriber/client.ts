import type pg from 'pg';
import { endpointOf, type StackNode } from '../cluster.js';
import type { ConsumedCluster } from '../consumer.js';
import { observerTls } from '../tls.js';

/** The name of PostgreSQL's port in a topology. */
const POSTGRES_PORT = 'postgres';
const CONNECT_TIMEOUT_MS = 1000;
const STATEMENT_TIMEOUT_MS = 2000;

/**
 * A worker that still waits for an answer to its connection has a pid, and its own start as last_msg_receipt_time
 * (worker.c). Only a position shows that the leader has answered.
 */
export const IS_CONNECTED = 'st.received_lsn IS NOT NULL';

/** How the superuser logs in to the database of the load, at the subscriber or at a member. */
export function superuserLogin(node: StackNode, { topology, credentials, needsTls }: ConsumedCluster): pg.ClientConfig {
  const { app, superuser } = topology.accounts;
  return {
    ...endpointOf(node, POSTGRES_PORT),
    ssl: node.role === 'patroni' && observerTls({ needsTls }),
    user: superuser.user,
    database: app.database ?? app.user,
    password: credentials.superuser,
    application_name: 'patroni-chaos consumer',
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    query_timeout: STATEMENT_TIMEOUT_MS,
  };
}
