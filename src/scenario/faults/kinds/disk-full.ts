import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const diskFull = defineFault({
  name: 'disk-full',
  description:
    "Fills the target's data volume completely. The scenario must give that volume a fixed size with " +
    'stack.settings.dataDisk.',
  parameters: z.strictObject({}),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  stallsDisk: true,
  breaks: 'target',
  traits: () => ({
    container: 'runs',
    // A server with a full disk still answers.
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: true,
    // The small disk is in memory, and empty after a stop.
    endsWithRestart: true,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: notPredicted,
  }),
  problems: (_step, { settings }) => {
    if (settings.dataDisk !== '') return [];
    const expected = 'expected a small disk of its own for disk-full (stack.settings.dataDisk: 512MB)';
    return [{ key: 'fault', message: `${expected}, got the host's` }];
  },
});
