import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const replayPause = defineFault({
  name: 'replay-pause',
  description: 'Stops WAL replay on a replica. The replica still receives WAL, so its replay lag grows.',
  parameters: z.strictObject({}),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {}, on: 'replica' }],
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    toServer: 'nothing',
    failureMode: notPredicted,
  }),
  problems: ({ target }) => {
    const message = 'expected a replica, since only a replica replays WAL, got leader';
    return target === 'leader' ? [{ key: 'target', message }] : [];
  },
});
