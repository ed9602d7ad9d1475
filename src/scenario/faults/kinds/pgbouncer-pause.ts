import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const pgbouncerPause = defineFault({
  name: 'pgbouncer-pause',
  description:
    'Sends PAUSE to a PgBouncer, as before a planned switchover, so that its clients wait. When the fault ' +
    'is healed, PgBouncer gets RESUME.',
  parameters: z.strictObject({}),
  targets: ['pgbouncer'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'operation',
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: false,
    healable: true,
    undoneInRunningNode: true,
    stackable: true,
    exclusiveKey: 'pool',
    endsWithRestart: true,
    answer: null,
    toServer: 'nothing',
    failureMode: notPredicted,
  }),
  problems: (_step, { settings: { pgbouncerPoolMode } }) =>
    pgbouncerPoolMode !== 'session'
      ? []
      : [
          {
            key: 'fault',
            message:
              'expected pgbouncerPoolMode: transaction in stack.settings for pgbouncer-pause, got ' +
              `${pgbouncerPoolMode}: PAUSE waits until each session has ended`,
          },
        ],
});
