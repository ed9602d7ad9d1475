import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const cpu = defineFault({
  name: 'cpu',
  description: 'Limits the target to a share of one CPU core.',
  parameters: z.strictObject({
    cores: z
      .number()
      .min(0.01)
      .max(64)
      .describe('The share of a core. For example, 0.05 allows 5 ms of CPU time in every 100 ms.'),
  }),
  targets: 'any',
  peers: [],
  needs: [{ name: 'cpu', how: { run: 'cpu' } }],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: { cores: 0.05 } }],
  traits: () => ({
    container: 'runs',
    // A starved server may answer later than the probe waits.
    nodeSilent: true,
    slowsNode: true,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    // The heal sets the limits from before, which a second one would take for the owner's.
    exclusiveKey: 'cpu',
    answer: null,
    hazard: 'cpu-starvation',
    failureMode: notPredicted,
  }),
});
