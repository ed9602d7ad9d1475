import { timeout } from '../../../core/timeouts.js';
import { waitFor } from '../../../core/wait.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { execute } from '../../../infra/docker/exec.js';
import type { StackNode } from '../cluster.js';
import { containerIdOf } from '../../../infra/remote/docker.js';

/** Ends PgBouncer with all its sessions; its supervisor starts it again. */
const RESTART = ['s6-svc', '-k', '/run/service/pgbouncer'];
const PID = ['s6-svstat', '-o', 'pid', '/run/service/pgbouncer'];

/**
 * Restarts the PgBouncer of each node. Nothing less makes it forget what its first server said of itself: it tells that
 * to every new client, whichever node leads meanwhile (pgbouncer#859).
 * @throws EnvironmentError `WAIT_TIMEOUT` if one does not start again.
 */
export async function restartPgbouncers(
  engine: Engine,
  nodes: readonly StackNode[],
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(
    nodes.map(async ({ name, ref }) => {
      const containerId = containerIdOf({ ref });
      const pid = () => execute(engine.docker, containerId, PID, { isPublic: true });
      const before = await pid();
      await execute(engine.docker, containerId, RESTART, { isPublic: true });
      const look = async () => {
        const now = await pid();
        const isNew = now !== before && Number(now) > 0;
        return isNew ? { done: true as const, value: null } : { done: false as const, saw: `pid ${now.trim()}` };
      };
      await waitFor(look, { what: `a new PgBouncer on ${name}`, timeoutMs: timeout('recovered'), signal });
    }),
  );
}
