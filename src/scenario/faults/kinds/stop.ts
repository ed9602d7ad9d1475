import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { containerEnd, SIGKILLED, wholeSeconds } from '../containers.js';
import { defineFault } from '../define-fault.js';
import { durationOr, type Duration } from '../../../core/duration.js';
import type { FaultContext, Injection } from '../fault.js';
import { lastLogLines } from '../../../infra/docker/container-log.js';
import { containerOf } from '../../../infra/remote/docker.js';
import { programAlone } from '../on-host/action.js';
import { stopProgram } from '../on-host/programs.js';
import { injectionsOn } from '../whole-host.js';
import { removal } from '../on-pod/action.js';

export const stop = defineFault({
  name: 'stop',
  description: 'Graceful stop of the container (SIGTERM, then SIGKILL after `grace`).',
  parameters: z.strictObject({
    grace: durationOr('60s', 'How long it may take before it is killed, e.g. 60s.'),
  }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: true,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  traits: () => ({
    container: 'ended',
    nodeSilent: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: () => 'graceful',
  }),
  onHost: (node, _step, scene) => {
    const program = programAlone(node, scene, { isPatroniAlone: true });
    return program ? stopProgram(program, 'stop') : null;
  },
  onPod: (node, _step, scene) => removal(node, 'deletion', scene),
  prepare: (nodes, step, context) =>
    injectionsOn(nodes, step, context.cluster, (node) => stopContainer(node, step.grace, context)),
});

/** SIGTERM, as for maintenance: Patroni stops PostgreSQL and releases the leader key. In force from the signal on. */
function stopContainer(node: StackNode, grace: Duration, context: FaultContext): Injection {
  const { container } = containerOf(context, node);
  const stopGraceS = wholeSeconds(grace);
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name, stopGraceS },
    inject: async () => {
      const beforeMs = context.clock.now();
      await container.stop({ t: stopGraceS });
      const { exitCode, atMs } = await containerEnd(node, context);
      const seconds = ((atMs - beforeMs) / 1000).toFixed(1);
      const inTime = (await wasReset(node, context)) ? 'reset by its watchdog' : 'stopped gracefully';
      const how = exitCode === SIGKILLED ? `killed after ${grace.text}: it did not stop in time` : inTime;
      return { atMs: beforeMs, uncertaintyMs: 20, text: `${how}, exit code ${exitCode} after ${seconds} s` };
    },
  };
}

/** After a reset during the stop, the container ends with the emulated boot, and with exit code 0. */
async function wasReset(node: StackNode, context: FaultContext): Promise<boolean> {
  const { docker, containerId } = containerOf(context, node);
  const lines = await lastLogLines(docker, containerId, 3).catch(() => []);
  return lines.some((line) => line.includes('emulated watchdog: the node has booted'));
}
