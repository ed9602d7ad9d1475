import type Docker from 'dockerode';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { onDisk, pidOf, placeOf, probeDisk, type DiskPlace } from '../own-disk.js';
import { momentOfStamp } from '../timing.js';
import { withTrialDisk } from '../trial-disk.js';
import type { RunTrial } from '../trial.js';

const PROBE = `
touch "\${file%/*}" &>/dev/null &
sleep 0.5
kill -0 $! 2>/dev/null || { echo "a write went through"; exit 1; }`;

export const prepareDiskStall: Prepare<'disk-stall'> = (nodes, _step, context) =>
  nodes.map((node) => stallDisk(node, context));

export const tryDiskStall: RunTrial = (engine) => withTrialDisk(engine, freeze);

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
