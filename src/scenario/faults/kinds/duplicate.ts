import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const duplicate = defineFault({
  name: 'duplicate',
  description: "Starts a second node with the target's name and configuration, and with an empty disk.",
  parameters: z.strictObject({
    answer: z
      .enum(['refused', 'admitted', 'any'])
      .default('refused')
      .describe(
        'Whether you expect Patroni to refuse or to admit the second node. If Patroni does the opposite, the ' +
          'check `answers` fails. Patroni before 3.0.4 admits the node.',
      ),
  }),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'operation',
  variants: [{ with: { answer: 'any' } }],
  traits: ({ answer }) => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: true,
    exclusiveKey: null,
    answer: answer === 'any' ? null : { expected: answer, unrecorded: 'refused', open: 'unknown' },
    failureMode: notPredicted,
  }),
});
