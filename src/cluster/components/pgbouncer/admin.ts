import { ReopeningSession } from '../../../core/postgres.js';
import { endpointOf, type Cluster, type StackNode } from '../cluster.js';
import { observerTlsAt } from '../tls.js';

/** The name of PgBouncer's port in a topology. */
export const PGBOUNCER_PORT = 'pgbouncer';

/** Its virtual database for operators (PgBouncer's documentation, "Admin console"). */
export const CONSOLE = 'pgbouncer';

/** What is needed to log in there. */
export type AdminAccess = Pick<Cluster, 'credentials' | 'topology'>;

/** A server connection, as SHOW SERVERS lists it. */
export interface ServerRow {
  database: string;
  state: string;
  addr: string;
  close_needed: number;
}

/** The statement that lists the entries of its configuration, and a row of the answer. */
export const SHOW_DATABASES = 'SHOW DATABASES';
export interface DatabaseRow {
  name: string;
  /** As `host=` has it: one, or several. */
  host: string | null;
}

/** A session on the console of a PgBouncer. */
export class AdminConsole {
  private readonly session: ReopeningSession;

  constructor(node: StackNode, { topology, credentials }: AdminAccess, timeoutMs: number) {
    const { host, port } = endpointOf(node, PGBOUNCER_PORT);
    this.session = new ReopeningSession({
      host,
      port,
      user: topology.accounts.superuser.user,
      password: credentials.superuser,
      database: CONSOLE,
      ssl: observerTlsAt({ topology }, PGBOUNCER_PORT),
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
    });
  }

  servers(): Promise<ServerRow[]> {
    return this.session.query<ServerRow>('SHOW SERVERS');
  }

  /** Its version: "1.24.1". */
  async version(): Promise<string> {
    const [row] = await this.session.query<{ version: string }>('SHOW VERSION');
    return row?.version.replace('PgBouncer ', '') ?? 'unknown';
  }

  close(): Promise<void> {
    return this.session.close();
  }
}
