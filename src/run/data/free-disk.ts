import type Docker from 'dockerode';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { EnvironmentError } from '../../core/errors.js';
import { GB } from '../../core/size.js';
import { timeout } from '../../core/timeouts.js';
import { execute } from '../../infra/docker/exec.js';
import { formatBytes } from '../../core/units.js';
import { containerIdOf } from '../../infra/remote/docker.js';

/** The file system below a node's data. */
export interface NodeDisk {
  node: string;
  device: string;
  totalBytes: number;
  freeBytes: number;
}

const SCRIPT = `cd /var/lib/postgresql/data && stat -c %d . && stat -f -c '%S %b %a' .`;

/** Asks the nodes, since the engine may be on another machine, and a node may have a disk of its own. */
export function disksOf(docker: Docker, cluster: Cluster): Promise<NodeDisk[]> {
  const asked = patroniNodes(cluster).map(async ({ name, ref }) => {
    const output = await execute(docker, containerIdOf({ ref }), ['sh', '-c', SCRIPT], {
      timeoutMs: timeout('engineAnswer'),
      isPublic: true,
    });
    const [device, block = 0, total = 0, free = 0] = output.trim().split(/\s+/).map(Number);
    return { node: name, device: String(device), totalBytes: block * total, freeBytes: block * free };
  });
  return Promise.all(asked);
}

/** @throws EnvironmentError `DISK_SPACE` unless every node can take so much more, and a reserve remains. */
export function requireFreeDisk(disks: readonly NodeDisk[], bytesPerNode: number): void {
  for (const sharing of Map.groupBy(disks, ({ device }) => device).values()) {
    const { freeBytes = 0, totalBytes = 0 } = sharing[0] ?? {};
    const needed = sharing.length * bytesPerNode + Math.min(2 * GB, totalBytes / 20);
    if (freeBytes >= needed) continue;
    const disk = `the disk of ${sharing.map(({ node }) => node).join(', ')} has ${formatBytes(freeBytes)} free`;
    const why =
      bytesPerNode === 0 ? 'so the loading was stopped' : `but data and WAL need about ${formatBytes(needed)}`;
    throw new EnvironmentError(`${disk}, ${why}`, { code: 'DISK_SPACE', hint: 'Free some space, or load less.' });
  }
}
