import type Docker from 'dockerode';
import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection, Proof } from '../fault.js';
import { ON_OWN_DISK, onDisk, pidOf, placeOf, probeDisk, WAITS_FOR_DISK, type DiskPlace } from '../own-disk.js';
import { momentOfStamp } from '../timing.js';
import { withTrialDisk } from '../trial-disk.js';

const PROBE = `
touch "\${file%/*}" &>/dev/null &
sleep 0.5
kill -0 $! 2>/dev/null || { echo "a write went through"; exit 1; }`;

export const diskStall = defineFault({
  ...ON_OWN_DISK,
  name: 'disk-stall',
  description: "Makes every write to the target's disk hang until the heal. Reads still work.",
  parameters: z.strictObject({}),
  needs: [{ name: 'disk-stall', how: { run: (engine) => withTrialDisk(engine, freeze) } }],
  stallsDisk: true,
  variants: [{ with: {} }],
  traits: () => ({ ...WAITS_FOR_DISK, hazard: 'disk-stall' }),
  prepare: (nodes, _step, context) => nodes.map((node) => stallDisk(node, context)),
});

function stallDisk(node: StackNode, context: FaultContext): Injection {
  const inject = async (): Promise<Proof> => ({
    ...(await momentOfStamp(await freeze(...placeOf(node, context)), 'stalled', node, context)),
    text: 'its file system is frozen, and a test write hangs',
  });
  return {
    node,
    undo: { undo: 'restore-disk', fault: 'stall', runId: context.cluster.runId, ref: node.ref, node: node.name },
    inject,
    again: inject,
  };
}

/** Freezes the node's file system. @throws unless a write then hangs. */
export async function freeze(docker: Docker, place: DiskPlace): Promise<string> {
  const output = await onDisk(docker, place, ['stall', await pidOf(docker, place)]);
  await probeDisk(docker, place, PROBE);
  return output;
}
