import type Docker from 'dockerode';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { NotPossibleError } from '../../../core/errors.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { onDisk, pidOf, probeDisk, placeOf, type DiskPlace } from '../own-disk.js';
import { momentOfStamp, printedNumber } from '../timing.js';
import { withTrialDisk } from '../trial-disk.js';
import type { RunTrial } from '../trial.js';
import { DEFAULT_IOPS } from '../kinds/disk-slow.js';

/** Counts the direct writes of one second. */
const PROBE = `
echo "before $(< /proc/uptime)"
dd if=/dev/zero of="$file" bs=4k oflag=direct &>/dev/null &
sleep 1
echo "writes $(( $(stat -c %s "$file" 2>/dev/null || echo 0) / 4096 ))"
echo "after $(< /proc/uptime)"
kill $!
rm -f "$file" &>/dev/null &`;

export const prepareDiskSlow: Prepare<'disk-slow'> = (nodes, { iops }, context) =>
  nodes.map((node) => slowDisk(node, iops, context));

export const tryDiskSlow: RunTrial = (engine) => withTrialDisk(engine, throttle);

function slowDisk(node: StackNode, iops: number, context: FaultContext): Injection {
  const inject = async (): Promise<Proof> => {
    const { output, text } = await throttle(...placeOf(node, context), iops);
    return { ...(await momentOfStamp(output, 'slowed', node, context)), text };
  };
  return {
    node,
    undo: { undo: 'restore-disk', fault: 'slow', runId: context.cluster.runId, ref: node.ref, node: node.name },
    inject,
    again: inject,
  };
}

/** Limits the node's cgroup on its disk. @throws NotPossibleError if writes in the node are quicker all the same. */
export async function throttle(
  docker: Docker,
  place: DiskPlace,
  iops = DEFAULT_IOPS,
): Promise<{ output: string; text: string }> {
  const output = await onDisk(docker, place, ['slow', await pidOf(docker, place), place.containerId, String(iops)]);
  const probed = await probeDisk(docker, place, PROBE);
  const writes = printedNumber(probed, 'writes');
  const seconds = printedNumber(probed, 'after') - printedNumber(probed, 'before');
  const text = `a test got ${writes} writes through in ${seconds.toFixed(1)} s, at a limit of ${iops} a second`;
  // The kernel allows a short burst.
  if (writes <= iops * (seconds + 1)) return { output, text };
  throw new NotPossibleError(`the limit has no effect: ${text}`);
}
