import type Docker from 'dockerode';
import { execute } from '../../../infra/docker/exec.js';
import { SETTING_ROWS } from '../settings-table.js';
import { settingsToEnvironment, type StackSettings } from '../settings.js';
import type { StackNode } from '../cluster.js';
import { containerIdOf } from '../../../infra/remote/docker.js';

/** The settings that HAProxy accepts with a reload. */
const PROXY_SETTINGS = SETTING_ROWS.filter(([, { takesEffect: changes }]) => changes === 'with-a-reload').map(
  ([name]) => name,
);

/** Prefix of the compose file for its own variables; within a container they have none (compose/docker-compose.yml). */
const COMPOSE_PREFIX = /^PATRONI_/;

/** The environment that gives a proxy's container these settings. */
export function proxyEnvironment(settings: StackSettings): Record<string, string> {
  const variables = Object.entries(settingsToEnvironment(settings, PROXY_SETTINGS));
  return Object.fromEntries(variables.map(([name, value]) => [name.replace(COMPOSE_PREFIX, ''), value]));
}

/**
 * Writes a proxy's configuration for its next reload and has HAProxy check it. Returns whether it changed. The
 * configuration survives a restart of the container.
 * @throws Error with HAProxy's output when the check fails.
 */
export async function configureProxy(
  docker: Docker,
  proxy: Pick<StackNode, 'ref'>,
  environment: Readonly<Record<string, string>>,
): Promise<boolean> {
  const said = await execute(docker, containerIdOf(proxy), ['/opt/haproxy/configure'], {
    user: 'haproxy',
    environment,
    isPublic: true,
  });
  return /^changed$/m.test(said);
}
