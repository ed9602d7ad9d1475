import { timeout } from '../../core/timeouts.js';
import { sshRemote } from '../../infra/remote/ssh/remote.js';
import { openHosts, refsOf, type SshOptions } from '../inspect/connect.js';
import type { Target } from '../shared/target.js';
import { targetOnHosts } from '../ssh/target.js';
import { withContainers } from './enclose.js';
import { FIND_ENGINE } from './engine.js';

/** Hosts that are reached by SSH, on which some or all programs of the cluster run in Docker containers. */
export const containersTarget: Target = {
  ...targetOnHosts(async (options) => Promise.all((await openHosts(options)).map(withContainers))),
  recognises: hasEngine,
};

/** It goes by the engine, since a killed drill may have left a container stopped, or a host switched off. */
async function hasEngine(options: SshOptions): Promise<boolean> {
  const asked = refsOf(options).map((ref) =>
    sshRemote(ref).exec(['sh', '-c', FIND_ENGINE], { timeoutMs: timeout('answer') }),
  );
  return (await Promise.allSettled(asked)).some((one) => one.status === 'fulfilled' && one.value.exitCode === 0);
}
