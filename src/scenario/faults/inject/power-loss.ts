import type Docker from 'dockerode';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { killContainer, killHost } from '../containers.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { onDisk, pidOf, placeOf, type DiskPlace } from '../own-disk.js';
import { withTrialDisk } from '../trial-disk.js';
import { injectionsOn } from '../whole-host.js';
import type { RunTrial } from '../trial.js';

export const preparePowerLoss: Prepare<'power-loss'> = (nodes, step, context) =>
  injectionsOn(nodes, step, context.cluster, (node) => losePower(node, context));

export const tryPowerLoss: RunTrial = (engine) => withTrialDisk(engine, cutPower);

function losePower(node: StackNode, context: FaultContext): Injection {
  const killing = killHost(node, context);
  return {
    ...killing,
    inject: async () => {
      const { isSilent, ...proof } = await killing.inject();
      // The disk is unmounted only when the container ends. Its published ports close then.
      await dropUnsynced(...placeOf(node, context), () => killContainer(node, context).inject());
      const staysSilent = isSilent && (context.listClientPorts?.(node) ?? []).length === 0;
      const text = `${proof.text}; a test write that was not synced is gone`;
      return { ...proof, text, ...(staysSilent && { isSilent }) };
    },
  };
}

/** The fault outside a run. */
export async function cutPower(docker: Docker, place: DiskPlace): Promise<void> {
  await dropUnsynced(docker, place, () => docker.getContainer(place.containerId).kill());
}

/** The node dies first: a live one would see I/O errors, and could tell its clients or give up the leader key. */
async function dropUnsynced<T>(docker: Docker, place: DiskPlace, killNode: () => Promise<T>): Promise<T> {
  const pid = await pidOf(docker, place);
  let dropped: Promise<unknown> = Promise.resolve();
  await new Promise((armed, fail) => {
    dropped = onDisk(docker, place, ['cut', pid], { onOutput: (text, from) => from === 'stdout' && armed(text) });
    dropped.catch(fail);
  });
  const [result] = await Promise.all([killNode(), dropped]);
  return result;
}
