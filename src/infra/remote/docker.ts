import type Docker from 'dockerode';
import type { ClockOffset } from '../../core/clock.js';
import { NotPossibleError } from '../../core/errors.js';
import { addressIn } from '../docker/address.js';
import { followLog, loggedAt } from '../docker/container-log.js';
import { found } from '../docker/engine-errors.js';
import { nameContainer, runCommand } from '../docker/exec.js';
import { runInHelper } from '../docker/helper-container.js';
import { switchedOff } from '../docker/switched-off.js';
import type { LogLine, NodeRef, NodeState, Remote } from './remote.js';

/** What the containers of one run share. */
export interface DockerAccess {
  docker: Docker;
  /** The engine's clock. */
  clock: () => Promise<ClockOffset>;
  /** The image and the run label of helper containers. */
  tools: { image: string; runId: string };
  /** The network whose address counts; else the first. */
  network?: string | undefined;
}

/** A container. A command that needs `tools` runs in a helper container that joins its namespace. */
export function dockerRemote({ docker, clock, tools: helper, network }: DockerAccess, containerId: string): Remote {
  const state = async (): Promise<NodeState> => {
    const inspected = await found(docker.getContainer(containerId).inspect());
    if (!inspected) return { is: 'down', isGone: true };
    const { Running, Paused, StartedAt } = inspected.State;
    if (!Running || (switchedOff.has(containerId) && switchedOff.get(containerId) === StartedAt)) return { is: 'down' };
    const ip = addressIn(inspected, network);
    return { is: Paused ? 'frozen' : 'up', bootId: StartedAt, ...(ip === '' ? {} : { ip }) };
  };
  return {
    name: nameContainer(containerId),
    exec: async (argv, { tools, ...options } = {}) => {
      if (switchedOff.has(containerId) && (await state()).is === 'down') throw new Error('it is not running');
      return tools
        ? runInHelper(docker, { ...helper, containerId, [tools]: true }, argv, options)
        : runCommand(docker, containerId, argv, options);
    },
    state,
    logs: (sinceWallMs, signal) => logOf({ docker, clock }, containerId, sinceWallMs, signal),
    clock,
  };
}

async function logOf(
  { docker, clock }: Pick<DockerAccess, 'docker' | 'clock'>,
  id: string,
  sinceMs: number,
  signal: AbortSignal,
): Promise<AsyncIterable<LogLine>> {
  const { offset } = await clock();
  let broken: Error | undefined;
  // `since` has whole seconds only.
  const log = await followLog(docker, id, { since: Math.floor(sinceMs / 1000) }, (error) => (broken = error));
  // Made at once: readline drops the lines that come before.
  const lines = log.lines[Symbol.asyncIterator]();
  if (signal.aborted) log.stop();
  signal.addEventListener('abort', log.stop, { once: true });
  async function* read(): AsyncGenerator<LogLine> {
    try {
      for await (const line of lines) {
        const at = loggedAt(line, performance.timeOrigin + performance.now() + offset);
        if (at.wallMs > sinceMs) yield { ...at, text: line.slice(line.indexOf(' ') + 1) };
      }
      if (broken && !signal.aborted) throw broken;
    } finally {
      signal.removeEventListener('abort', log.stop);
      log.stop();
    }
  }
  return read();
}

/** The container of a node, for what only Docker can do. @throws NotPossibleError for a node that is none. */
export function containerIdOf({ ref }: { ref: NodeRef }): string {
  if (ref.via === 'docker') return ref.id;
  throw new NotPossibleError(`only Docker can do this, and ${ref.id} is not a container`);
}

/** As `containerIdOf`, with the engine's client. */
export function containerOf(
  context: { docker?: Docker | undefined },
  node: { ref: NodeRef },
): { docker: Docker; containerId: string; container: Docker.Container } {
  const containerId = containerIdOf(node);
  const docker = requireDocker(context.docker);
  return { docker, containerId, container: docker.getContainer(containerId) };
}

/** The engine, its client or its images. @throws NotPossibleError in a run that has none. */
export function requireDocker<T>(ofEngine: T | undefined, what = 'this'): T {
  if (ofEngine !== undefined) return ofEngine;
  throw new NotPossibleError(`${what} needs Docker, which a run on hosts does not use`);
}
