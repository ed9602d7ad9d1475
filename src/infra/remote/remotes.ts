import type Docker from 'dockerode';
import type { ClockOffset } from '../../core/clock.js';
import { EnvironmentError, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { measureEngineClock } from '../docker/engine-clock.js';
import type { Engine } from '../docker/engine.js';
import { helperFailed, strict } from '../docker/helper-container.js';
import { dockerRemote, requireDocker } from './docker.js';
import type { ExecOptions, NodeRef, Remote, RemoteOf } from './remote.js';
import { nameContainer } from '../docker/exec.js';
import { describeFailure } from '../../core/command-failure.js';

/** The ways to the nodes of one run. */
export interface Remotes {
  remoteOf: RemoteOf;
  /** For what only Docker can do: see `containerOf`. Absent in a run without an engine. */
  docker?: Docker | undefined;
}

/** How a target reaches its nodes; undefined for a node that is not its own. */
export type OpenRemote = (ref: NodeRef) => Remote | undefined;

/** What helper containers need to know of a run. A `Cluster` has it. */
interface RunOnEngine {
  runId: string;
  toolsImage?: string | undefined;
  network?: { name: string };
  /** Its containers are a stack of ours, and no project of the user's. */
  isOwnStack?: boolean;
}

/** The remotes of one run. Each clock is measured once, so that all times of a run go by the same offset. */
export function remotesOf(
  engine: Engine | undefined,
  { runId, toolsImage = '', network, isOwnStack }: RunOnEngine,
  ofTarget?: OpenRemote,
): Remotes {
  const access = engine && {
    docker: engine.docker,
    clock: once(() => measureEngineClock(engine)),
    tools: { image: toolsImage, runId },
    network: network?.name,
  };
  const open = (ref: NodeRef): Remote => {
    if (ref.via === 'docker') return dockerRemote(requireDocker(access, nameContainer(ref.id)), ref.id);
    const remote = ofTarget?.(ref);
    if (!remote) throw new NotPossibleError(`there is no way to run a command on ${ref.id}`);
    return remote;
  };
  const known = new Map<string, Remote>();
  const remoteOf = (ref: NodeRef): Remote => {
    const key = JSON.stringify(ref);
    const remote = known.get(key) ?? { ...withOneClock(open(ref)), isPublic: isOwnStack };
    known.set(key, remote);
    return remote;
  };
  return { remoteOf, docker: engine?.docker };
}

function withOneClock(remote: Remote): Remote {
  return {
    name: remote.name,
    exec: (argv, options) => remote.exec(argv, options),
    state: () => remote.state(),
    logs: remote.logs,
    clock: once(() => remote.clock()),
  };
}

/** A failure is not remembered. */
function once(measure: () => Promise<ClockOffset>): () => Promise<ClockOffset> {
  let measured: Promise<ClockOffset> | undefined;
  return () =>
    (measured ??= measure().catch((error: unknown) => {
      measured = undefined;
      throw error;
    }));
}

/**
 * Runs a bash script that needs tools for a node's network or processes; returns both outputs.
 * @throws EnvironmentError `HELPER_FAILED` when it fails, and as `exec`.
 */
export async function runScript(
  { remoteOf }: Remotes,
  { ref }: { ref: NodeRef },
  tools: NonNullable<ExecOptions['tools']>,
  script: string,
): Promise<string> {
  const result = await remoteOf(ref).exec(strict(script), { tools, timeoutMs: timeout('helperContainer') });
  const { exitCode } = result;
  const output = result.stdout + result.stderr;
  if (exitCode === 0) return output;
  // A helper container has our image, and none of the node's files.
  if (ref.via === 'docker') throw helperFailed(exitCode, output);
  throw new EnvironmentError(`a script on ${ref.id} failed: ${describeFailure(result, [script])}`, {
    code: 'HELPER_FAILED',
  });
}
