import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { wholeHost } from '../target-schema.js';

export const pause = defineFault({
  name: 'pause',
  description:
    'Freezes every process of the container, as a stalled hypervisor does. This fault is not `patronictl ' +
    'pause`; for that, use the fault `operation` with `operation: maintenance`.',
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
