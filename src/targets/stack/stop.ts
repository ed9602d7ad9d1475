import { containerEnd, SIGKILLED, wholeSeconds } from '../../scenario/faults/containers.js';
import type { Duration } from '../../core/duration.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Injection } from '../../scenario/faults/fault.js';
import { whileNotUp } from '../../scenario/faults/lapse.js';
import { containerOf } from '../../infra/remote/docker.js';
import { lastLogLines } from '../../infra/docker/container-log.js';

/** SIGTERM, as for maintenance: Patroni stops PostgreSQL and releases the leader key. In force from the signal on. */
export function stopContainer(node: StackNode, grace: Duration, context: FaultContext): Injection {
  const { container } = containerOf(context, node);
  const stopGraceS = wholeSeconds(grace);
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name, stopGraceS },
    lapse: whileNotUp(node, context, 'started'),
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
