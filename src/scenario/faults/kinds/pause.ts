import type Dockerode from 'dockerode';
import { z } from 'zod';
import { messageOf } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { waitFor } from '../../../core/wait.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection } from '../fault.js';
import { timed } from '../timing.js';
import { injectionsOn, wholeHost } from '../whole-host.js';
import { containerOf } from '../../../infra/remote/docker.js';
import { notOnHosts, programAlone } from '../on-host/action.js';
import { freezeProgram } from '../on-host/programs.js';

export const pause = defineFault({
  name: 'pause',
  description:
    "Every process of the container frozen at once, as a stalled hypervisor does. Patroni's pause mode is maintenance.",
  parameters: z.strictObject({ wholeHost }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
  traits: () => ({
    container: 'frozen',
    nodeSilent: true,
    silencesReceiver: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    hazards: { stale: 'leader-pause' },
    failureMode: () => 'gone',
  }),
  onHost: (node, step, scene) => {
    const program = programAlone(node, scene, step);
    if (!program && scene.cluster.drill) throw notOnHosts('a frozen host could not thaw itself');
    return program ? freezeProgram(program) : null;
  },
  prepare: (nodes, step, context) =>
    injectionsOn(nodes, step, context.cluster, (node) => pauseContainer(node, context)),
});

/** The freezer stops all processes of the container at any instruction. Its connections stay open and silent. */
function pauseContainer(node: StackNode, context: FaultContext): Injection {
  const { clock, signal } = context;
  const { container } = containerOf(context, node);
  return {
    node,
    undo: { undo: 'unpause-container', ref: node.ref, node: node.name },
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
