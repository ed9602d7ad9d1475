import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { wholeHost, wholeSite } from '../target-schema.js';

export const kill = defineFault({
  name: 'kill',
  description:
    'Kills the node as if its host had died. On a test cluster, it then sends no packet until the heal. Unlike in a ' +
    'power loss, data that the node had written but not yet synced to disk survives.',
  parameters: z.strictObject({
    wholeHost,
    wholeSite,
    silent: z
      .boolean()
      .optional()
      .describe('With `false`, only the programs die. Their host closes their connections, and refuses new ones.'),
  }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
  traits: ({ silent = true }) => ({
    container: 'ended',
    nodeSilent: true,
    takesNodeAway: true,
    silencesReceiver: silent,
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
