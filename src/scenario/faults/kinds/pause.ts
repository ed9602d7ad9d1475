import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { wholeHost } from '../whole-host.js';

export const pause = defineFault({
  name: 'pause',
  description:
    "Every process of the container frozen at once, as a stalled hypervisor does. Patroni's pause mode is maintenance.",
  parameters: z.strictObject({ wholeHost }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
  traits: () => ({
    container: 'frozen',
    nodeSilent: true,
    silencesReceiver: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    hazard: 'leader-pause',
    failureMode: () => 'gone',
  }),
  effect: (step) => ({ kind: 'freeze', ...step }),
});
