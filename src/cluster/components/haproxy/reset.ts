import { timeout } from '../../../core/timeouts.js';
import { retry, waitFor } from '../../../core/wait.js';
import { containerIdOf } from '../../../infra/remote/docker.js';
import { describeServers, isInService, isUndecided } from './checked.js';
import { haproxyServers, haproxySessions, haproxyWorker } from './client.js';
import type { Engine } from '../../../infra/docker/engine.js';
import { configureProxy, proxyEnvironment } from './proxy-settings.js';
import type { StackSettings } from '../settings.js';
import type { StackNode } from '../cluster.js';

/**
 * Applies the settings to the proxies and drops the sessions that an earlier run left in them. If needed this is done
 * by a reload, so container and address stay.
 *
 * Without `haproxyWorkaround`, a few failovers would use up maxconn (docs/reference/findings.md#leaked-sessions).
 * @throws EnvironmentError `WAIT_TIMEOUT` when the proxy does not settle; Error when it refuses the settings.
 */
export async function resetHaproxy(
  engine: Engine,
  proxies: readonly StackNode[],
  settings: StackSettings,
  signal: AbortSignal,
): Promise<void> {
  const environment = proxyEnvironment(settings);
  await Promise.all(proxies.map((proxy) => resetOne(engine, proxy, environment, signal)));
}

async function resetOne(engine: Engine, proxy: StackNode, environment: Record<string, string>, signal: AbortSignal) {
  const isChanged = await configureProxy(engine.docker, proxy, environment);
  const sessions = await retry(`the sessions of ${proxy.name}`, () => haproxySessions(proxy), signal);
  if (!isChanged && sessions === 0) return;
  const before = await retry(`the worker of ${proxy.name}`, () => haproxyWorker(proxy), signal);
  // Signals the master process: it starts a new worker, and the old one keeps the old sessions (management guide, 4).
  await engine.docker.getContainer(containerIdOf(proxy)).kill({ signal: 'SIGUSR2' });
  const options = { what: `a new worker of ${proxy.name}`, timeoutMs: timeout('recovered'), signal };
  await waitFor(() => isSettled(proxy, before), options);
}

/** A new worker takes every server for UP at first. It routes as the old one did once it has checked them all. */
async function isSettled(proxy: StackNode, before: number) {
  if ((await haproxyWorker(proxy)) === before) return { done: false as const, saw: `the old one, pid ${before}` };
  const sessions = await haproxySessions(proxy);
  if (sessions > 0) return { done: false as const, saw: `${sessions} sessions` };
  const servers = await haproxyServers(proxy);
  const undecided = servers.filter(isUndecided);
  const up = servers.filter((row) => row.backend === 'postgres_rw' && isInService(row));
  const saw = `undecided: ${describeServers(undecided)}; writes would go to: ${describeServers(up)}`;
  return undecided.length === 0 && up.length > 0 ? { done: true as const, value: null } : { done: false as const, saw };
}
