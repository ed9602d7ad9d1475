import { existsSync } from 'node:fs';
import { release } from 'node:os';
import { execa } from 'execa';
import type { TestContext } from 'vitest';
import { findBridgeObstacle } from '../../../src/cluster/components/vip/bridge-access.js';
import { readMounts } from '../../../src/core/mounts.js';
import { connectEngine, olderThan } from '../../../src/infra/docker/engine.js';
import { readHost } from '../../../src/infra/setup/host.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { CONDA } from './conda.js';

/** For each need of a test: why this platform does not meet it, or null. */
const OBSTACLES = {
  linux: () => (process.platform === 'linux' ? null : `needs Linux, not ${process.platform}`),
  apt: () => (readHost().usesApt ? null : 'needs apt, to install the tools of rootless engines'),
  /** `cgroup.kill` came with Linux 5.14. */
  'cgroup-v2': () =>
    readMounts().some(({ type }) => type === 'cgroup2') && !olderThan(release().replace(/-.*/, ''), '5.14')
      ? null
      : 'needs cgroup v2, also in a hybrid setup, and Linux 5.14',
  'user-namespaces': async () => {
    const asNobody = ['--reuid', '65534', '--regid', '65534', '--clear-groups'];
    const { failed } = await execa('setpriv', [...asNobody, 'unshare', '--map-root-user', '--net', 'true'], {
      reject: false,
    });
    return failed || !existsSync('/dev/net/tun') ? 'needs user namespaces for ordinary users, and /dev/net/tun' : null;
  },
  /** Without these controllers, Docker discards the limits of a container. */
  limits: async () => {
    const { docker } = await connectEngine();
    const { MemoryLimit, PidsLimit } = (await docker.info()) as { MemoryLimit: boolean; PidsLimit: boolean };
    return MemoryLimit && PidsLimit ? null : 'needs the cgroup controllers memory and pids';
  },
  conda: () => (CONDA === undefined ? 'needs micromamba, mamba or conda' : null),
  /** Root of a container often may not mount. */
  mounts: async () => {
    const { failed } = await execa('unshare', ['--mount', 'true'], { reject: false });
    return failed ? 'needs root on Linux, with the right to mount' : null;
  },
  /** An engine of root on this very kernel: its bridges and its socket are within reach. */
  'host-engine': async () => {
    const engine = await connectEngine();
    return (
      (await findBridgeObstacle(engine)) ??
      (engine.url.startsWith('unix:') ? null : `needs a socket, not ${engine.url}`)
    );
  },
};

type Skipping = Pick<TestContext, 'skip'>;

/** Skips the test, with the reason, unless the platform meets all needs. */
export async function skipWithout({ skip }: Skipping, ...needs: (keyof typeof OBSTACLES)[]): Promise<void> {
  for (const need of needs) {
    const obstacle = await OBSTACLES[need]();
    if (obstacle !== null) skip(obstacle);
  }
}

/**
 * Skips the test, with the run's reason, if the platform made it `skipped`: no bridge, or a missing controller or kernel
 * module. A run that was skipped for another reason is left to the test's assertions.
 */
export async function skipIfImpossible(
  { skip }: Skipping,
  { verdict, cause }: Pick<RunResult, 'verdict' | 'cause'>,
): Promise<void> {
  if (verdict !== 'skipped' || cause === null) return;
  if (cause.includes('is not possible here')) skip(cause);
  if (cause.includes('needs the bridge') && (await findBridgeObstacle(await connectEngine())) !== null) skip(cause);
}
