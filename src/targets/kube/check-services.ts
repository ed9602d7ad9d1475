import { endpointOf, patroniNodes } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import { queryOnce } from '../../core/postgres.js';
import { retry } from '../../core/wait.js';
import { WHICH_SERVER } from '../compose/logins.js';
import type { FoundProject } from '../shared/target.js';

const ANSWER_MS = 3000;

/**
 * Checks that the Services lead to this cluster, before anything is written through them.
 * @throws EnvironmentError `LOGIN`; UsageError `MAP`
 */
export async function requireOwnServices(project: FoundProject, signal?: AbortSignal): Promise<void> {
  const { description, credentials, needsTls, nodes, scope } = project;
  const serverAt = async ({ host, port }: Endpoint): Promise<string | undefined> => {
    const login = { user: description.user, password: () => credentials.superuser, database: description.database };
    const limits = { connectionTimeoutMillis: ANSWER_MS, query_timeout: ANSWER_MS };
    const client = { host, port, ...login, ...limits, ssl: needsTls && { rejectUnauthorized: false } };
    return (await queryOnce<{ id: string }>(client, WHICH_SERVER))[0]?.id;
  };
  const own = await Promise.all(
    patroniNodes(project).map((node) => retry('a session', () => serverAt(endpointOf(node, 'postgres')), signal)),
  );
  for (const node of nodes.filter(({ role }) => role === 'client')) {
    for (const port of node.ports.values()) {
      const server = await retry('a session', () => serverAt(port), signal).catch((cause: unknown) => {
        signal?.throwIfAborted();
        throw new EnvironmentError(`cannot log in through the Service ${node.name}: ${messageOf(cause)}`, {
          code: 'LOGIN',
          hint: 'pg_hba.conf has to admit the superuser from other pods, and a NetworkPolicy the label app.kubernetes.io/name=patroni-chaos.',
        });
      });
      if (!own.includes(server))
        throw new UsageError(`expected a Service of ${scope}, got ${node.name}, which leads to another cluster`, {
          code: 'MAP',
        });
    }
  }
}
