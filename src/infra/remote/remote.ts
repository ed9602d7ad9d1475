import type { ClockOffset } from '../../core/clock.js';
import { timeout } from '../../core/timeouts.js';
import { collectOutput, killMarkedCommand, type CommandOptions, type CommandResult } from '../docker/exec.js';
import type { KubeRef } from './kube/kubectl.js';
import type { Disclosure } from '../../core/command-failure.js';

export type { CommandOptions, CommandResult } from '../docker/exec.js';

/** Where a node is: a container's id, a destination of `ssh`, or a pod. Plain data, journalled. */
export type NodeRef =
  | { via: 'docker'; id: string }
  | { via: 'ssh'; id: string; config?: string }
  | KubeRef
  /** Known by name, with no way in: a member that `watch` reaches at its ports, or a whole compose project. */
  | { via: 'none'; id: string };

export interface ExecOptions extends CommandOptions {
  /**
   * The command needs iptables (`network`) or pgrep and kill (`processes`), which a container may lack. Docker then runs
   * it as `runInHelper` does.
   */
  tools?: 'network' | 'processes';
}

export interface NodeState {
  /** `down` is a fact. A node that merely does not answer is `unknown`. */
  is: 'up' | 'frozen' | 'down' | 'unknown';
  /** It is down for good, with its files: a container that was removed. */
  isGone?: true;
  ip?: string;
  /** Changes with each start of the node. */
  bootId?: string;
}

export interface LogLine {
  /** In ms since the epoch, on the node's clock. */
  wallMs: number;
  /** How much earlier it may have been logged, where the stamps are coarse. */
  uncMs?: number;
  text: string;
}

/** The way to a node. Faults, undo, steps, logs and clocks use no other, except for what only Docker can do. */
export interface Remote {
  /** The host, pod or container, as errors name it. */
  name?: string | undefined;
  /** A container of a stack of ours. It has no secret of the user's, so errors may quote its commands' output. */
  isPublic?: boolean | undefined;
  /**
   * Runs a command, as root by default, with its `mark` in the variable `MARK` of docker/exec.ts. At the deadline or
   * the signal it is killed there, with its children.
   * @throws when the node cannot be reached, and the reason of the signal.
   */
  exec(argv: readonly string[], options?: ExecOptions): Promise<CommandResult>;
  /** @throws when the Docker engine does not answer. */
  state(): Promise<NodeState>;
  /**
   * Follows the lines that are stamped later than `sinceWallMs`. Resolves once it follows. The lines end with the node
   * or the signal, and throw when the connection breaks. Absent where the node has no single output, as on a host.
   */
  logs?: ((sinceWallMs: number, signal: AbortSignal) => Promise<AsyncIterable<LogLine>>) | undefined;
  /** How far the node's clock is ahead of ours. */
  clock(): Promise<ClockOffset>;
}

/** Returns the remote of a node. It measures each clock once. */
export type RemoteOf = (ref: NodeRef) => Remote;

/** Whether both are the same container or host, which may carry several nodes. */
export function isSameRef(a: NodeRef, b: NodeRef): boolean {
  return a.via === b.via && a.id === b.id && namedIn(a) === namedIn(b);
}

/** `db1` is another host in each `ssh_config`, and a pod's name is another pod in each context. */
function namedIn(ref: NodeRef): string | undefined {
  return ref.via === 'kube' ? JSON.stringify(ref.access) : ref.via === 'ssh' ? ref.config : undefined;
}

/** Whether only this machine's engine can tell what has become of it. */
export function isOnEngine({ via }: NodeRef): boolean {
  return via === 'docker' || via === 'none';
}

/**
 * Runs a command that has to succeed; returns both outputs as one.
 * @throws CommandError when the command fails or misses its deadline, and as `exec`.
 */
export function execute(
  remote: Remote,
  argv: readonly string[],
  { title, isPublic = remote.isPublic, ...options }: Omit<ExecOptions, 'onOutput'> & Disclosure = {},
): Promise<string> {
  const command = { argv, place: remote.name ?? 'a node', title, isPublic, timeoutMs: options.timeoutMs };
  return collectOutput(command, (onOutput) => remote.exec(argv, { ...options, onOutput }));
}

/** Kills the command with that mark, which another process may have started. `user` is the command's. */
export async function killMarked(remote: Pick<Remote, 'exec'>, mark: string, user?: string): Promise<void> {
  await remote.exec(killMarkedCommand(mark), { user, timeoutMs: timeout('answer') });
}
