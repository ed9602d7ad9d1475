import type Docker from 'dockerode';
import { nodeOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { isProxy } from '../../cluster/topology/custom-haproxy.js';
import type { ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { timeout } from '../../core/timeouts.js';
import { execute } from '../../infra/docker/exec.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Side } from '../../scenario/steps/operations.js';
import { words } from './script/shell.js';
import { nameNode } from '../../core/node-names.js';

/** A running stack that is being changed. */
export interface Twin {
  docker: Docker;
  cluster: Cluster;
  change: NonNullable<Scenario['change']>;
  stacks: Record<Side, ResolvedStack>;
  signal: AbortSignal;
}

export const NODE = { user: 'root', file: '/etc/patroni/patroni.yml', systemctl: '/opt/patroni/systemctl' };
/** Linux may deny root a write to another user's file in /tmp (fs.protected_regular). */
export const PROXY_NODE = { user: 'haproxy', file: '/tmp/haproxy.cfg', systemctl: '/opt/haproxy/systemctl' };

export function describeHost({ role }: StackNode): typeof NODE {
  return role === 'patroni' ? NODE : PROXY_NODE;
}

/** Operations name a node by its key. */
export function findNode({ cluster, change }: Twin, key: string): StackNode {
  return nodeOf(cluster, nameNode(key, change.before.nodeNames));
}

export function listProxies({ cluster }: Twin): StackNode[] {
  return cluster.topology.services.filter(isProxy).map(({ name }) => nodeOf(cluster, name));
}

/** The real patronictl with the YAML parser in C. Much of its start goes into a table of PostgreSQL's parameters. */
const PATRONICTL =
  'import yaml; yaml.SafeLoader = getattr(yaml, "CSafeLoader", yaml.SafeLoader); from patroni.ctl import ctl; ctl()';

/** The arm of the runbook's `send` for a node: `docker exec` for ssh, and a stand-in for systemd. */
export function formatLogin(node: StackNode): string {
  const { user, systemctl } = describeHost(node);
  const exec = words('docker', 'exec', '-i', '-u', user, containerIdOf(node));
  const programs = `systemctl() { ${systemctl} "$@"; }; patronictl() { python3 -c '${PATRONICTL}' "$@"; }; `;
  return `${words(node.name)}) ${exec} sh -c ${words(programs)}"$line" ;;`;
}

/** Returns the output of a command on a node. @throws as execute */
export function runOn({ docker, signal }: Twin, node: StackNode, ...command: string[]): Promise<string> {
  return execute(docker, containerIdOf(node), command, { signal, timeoutMs: timeout('step'), isPublic: true });
}
