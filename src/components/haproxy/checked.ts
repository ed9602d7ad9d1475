import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import type { StackNode } from '../../stack/cluster.js';
import { haproxyServers } from './client.js';

/**
 * Waits until the proxies route by the results of their checks. A HAProxy that has just started counts a server as UP
 * until its first check, which can be a whole `inter` away (scenarios/FINDINGS.md, 7). A load that began before that
 * would be sent to replicas.
 * @throws EnvironmentError `WAIT_TIMEOUT` with the servers that are in doubt.
 */
export async function awaitChecked(proxies: readonly StackNode[], signal: AbortSignal): Promise<void> {
  const limits = { timeoutMs: timeout('recovered'), signal };
  await Promise.all(
    proxies.map((proxy) => waitFor(() => isChecked(proxy), { what: `${proxy.name} to check its servers`, ...limits })),
  );
}

/** `UP 1/3` is a server that was never checked, or whose last check has failed. */
async function isChecked(proxy: StackNode): Promise<Seen<null>> {
  const doubtful = (await haproxyServers(proxy)).filter(
    ({ status, check }) => status.startsWith('UP') && (status.includes('/') || check === 'INI'),
  );
  const saw = doubtful.map(({ backend, server, status, check }) => `${backend}/${server} ${status} ${check}`);
  return doubtful.length === 0 ? { done: true, value: null } : { done: false, saw: saw.join(', ') };
}
