import type Dockerode from 'dockerode';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Injection } from '../../scenario/faults/fault.js';
import { whileNotUp } from '../../scenario/faults/lapse.js';
import { containerOf } from '../../infra/remote/docker.js';
import { messageOf } from '../../core/errors.js';
import { waitFor } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import { timed } from '../../scenario/faults/timing.js';

/** The freezer stops all processes of the container at any instruction. Its connections stay open and silent. */
export function pauseContainer(node: StackNode, context: FaultContext): Injection {
  const { clock, signal } = context;
  const { container } = containerOf(context, node);
  return {
    node,
    undo: { undo: 'unpause-container', ref: node.ref, node: node.name },
    lapse: whileNotUp(node, context, 'thawed'),
    inject: async () => {
      const { atMs, uncertaintyMs } = await timed(clock, () => freeze(container, node.name, signal));
      const { State } = await container.inspect();
      if (!State.Paused) throw new Error(`${node.name} is ${State.Status}, not paused`);
      return { atMs, uncertaintyMs, text: 'paused' };
    },
  };
}

/**
 * On cgroup v1 the freezer gives up when processes fork or wait for the disk just then. runc leaves it to its caller to
 * try again (opencontainers/runc#4388).
 */
async function freeze(container: Dockerode.Container, name: string, signal: FaultContext['signal']): Promise<void> {
  const attempt = async () => {
    try {
      await container.pause();
      return { done: true as const, value: null };
    } catch (error) {
      const saw = messageOf(error);
      return saw.includes('unable to freeze') ? { done: false as const, saw } : { done: true as const, value: error };
    }
  };
  const failure = await waitFor(attempt, { what: `${name} to freeze`, timeoutMs: timeout('faultEffective'), signal });
  if (failure !== null) throw failure as Error;
}
