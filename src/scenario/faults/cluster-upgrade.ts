import { waitFor } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import { execute } from '../../infra/docker/exec.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { containerOf } from '../../infra/remote/docker.js';
import type { FaultContext, Injection } from './fault.js';

/** One step of an upgrade script (compose/images/upgrade) in a node. Returns its output. */
export async function upgradeStep(
  context: Pick<FaultContext, 'docker'>,
  node: StackNode,
  command: readonly [script: 'postgresql' | 'new-cluster', ...step: string[]],
): Promise<string> {
  const [script, ...step] = command;
  const { docker, containerId } = containerOf(context, node);
  return (await execute(docker, containerId, [`/opt/upgrade/${script}`, ...step], { isPublic: true })).trim();
}

/** An injection that leaves nothing to undo: the new version stays. */
export function upgradeOf(node: StackNode, inject: Injection['inject']): Injection {
  return { node, undo: { undo: 'nothing', ref: node.ref, node: node.name }, inject };
}

/** Waits until the node leads the upgraded cluster. */
export async function leadsUpgraded(node: StackNode, signal: AbortSignal): Promise<void> {
  const look = async () => {
    const status = await patroniStatus(node);
    return isLeader(status) ? { done: true as const, value: undefined } : { done: false as const, saw: status.state };
  };
  await waitFor(look, { what: `${node.name} to lead after its upgrade`, timeoutMs: timeout('firstLeader'), signal });
}
