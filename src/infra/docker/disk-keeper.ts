import type Docker from 'dockerode';
import { EnvironmentError, messageOf, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, within, type Seen } from '../../core/wait.js';
import { demultiplex } from './container-log.js';
import { found, statusOf } from './engine-errors.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from './labels.js';

/**
 * The keeper is the container that makes and holds the loop devices of a stack, and applies faults to them
 * (compose/images/tools/disk). The engine mounts them as volumes, so the nodes need no privilege.
 */

export const KEEPER_TARGET = 'tools.e2fsprogs';
export const DISK_PROGRAM = '/opt/tools/disk';
/** Both keep the backing file sparse. */
const MOUNT_OPTIONS = 'noinit_itable,discard';
/** On the volume with the backing files: the image that can release them. */
const IMAGE_LABEL = 'patroni-chaos.keeper';

/** The name of a run's keeper, and of its volume. */
export function keeperOf(runId: string): string {
  return `patroni-chaos-${runId.slice(0, 8)}-disks`;
}

/** The name of a node's disk, unique on the engine. */
export function diskOf(runId: string, name: string): string {
  const node = name.replaceAll(/[^a-z\d-]/g, (char) => `-${char.charCodeAt(0)}`);
  return `${runId.slice(0, 8)}-${node}`;
}

/** The driver options of a node's volume. `devices` is the result of `makeDisks`. */
export function volumeOptions(devices: string, node: string): Record<string, string> {
  return { type: 'ext4', device: `${devices}${node}`, o: MOUNT_OPTIONS };
}

/**
 * Makes a disk for each node, and returns the common start of their device paths. These lead through the keeper and
 * end with it, whereas /dev/loop3 could later be another's disk. The caller removes the run's resources in any case.
 * @throws NotPossibleError if the engine or its kernel refuses.
 */
export async function makeDisks(
  docker: Docker,
  { image, runId, nodes }: { image: string; runId: string; nodes: readonly string[] },
): Promise<string> {
  const name = keeperOf(runId);
  const command = ['keep', ...nodes.map((node) => diskOf(runId, node))];
  const keeper = await docker.createContainer({ name, ...keeperConfig(image, runId, command) }).catch(skipIfRefused);
  await keeper.start().catch(skipIfRefused);
  const look = async (): Promise<Seen<string>> => {
    const { State } = await keeper.inspect();
    const output = await outputOf(keeper);
    if (!State.Running) refuse(output);
    if (!/^ready$/m.test(output)) return { done: false, saw: output };
    return { done: true, value: `/proc/${State.Pid}/root/dev/${diskOf(runId, '')}` };
  };
  return waitFor(look, { what: 'the disks of the nodes', timeoutMs: timeout('composeUp'), intervalMs: 100 });
}

function refuse(why: string): never {
  throw new NotPossibleError(`the engine cannot give a node its own disk: ${why.trim().replaceAll('\n', '; ')}`);
}

/** Throws an engine's refusal as the reason to skip a run. An engine that does not answer has refused nothing. */
export function skipIfRefused(error: unknown): never {
  if (statusOf(error) >= 400) refuse(messageOf(error));
  throw error;
}

/**
 * Thaws the disks of a run, and lets each loop device go with its last mount. It has to precede the removal of the
 * nodes, which cannot die on a frozen disk.
 * @throws EnvironmentError `DISKS_NOT_RELEASED`; the run's resources must then stay, for another attempt.
 */
export async function releaseDisks(docker: Docker, runId: string): Promise<void> {
  const keeper = docker.getContainer(keeperOf(runId));
  await keeper.stop({ t: Math.ceil(timeout('faultHealed') / 1000) }).catch(() => undefined);
  const state = (await found(keeper.inspect()))?.State;
  if (state && !state.Running && (state.ExitCode === 0 || state.Status === 'created')) return;
  // The keeper was killed or removed.
  const volume = docker.getVolume(keeperOf(runId));
  const image = (await found(volume.inspect()))?.Labels[IMAGE_LABEL];
  if (image === undefined) return;
  const second = await docker.createContainer(keeperConfig(image, runId, ['release']));
  try {
    // Another sweep removes it only after it has released the disks itself.
    await found(awaitRelease(second));
  } finally {
    await second.remove({ force: true }).catch(() => undefined);
  }
}

async function awaitRelease(container: Docker.Container): Promise<void> {
  await container.start();
  const ended = container.wait() as Promise<{ StatusCode: number }>;
  const { StatusCode } = await within(ended, 'the release of the disks', timeout('helperContainer'));
  if (StatusCode === 0) return;
  throw new EnvironmentError(`the disks of a run were not released: ${await outputOf(container)}`, {
    code: 'DISKS_NOT_RELEASED',
    hint: 'Run `patroni-chaos down` to try again.',
  });
}

async function outputOf(container: Docker.Container): Promise<string> {
  return demultiplex(await container.logs({ stdout: true, stderr: true }));
}

function keeperConfig(image: string, runId: string, command: readonly string[]): Docker.ContainerCreateOptions {
  const labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId };
  const VolumeOptions = {
    NoCopy: true,
    Labels: { ...labels, [IMAGE_LABEL]: image },
    DriverConfig: { Name: 'local', Options: {} },
  };
  return {
    Image: image,
    Entrypoint: [DISK_PROGRAM, ...command],
    Env: [`MOUNT_OPTIONS=${MOUNT_OPTIONS}`],
    Labels: { ...labels, [ROLE_LABEL]: 'disks' },
    HostConfig: {
      NetworkMode: 'none',
      CapAdd: ['SYS_ADMIN'],
      // Loop devices and /dev/loop-control, but no disk of the host.
      DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
      // The default profiles forbid mounts.
      SecurityOpt: ['apparmor=unconfined', 'label=disable'],
      Mounts: [
        { Type: 'volume', Source: keeperOf(runId), Target: '/disks', VolumeOptions },
        { Type: 'bind', Source: '/proc', Target: '/engine/proc', ReadOnly: true },
        { Type: 'bind', Source: '/sys/fs/cgroup', Target: '/engine/cgroup' },
      ],
    },
  };
}
