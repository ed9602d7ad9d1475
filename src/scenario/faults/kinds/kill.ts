import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { wholeHost, wholeSite } from '../target-schema.js';

export const kill = defineFault({
  name: 'kill',
  description:
    'Kills the container with SIGKILL. The node stops at once. Unlike in a power loss, data that the node ' +
    'had written but not yet synced to disk survives.',
  parameters: z.strictObject({ wholeHost, wholeSite }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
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
    killsPatroni: true,
    killsOnce: 'container',
    failureMode: () => 'gone',
  }),
  effect: (step) => ({ kind: 'power-off', ...step }),
});
