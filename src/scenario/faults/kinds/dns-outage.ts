import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import { TRIAL_RULE } from '../trial.js';

export const dnsOutage = defineFault({
  name: 'dns-outage',
  description: 'Makes DNS lookups fail in the target. Open connections and cached lookups still work.',
  parameters: z.strictObject({
    action: z
      .enum(['drop', 'reject'])
      .default('drop')
      .describe('With `drop`, a lookup waits for its timeout. With `reject`, it fails at once.'),
  }),
  targets: 'any',
  peers: [],
  needs: [
    { name: 'dns-outage', how: { script: `${TRIAL_RULE} -j DROP` } },
    {
      name: 'dns-outage with action: reject',
      isNeededBy: ({ action }) => action === 'reject',
      how: { script: `${TRIAL_RULE} -j REJECT --reject-with icmp-port-unreachable` },
    },
  ],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'network',
  variants: [{ with: {} }],
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: 'names',
    answer: null,
    failureMode: notPredicted,
  }),
});
