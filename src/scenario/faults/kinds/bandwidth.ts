import { z } from 'zod';
import { KB, MB, sizeSchema } from '../../../core/size.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import { TRIAL_RULE } from '../trial.js';

const TRIAL_LIMIT = '-m hashlimit --hashlimit-above 8kb/s --hashlimit-burst 256kb --hashlimit-name trial';

export const bandwidth = defineFault({
  name: 'bandwidth',
  description: 'Limits the bandwidth between the target and the other nodes, by dropping the packets above `rate`.',
  parameters: z.strictObject({
    rate: sizeSchema(8 * KB, 900 * MB, '/s').describe('The limit in each direction, such as 200kB/s. It is required.'),
  }),
  targets: 'any',
  peers: [],
  needs: [{ name: 'bandwidth', how: { script: `${TRIAL_RULE} ${TRIAL_LIMIT} -j DROP` } }],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'network',
  variants: [{ with: { rate: '200kB/s' }, baseBackup: 'slows' }],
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
