import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import type { StackNode } from '../cluster.js';
import { haproxyServers, type ServerRow } from './client.js';

/**
 * Waits until the proxies route by the results of their checks. A HAProxy that has just started counts a server as UP
 * until its first check, which can be a whole `inter` away (docs/reference/findings.md#haproxy-start). A load that began before
 * that would be sent to replicas.
 * @throws EnvironmentError `WAIT_TIMEOUT` with the servers that are in doubt.
 */
export async function awaitChecked(proxies: readonly StackNode[], signal: AbortSignal): Promise<void> {
  const limits = { timeoutMs: timeout('recovered'), signal };
  await Promise.all(
    proxies.map((proxy) => waitFor(() => isChecked(proxy), { what: `${proxy.name} to check its servers`, ...limits })),
  );
}

async function isChecked(proxy: StackNode): Promise<Seen<null>> {
  const doubtful = (await haproxyServers(proxy)).filter((row) => row.status.startsWith('UP') && isUndecided(row));
  return doubtful.length === 0 ? { done: true, value: null } : { done: false, saw: describeServers(doubtful) };
}

/** Whether a server gets sessions. One without a check always does. */
export function isInService({ status }: ServerRow): boolean {
  return status.startsWith('UP') || status === 'no check';
}

/** Whether a server was never checked, or is on its way up or down (`UP 1/3`). */
export function isUndecided({ status, check }: ServerRow): boolean {
  return check.startsWith('INI') || status.includes('/');
}

/** "postgres_rw/patroni1 UP 1/3 INI, …", or "none". */
export function describeServers(rows: readonly ServerRow[]): string {
  return (
    rows.map(({ backend, server, status, check }) => `${backend}/${server} ${status} ${check}`).join(', ') || 'none'
  );
}
