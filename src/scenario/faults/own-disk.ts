import type Docker from 'dockerode';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { DISK_PROGRAM, diskOf, keeperOf } from '../../infra/docker/disk-keeper.js';
import { execute, runCommand, type CommandOptions } from '../../infra/docker/exec.js';
import { containerOf } from '../../infra/remote/docker.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext } from './fault.js';

/** A node that has a disk of its own. */
export interface DiskPlace {
  runId: string;
  node: string;
  containerId: string;
}

/** The engine and the place of a node's disk, with the container that the node has now. @throws as containerOf */
export function placeOf(node: StackNode, context: FaultContext): [Docker, DiskPlace] {
  const { docker, containerId } = containerOf(context, node);
  return [docker, { runId: context.cluster.runId, node: node.name, containerId }];
}

/**
 * Runs a command of compose/images/tools/disk on the disk of a node; returns its output.
 * @throws EnvironmentError `HELPER_FAILED` with its message.
 */
export async function onDisk(
  docker: Docker,
  { runId, node }: Omit<DiskPlace, 'containerId'>,
  [command, ...values]: readonly [string, ...string[]],
  options: Pick<CommandOptions, 'onOutput'> = {},
): Promise<string> {
  const words = [DISK_PROGRAM, command, diskOf(runId, node), ...values];
  const timeoutMs = timeout('faultHealed');
  const { exitCode, stdout, stderr } = await runCommand(docker, keeperOf(runId), words, { ...options, timeoutMs });
  if (exitCode === 0) return stdout;
  if (exitCode === null) throw new Error(`${command} of the disk did not end within ${timeoutMs} ms`);
  throw new EnvironmentError(stderr.trim() || stdout.trim(), { code: 'HELPER_FAILED' });
}

/** The node's first process, by which the keeper sees it die. @throws if the node is down. */
export async function pidOf(docker: Docker, { containerId }: DiskPlace): Promise<string> {
  const { State } = await docker.getContainer(containerId).inspect();
  if (!State.Running) throw new Error('it is not running');
  return String(State.Pid);
}

/** Runs a bash script in the node, with $file on its disk. What may hang belongs into the background. */
export function probeDisk(docker: Docker, { containerId, runId, node }: DiskPlace, script: string): Promise<string> {
  const findFile = `directory=$(awk -v disk="/$0$" '$1 ~ disk { print $2; exit }' /proc/mounts)
file=\${directory:?its disk is not mounted}/patroni-chaos-probe-$$`;
  const command = ['bash', '-ec', `${findFile}\n${script}`, diskOf(runId, node)];
  return execute(docker, containerId, command, { timeoutMs: timeout('faultEffective'), isPublic: true });
}
