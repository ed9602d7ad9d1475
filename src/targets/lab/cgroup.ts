import type Docker from 'dockerode';
import { EnvironmentError } from '../../core/errors.js';
import { runCommand } from '../../infra/docker/exec.js';

/**
 * Checks from outside that a container has a v2 cgroup of its own. An old runc leaves it in that of the engine, and
 * systemd in the container would then manage the machine's processes.
 * @throws EnvironmentError `SHARED_CGROUP`
 */
export async function requireOwnCgroup(docker: Docker, containerId: string): Promise<void> {
  const top: unknown = await docker.getContainer(containerId).top({ ps_args: '-eww -o pid,cgroup' });
  const cgroups = (top as { Processes: string[][] }).Processes[0]?.at(-1) ?? '';
  if (isOwnCgroup(cgroups, containerId)) return;
  throw new EnvironmentError(`expected a v2 cgroup of its own for each host of the lab, got ${cgroups || 'none'}`, {
    code: 'SHARED_CGROUP',
    hint: 'systemd was not started. The lab needs an engine with cgroup v2, or a hybrid one with runc 1.1 or later.',
  });
}

/** @param cgroups As `ps` lists them: "4:memory:/docker/ID,0::/docker/ID". */
export function isOwnCgroup(cgroups: string, containerId: string): boolean {
  return /(?:^|[,;])0::([^,;]*)/.exec(cgroups)?.[1]?.includes(containerId) ?? false;
}

/**
 * Checks that Kubernetes can start pods in a container. Without the controller, kubelet would try for ever.
 * @throws EnvironmentError `NO_CPU_CONTROLLER`
 */
export async function requireCpuController(docker: Docker, containerId: string): Promise<void> {
  const { exitCode, stdout } = await runCommand(docker, containerId, ['cat', '/sys/fs/cgroup/cgroup.controllers']);
  // Only cgroup v2 has that file.
  if (exitCode !== 0 || listsCpu(stdout)) return;
  throw new EnvironmentError(`expected the cgroup controller cpu for Kubernetes, got ${stdout.trim() || 'none'}`, {
    code: 'NO_CPU_CONTROLLER',
    hint: 'No pod can start without it. Use an engine whose containers get that controller.',
  });
}

/** @param controllers The text of cgroup.controllers. */
export function listsCpu(controllers: string): boolean {
  return controllers.split(/\s/).includes('cpu');
}
