import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { durationOr } from '../../../core/duration.js';
import { wholeHost } from '../target-schema.js';

export const stop = defineFault({
  name: 'stop',
  description: 'Stops the container gracefully, with SIGTERM and then SIGKILL after `grace`.',
  parameters: z.strictObject({
    grace: durationOr('60s', 'How long the stop may take before the container is killed.'),
    wholeHost,
  }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: true,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  traits: () => ({
    container: 'ended',
    nodeSilent: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: () => 'graceful',
  }),
  effect: (step) => ({ kind: 'stop', ...step }),
});
