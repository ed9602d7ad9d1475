import type { ContainerInspectInfo } from 'dockerode';
import { NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Duration } from '../../core/duration.js';
import { containerOf } from '../../infra/remote/docker.js';
import type { FaultContext, Injection } from './fault.js';
import { whileNotUp } from './lapse.js';
import { switchOff } from './switch-off.js';
import { ARCHIVE_MOUNT } from '../../cluster/topology/add-ons/archive.js';

/** Exit code of a process that was ended by SIGKILL. */
export const SIGKILLED = 137;

/** A dead host. On a user's own containers it is not silent: they would seem to run, to their owner too. */
export function killHost(node: StackNode, context: FaultContext): Injection {
  return context.cluster.isUserProject ? killContainer(node, context) : switchOff(node, context);
}

/** SIGKILL of all processes of the container at once. The heal starts it again. */
export function killContainer(node: StackNode, context: FaultContext): Injection {
  const { container } = containerOf(context, node);
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name },
    lapse: whileNotUp(node, context, 'started'),
    inject: async () => {
      const beforeMs = context.clock.now();
      await container.kill({ signal: 'SIGKILL' });
      const { exitCode, atMs: endedMs } = await containerEnd(node, context);
      if (exitCode !== SIGKILLED) throw new Error(`${node.name} exited with ${exitCode}, not by the kill`);
      // The engine sends the signal a while after the request, and reports the end a while after the death.
      const uncertaintyMs = Math.max(0, endedMs - beforeMs) / 2;
      return { atMs: endedMs - uncertaintyMs, uncertaintyMs, text: `exit code ${exitCode}` };
    },
  };
}

/** Graceful stop and start in one request, as after an update of the host. In force from the request on. */
export function restartContainer(node: StackNode, grace: Duration, context: FaultContext): Injection {
  const { clock } = context;
  const { container } = containerOf(context, node);
  const stopGraceS = wholeSeconds(grace);
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name, stopGraceS },
    inject: async () => {
      const before = await container.inspect();
      const beforeMs = clock.now();
      await container.restart({ t: stopGraceS });
      const after = await container.inspect();
      if (!after.State.Running || after.State.StartedAt === before.State.StartedAt) {
        throw new Error(`${node.name} was not restarted`);
      }
      requireOwnAddress(node, addressesOf(before), addressesOf(after));
      const seconds = ((clock.now() - beforeMs) / 1000).toFixed(1);
      return { atMs: beforeMs, uncertaintyMs: 20, text: `stopped and started again within ${seconds} s` };
    },
  };
}

/**
 * A node without published ports is reached at its address. The engine gives out the lowest free one, which may be
 * that of another node that is down.
 * @throws NotPossibleError
 */
function requireOwnAddress(node: StackNode, before: readonly string[], now: readonly string[]): void {
  const lost = [...node.ports.values()].find(({ host }) => before.includes(host) && !now.includes(host));
  if (!lost) return;
  throw new NotPossibleError(
    `${node.name} came back with another address: ${now.join(', ')} after ${lost.host}; publish the ports of the ` +
      'members, or give them fixed addresses (`ipv4_address`)',
  );
}

function addressesOf({ NetworkSettings }: ContainerInspectInfo): string[] {
  return Object.values(NetworkSettings.Networks).map(({ IPAddress }) => IPAddress);
}

/** Waits until the container has ended. Returns its exit code, and the time by the engine in ms since the run began. */
export async function containerEnd(
  node: StackNode,
  context: FaultContext,
): Promise<{ exitCode: number; atMs: number }> {
  return waitFor(
    async () => {
      const { State } = await containerOf(context, node).container.inspect();
      if (State.Running) return { done: false, saw: 'it is still running' };
      const { offset } = await context.remoteOf(node.ref).clock();
      const atMs = context.clock.fromWall(Date.parse(State.FinishedAt) - offset);
      return { done: true, value: { exitCode: State.ExitCode, atMs } };
    },
    { what: `the end of ${node.name}`, timeoutMs: timeout('faultEffective'), intervalMs: 20, signal: context.signal },
  );
}

/** A duration as the engine takes it: whole seconds, rounded up. */
export function wholeSeconds({ ms }: Duration): number {
  return Math.ceil(ms / 1000);
}

/** Mount points of the volumes that a container has for itself. @throws when it has none. */
export async function volumesOf(node: StackNode, context: FaultContext): Promise<string[]> {
  const { Mounts } = await containerOf(context, node).container.inspect();
  const directories = Mounts.filter(({ Type, Destination }) => Type === 'volume' && Destination !== ARCHIVE_MOUNT).map(
    ({ Destination }) => Destination,
  );
  if (directories.length === 0) throw new Error(`${node.name} has no volume`);
  return directories;
}
