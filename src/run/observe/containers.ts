import type Docker from 'dockerode';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import type { Clock } from '../../core/clock.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { RecordEvent } from '../../history/events.js';
import { addressOn } from '../../infra/docker/address.js';
import { COMPOSE_PROJECT } from '../../infra/docker/labels.js';
import { switchedOff } from '../../infra/docker/switched-off.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { Observer } from '../../cluster/components/observer.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { containerOf } from '../../infra/remote/docker.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { SIGKILLED } from '../../scenario/faults/containers.js';

const ACTIONS = ['start', 'die', 'kill', 'stop', 'pause', 'unpause', 'oom', 'restart', 'destroy'];

const eventSchema = z.object({
  Action: z.string(),
  timeNano: z.number(),
  Actor: z.object({ ID: z.string(), Attributes: z.record(z.string(), z.string()) }),
});

export interface ContainerObserver extends Observer {
  /** Calls `listener` whenever the container of a node starts. */
  onStart(listener: (node: string) => void): void;
}

/**
 * Records the events of the stack's containers, with the engine's time stamps. If the event stream ends, the engine has
 * ended. A restarting engine takes the containers down, which no fault of the scenario did.
 */
export async function observeContainers(
  remotes: Remotes,
  cluster: Cluster,
  clock: Clock,
  record: RecordEvent,
  engineLost: (error: EnvironmentError) => void,
): Promise<ContainerObserver> {
  const [first] = cluster.nodes;
  if (!first) throw new Error('a cluster without nodes');
  const { docker } = containerOf(remotes, first);
  const { offset, unc } = await remotes.remoteOf(first.ref).clock();
  const filters = { type: ['container'], label: [`${COMPOSE_PROJECT}=${cluster.composeProject}`], event: ACTIONS };
  const stream = await docker.getEvents({ filters: JSON.stringify(filters) });
  const listeners: ((node: string) => void)[] = [];
  let stopped = false;
  /** The containers that were switched off. That was their end, whereas the engine ends them only at the heal. */
  const dead = new Set<string>();
  const lines = createInterface({ input: stream });
  // readline re-emits the error of its input, which is handled below. Without a listener it would end the process.
  lines.on('error', () => undefined);
  lines.on('line', (line) => {
    const event = eventSchema.safeParse(JSON.parse(line));
    if (!event.success) return;
    const { Action, timeNano, Actor } = event.data;
    const nodes = cluster.nodes.filter(({ ref }) => ref.id === Actor.ID);
    const [node] = nodes;
    if (!node) return;
    if (Action === 'start' || Action === 'destroy') dead.delete(Actor.ID);
    if (dead.has(Actor.ID)) return;
    const hasDied = Action === 'kill' && switchedOff.has(Actor.ID);
    if (hasDied) dead.add(Actor.ID);
    const exitCode = hasDied ? SIGKILLED : Actor.Attributes['exitCode'];
    const t = clock.fromWall(timeNano / 1e6 - offset);
    const base = { kind: 'container' as const, t, unc, src: 'engine-events', action: hasDied ? 'die' : Action };
    for (const { name } of nodes)
      record({ ...base, node: name, ...(exitCode === undefined ? {} : { exitCode: Number(exitCode) }) });
    if (Action !== 'start') return;
    // The container may be gone again.
    void followAddress(docker, cluster, node).catch(() => undefined);
    for (const listener of listeners) for (const { name } of nodes) listener(name);
  });
  const lost = (reason: string) => {
    if (stopped) return;
    const t = clock.now();
    record({ kind: 'gap', t, unc: 0, src: 'engine-events', observer: 'engine-events', fromMs: t, reason });
    engineLost(
      new EnvironmentError(`the Docker engine went away during the run: ${reason}`, {
        code: 'ENGINE_LOST',
        hint: 'Was it restarted or stopped? That disturbs the stack in a way that the scenario does not ask for.',
      }),
    );
  };
  stream.on('error', (error: unknown) => lost(messageOf(error)));
  stream.on('end', () => lost('the engine ended the stream of events'));
  return {
    onStart: (listener) => void listeners.push(listener),
    stop: () => {
      stopped = true;
      (stream as unknown as { destroy(): void }).destroy();
    },
  };
}

/**
 * Notes the address of a container that has started. The engine gives it the lowest free one, which may have been that
 * of another node. That node will get the one that is free now.
 */
async function followAddress(docker: Docker, { nodes, network }: Cluster, node: StackNode): Promise<void> {
  const ip = await addressOn(docker, node.ref.id, network.name);
  if (ip === '') return;
  const freed = node.ip === ip ? '' : node.ip;
  for (const other of nodes) {
    // In a project that is not ours, one container may have several nodes.
    if (isSameRef(other.ref, node.ref)) other.ip = ip;
    else if (other.ip === ip) other.ip = freed;
  }
}
