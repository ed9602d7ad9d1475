import type Docker from 'dockerode';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { configureProxy, proxyEnvironment } from '../../cluster/components/haproxy/proxy-settings.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { execute } from '../../infra/docker/exec.js';
import { passThroughConfig } from '../../cluster/topology/pass-through-settings.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { addedConfigOf, adoptRestLogin, variableOf } from './twin-environment.js';
import { dynamicConfig } from '../../cluster/components/patroni/dynamic-settings.js';
import { timeout } from '../../core/timeouts.js';

/** Changes to the files of a running stack, as an operator makes them. They last across restarts, and reload nothing. */

/** Writes a node's patroni.yml as the edited stack has it. */
export async function rewritePatroniFile(
  docker: Docker,
  cluster: Cluster,
  node: StackNode,
  stack: ResolvedStack,
): Promise<void> {
  const script =
    'cd /etc/patroni && (umask 077 && printenv EDITED > edited.json) && rm -f tags.json && /opt/patroni/configure';
  await execute(docker, containerIdOf(node), ['sh', '-c', script], {
    environment: { EDITED: encodeNodeVariables(cluster, node, stack) },
    isPublic: true,
  });
  adoptRestLogin(cluster, stack.topology, node);
}

/** Writes a proxy's haproxy.cfg as the edited stack has it. @throws Error with HAProxy's output if it is invalid. */
export async function rewriteHaproxyFile(
  docker: Docker,
  cluster: Cluster,
  node: StackNode,
  stack: ResolvedStack,
): Promise<void> {
  await configureProxy(docker, node, listProxyVariables(cluster, node, stack));
}

/** Returns the patroni.yml or haproxy.cfg that a node has in the edited stack, and writes nothing. */
export function previewFile(docker: Docker, cluster: Cluster, node: StackNode, stack: ResolvedStack): Promise<string> {
  const [program, options] =
    node.role === 'patroni'
      ? ['/opt/patroni/configure', { environment: { PREVIEW: encodeNodeVariables(cluster, node, stack) } }]
      : [
          '/opt/haproxy/configure',
          { user: 'haproxy', environment: { ...listProxyVariables(cluster, node, stack), PREVIEW: 'yes' } },
        ];
  return execute(docker, containerIdOf(node), [program], { ...options, timeoutMs: timeout('step'), isPublic: true });
}

function encodeNodeVariables(cluster: Cluster, node: StackNode, { topology, settings }: ResolvedStack): string {
  const { passThrough } = settings;
  const variables = {
    CHAOS_ADD_ON_CONFIG: variableOf(cluster, topology, node.name, 'CHAOS_ADD_ON_CONFIG'),
    CHAOS_DYNAMIC_CONFIG: JSON.stringify({
      ...dynamicConfig(settings),
      ...(passThrough && passThroughConfig(passThrough)),
    }),
    CHAOS_LOCAL_CONFIG: JSON.stringify(passThrough?.local ?? {}),
    CHAOS_TAGS: JSON.stringify(passThrough?.tags ?? {}),
  };
  return JSON.stringify(variables);
}

function listProxyVariables(
  cluster: Cluster,
  node: StackNode,
  { topology, settings }: ResolvedStack,
): Record<string, string> {
  const CHAOS_EDITED_HAPROXY_CFG = variableOf(cluster, topology, node.name, 'CHAOS_OWN_HAPROXY_CFG').trimEnd();
  return { ...proxyEnvironment(settings), CHAOS_EDITED_HAPROXY_CFG };
}

/** Has a node's supervisor behave as the unit of the edited stack, from now on. */
export async function rewriteUnit(
  docker: Docker,
  cluster: Cluster,
  node: StackNode,
  { topology }: ResolvedStack,
): Promise<void> {
  const environment = { EDITED_UNIT: variableOf(cluster, topology, node.name, 'CHAOS_UNIT') };
  await execute(docker, containerIdOf(node), ['sh', '-e', '/opt/patroni/add-ons/unit/start'], {
    environment,
    isPublic: true,
  });
}

/** Gives a node a watchdog device, unless it has one. */
export async function addWatchdogDevice(docker: Docker, node: StackNode): Promise<void> {
  await execute(docker, containerIdOf(node), ['/opt/patroni/add-ons/watchdog/install'], { isPublic: true });
}

/** pg_hba for the dynamic configuration, with the twin's addresses; undefined where the nodes have their own. */
export function dynamicHbaOf(cluster: Cluster, { topology }: ResolvedStack): string[] | undefined {
  const config = addedConfigOf(cluster, topology, patroniNodes(cluster)[0]?.name ?? '');
  return valueAt(config, ['bootstrap', 'dcs', 'postgresql', 'pg_hba']) as string[] | undefined;
}
