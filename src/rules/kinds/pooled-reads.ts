import { passedBy } from '../../cluster/components/haproxy/health-check.js';
import { getProcedure } from '../../cluster/procedures/registry.js';
import { setProxy } from '../../cluster/source/edit.js';
import { caveat } from '../../deployment/fix.js';
import { fileRule } from '../rule.js';
import { shutdownSessionsCaveats } from './frozen-connections.js';

const SHUTDOWN_SESSIONS = getProcedure('shutdown-sessions');

/** A client of HAProxy leaves a promoted node with its session. PgBouncer gives its own connection to the next client. */
export const pooledReads = fileRule('pooled-reads', ({ deployment, ports }, { configuration }) => {
  const port = ports.find(({ use, check }) => use === 'read' && passedBy(check) === 'replicas');
  const hasEntry = deployment.pgbouncer.instances.some(({ config }) =>
    config.entries.some(({ use }) => use === 'read'),
  );
  const lacking = port?.servers.find(({ options }) => !options.includes('shutdown-sessions'));
  if (!port || !hasEntry || !lacking) return undefined;
  return {
    title: 'Reads through PgBouncer stay on a promoted node',
    severity: 'advice',
    text: `HAProxy's ${port.label} has no on-marked-down shutdown-sessions: PgBouncer keeps its connections to a promoted replica, so even new clients read from the primary until server_lifetime`,
    fix: {
      edits: [setProxy('read', 'on-marked-down', 'shutdown-sessions')],
      preconditions: [caveat(SHUTDOWN_SESSIONS.needs), ...shutdownSessionsCaveats(configuration)],
      isTrade: true,
      cost: SHUTDOWN_SESSIONS.costs,
    },
  };
});
