import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

export const etcdQuota = defineFault({
  name: 'etcd-quota',
  description:
    "Writes data to the target etcd member until etcd's storage quota is full. All etcd members then " +
    'refuse writes, with the alarm NOSPACE.',
  parameters: z.strictObject({}),
  targets: ['etcd'],
  peers: [],
  needs: [],
  addOns: { etcdQuota: '8MB' },
  waitsForStop: false,
  returnsFrom: 'heal',
  // The heal compacts the history of all keys.
  erasesData: true,
  breaks: 'target',
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: 'quota',
    answer: null,
    stopsFailover: true,
    failureMode: notPredicted,
  }),
});
