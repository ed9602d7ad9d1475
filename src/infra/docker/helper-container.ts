import type Docker from 'dockerode';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { createRemovalError } from '../../core/removal.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { demultiplex } from './container-log.js';
import { execute, type CommandOptions, type CommandResult } from './exec.js';
import { forceRemove } from './force-remove.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from './labels.js';
import { isRemoved } from './removed.js';

export interface HelperOptions {
  image: string;
  /** The run label; helpers are swept like all other resources. */
  runId: string;
  /** The container whose namespaces it joins, if any. */
  containerId?: string;
  network?: boolean;
  processes?: boolean;
  /** Mounts that container's volumes at the same paths. */
  volumes?: boolean;
  /** Gives it the network and the proxies of a build. */
  outside?: { variables: Readonly<Record<string, string>>; needsHostNetwork: boolean };
}

/**
 * Runs a bash script in a short-lived container in another container's namespaces. The target needs no tools, and the
 * harness needs neither root nor access to the engine's host.
 * @throws EnvironmentError `HELPER_FAILED` with the script's output when its exit code is not 0.
 */
export async function runHelper(docker: Docker, options: HelperOptions & { script: string }): Promise<string> {
  const { exitCode, stdout } = await runInHelper(docker, options, strict(options.script));
  if (exitCode !== 0) throw helperFailed(exitCode, stdout);
  return stdout;
}

/**
 * Runs a command as root in a helper container, to its end. Both outputs come as `stdout`, once it has ended.
 * @throws EnvironmentError `TIMEOUT` at the deadline.
 */
export async function runInHelper(
  docker: Docker,
  options: HelperOptions,
  command: readonly string[],
  { timeoutMs = timeout('helperContainer'), onOutput, signal, user, environment, stdin }: CommandOptions = {},
): Promise<CommandResult> {
  if (user ?? environment ?? stdin) throw new Error('a helper container takes no user, environment or input');
  signal?.throwIfAborted();
  return withContainer(docker, options, command, async (container) => {
    const ended = container.wait() as Promise<{ StatusCode: number }>;
    const { StatusCode } = await within(ended, 'a helper container', timeoutMs);
    const stdout = demultiplex(await container.logs({ stdout: true, stderr: true }));
    onOutput?.(stdout, 'stdout');
    return { exitCode: StatusCode, stdout, stderr: '' };
  });
}

export function helperFailed(exitCode: number | null, output: string): EnvironmentError {
  return new EnvironmentError(`a helper container failed (exit code ${exitCode}): ${output.trim()}`, {
    code: 'HELPER_FAILED',
    hint: '`patroni-chaos doctor` shows what the engine and its kernel can do.',
  });
}

/**
 * Like `runHelper`, for scripts whose timing matters. The container is up before `work` begins; it runs a script within
 * a tenth of the time that a container takes to start.
 * @throws CommandError with the output of a script that fails.
 */
export async function withHelper<T>(
  docker: Docker,
  options: HelperOptions,
  work: (run: (script: string) => Promise<string>) => Promise<T>,
): Promise<T> {
  const command = ['sleep', String(timeout('helperContainer') / 1000)];
  return withContainer(docker, options, command, ({ id }) =>
    work((script) => execute(docker, id, strict(script), { isPublic: true })),
  );
}

/** The command for a bash script that ends at its first failure. */
export function strict(script: string): string[] {
  return ['bash', '-c', `set -euo pipefail\n${script}`];
}

/** Runs a command in a helper container, which is removed when `work` has ended. */
export async function withContainer<T>(
  docker: Docker,
  options: HelperOptions,
  command: readonly string[],
  work: (container: Docker.Container) => Promise<T>,
): Promise<T> {
  const other = `container:${options.containerId ?? ''}`;
  const { outside } = options;
  const ownNetwork = outside?.needsHostNetwork ? 'host' : 'default';
  const container = await docker.createContainer({
    Image: options.image,
    Entrypoint: [...command],
    ...(outside && { Env: Object.entries(outside.variables).map(([name, value]) => `${name}=${value}`) }),
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: options.runId, [ROLE_LABEL]: 'helper' },
    HostConfig: {
      NetworkMode: outside ? ownNetwork : options.network ? other : 'none',
      ...(options.volumes ? { VolumesFrom: [options.containerId ?? ''] } : {}),
      ...(options.processes ? { PidMode: other } : {}),
      CapAdd: ['NET_ADMIN', 'NET_RAW', 'KILL', 'SYS_PTRACE'],
      // SELinux would keep it from the processes and files of another container.
      SecurityOpt: ['label=disable'],
    },
  });
  try {
    await container.start().catch((error: unknown) => {
      throw /non running container|container state improper/.test(messageOf(error))
        ? new Error('it is not running', { cause: error })
        : error;
    });
    return await work(container);
  } catch (error) {
    throw (await isRemoved(container)) ? createRemovalError(`a helper (${container.id.slice(0, 12)})`) : error;
  } finally {
    await forceRemove(container).catch(() => undefined);
  }
}
