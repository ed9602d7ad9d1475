import type Docker from 'dockerode';
import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { killContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection } from '../fault.js';
import { ON_OWN_DISK, onDisk, pidOf, placeOf, type DiskPlace } from '../own-disk.js';
import { withTrialDisk } from '../trial-disk.js';
import { kill } from './kill.js';
import { injectionsOn } from '../whole-host.js';

export const powerLoss = defineFault({
  ...ON_OWN_DISK,
  name: 'power-loss',
  description: 'Kills the container, and discards all data that was not synced to its disk.',
  parameters: z.strictObject({}),
  needs: [{ name: 'power-loss', how: { run: (engine) => withTrialDisk(engine, cutPower) } }],
  erasesData: true,
  dropsUnsynced: true,
  variants: [{ with: {} }],
  traits: ({ target }) => kill.traits({ fault: 'kill', target }),
  prepare: (nodes, step, context) => injectionsOn(nodes, step, context.cluster, (node) => losePower(node, context)),
});

function losePower(node: StackNode, context: FaultContext): Injection {
  const killing = killContainer(node, context);
  return {
    ...killing,
    inject: async () => {
      const proof = await dropUnsynced(...placeOf(node, context), () => killing.inject());
      return { ...proof, text: `${proof.text}, and a test write that was not synced is gone` };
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
