import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const clientsTerminated = defineFault({
  name: 'clients-terminated',
  description: 'Ends all client sessions at once with pg_terminate_backend. New sessions are still accepted.',
  parameters: z.strictObject({}),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'injection',
  breaks: 'target',
  variants: [{ with: {}, on: 'leader' }],
  traits: () => ({
    container: 'runs',
    // The observer's session is ended too, and its next one is served.
    nodeSilent: false,
    takesNodeAway: false,
    // Patroni's own session is ended too. It opens another one and keeps the key.
    canMoveLeader: false,
    healable: false,
    undoneInRunningNode: false,
    stackable: true,
    exclusiveKey: null,
    answer: null,
    toServer: 'disconnect',
    failureMode: notPredicted,
  }),
});
