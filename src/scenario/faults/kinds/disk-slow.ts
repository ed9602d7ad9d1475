import type Docker from 'dockerode';
import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { NotPossibleError } from '../../../core/errors.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection, Proof } from '../fault.js';
import { ON_OWN_DISK, onDisk, pidOf, probeDisk, WAITS_FOR_DISK, placeOf, type DiskPlace } from '../own-disk.js';
import { momentOfStamp, printedNumber } from '../timing.js';
import { withTrialDisk } from '../trial-disk.js';

const DEFAULT_IOPS = 10;

/** Counts the direct writes of one second. */
const PROBE = `
echo "before $(< /proc/uptime)"
dd if=/dev/zero of="$file" bs=4k oflag=direct &>/dev/null &
sleep 1
echo "writes $(( $(stat -c %s "$file" 2>/dev/null || echo 0) / 4096 ))"
echo "after $(< /proc/uptime)"
kill $!
rm -f "$file" &>/dev/null &`;

export const diskSlow = defineFault({
  ...ON_OWN_DISK,
  name: 'disk-slow',
  description: "Limits the IOPS of the target's disk, like a cloud volume that has run out of burst credits.",
  parameters: z.strictObject({
    // cgroup v2 refuses a limit of 1.
    iops: z
      .int()
      .min(2)
      .max(100_000)
      .default(DEFAULT_IOPS)
      .describe(
        'How many write operations the disk allows per second. The disk allows the same number of read ' +
          'operations.',
      ),
  }),
  needs: [{ name: 'disk-slow', how: { run: (engine) => withTrialDisk(engine, throttle) } }],
  stallsDisk: true,
  variants: [{ with: {} }],
  traits: () => WAITS_FOR_DISK,
  prepare: (nodes, { iops }, context) => nodes.map((node) => slowDisk(node, iops, context)),
});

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
