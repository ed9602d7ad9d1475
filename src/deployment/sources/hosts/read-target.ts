import { UsageError } from '../../../core/errors.js';
import type { ReadOptions } from './read-hosts.js';
import type { HostFacts } from '../../../cluster/source/host-facts.js';
import { namesPlace } from '../../../targets/place.js';

export const readWal: NonNullable<ReadOptions['readWal']> = async (...args) =>
  (await import('./read-wal.js')).readWal(...args);

/** What is in force on the hosts, pods or containers that the options name; undefined if they name none. Only reads. */
export async function readTarget(options: ReadOptions): Promise<HostFacts | undefined> {
  if (options.runningProject !== undefined)
    return (await import('./read-project.js')).readProject(options.runningProject, options);
  if (namesPlace(options)) {
    if (options.kube !== undefined) return (await import('./read-pods.js')).readPods(options);
    const { chooseRow } = await import('../../../targets/registry.js');
    const hosts = await (await chooseRow(options)).openHosts?.(options);
    return hosts && (await import('./read-hosts.js')).readHosts(hosts, options);
  }
  if ((options.cluster ?? options.sshConfig) === undefined) return undefined;
  throw new UsageError('expected --ssh with --cluster and --ssh-config, got no hosts');
}
