import { z } from 'zod';
import { GB, MB, sizeSchema } from '../../../core/size.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const memory = defineFault({
  name: 'memory',
  description: "Limits the target's memory, including its page cache.",
  parameters: z.strictObject({
    size: sizeSchema(8 * MB, 1024 * GB).describe('The limit, such as 256MB. It is required.'),
  }),
  targets: 'any',
  peers: [],
  needs: [
    {
      name: 'memory',
      how: { run: 'memory' },
    },
  ],
  waitsForStop: false,
  returnsFrom: 'heal',
  stallsDisk: true,
  breaks: 'target',
  traits: () => ({
    container: 'runs',
    // A starved server may answer later than the probe waits.
    nodeSilent: true,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    // The heal sets the limits from before, which a second one would take for the owner's.
    exclusiveKey: 'memory',
    answer: null,
    failureMode: notPredicted,
  }),
});
