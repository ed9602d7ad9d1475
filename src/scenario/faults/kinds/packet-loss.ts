import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import { TRIAL_RULE } from '../trial.js';

export const packetLoss = defineFault({
  name: 'packet-loss',
  description: 'Drops a share of the packets between the target and the other nodes.',
  parameters: z.strictObject({
    percent: z
      .number()
      .min(1)
      .max(99)
      .describe('The percentage of packets that are lost in each direction, such as 5.'),
  }),
  targets: 'any',
  peers: [],
  needs: [
    {
      name: 'packet-loss',
      how: { script: `${TRIAL_RULE} -m statistic --mode random --probability 0.5 -j DROP` },
    },
  ],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'network',
  variants: [{ with: { percent: 30 } }],
  traits: () => ({
    container: 'runs',
    // The observer connects via the bridge's gateway, which the rules spare.
    nodeSilent: false,
    slowsNode: true,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: notPredicted,
  }),
});
