import { z } from 'zod';
import { DCS_MODELS, DCS_NAMES, isDcs } from '../../../cluster/components/dcs-models.js';
import { oneOf } from '../../../core/nearest.js';
import { defineFault } from '../define-fault.js';
import { targetsIn } from '../selectors.js';

export const wipe = defineFault({
  name: 'wipe',
  description: 'Kills the container and empties its volumes, so that the node comes back with an empty disk.',
  parameters: z.strictObject({
    token: z
      .enum(['same', 'new'])
      .default('same')
      .describe('With `new`, etcd comes back with another initial-cluster-token, and so with another cluster ID.'),
  }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  erasesData: true,
  breaks: 'target',
  variants: [{ with: {}, baseBackup: 'begins' }],
  traits: ({ target }) => ({
    container: 'ended',
    nodeSilent: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    failureMode: () => (targetsIn(target).some((one) => one === 'leader' || one === 'old-leader') ? 'gone' : null),
  }),
  problems: ({ token, target }, { role }) => {
    const hasToken = role !== undefined && isDcs(role) && DCS_MODELS[role].hasClusterToken;
    if (hasToken && typeof target === 'string' && !target.startsWith('all-')) {
      const why = 'since a member that comes back without its data cannot join the others again';
      return [{ key: 'target', message: `expected all-dcs, ${why}, got ${target}` }];
    }
    if (token !== 'new' || role === undefined || hasToken) return [];
    const having = oneOf(DCS_NAMES.filter((name) => DCS_MODELS[name].hasClusterToken));
    return [
      { key: 'token', message: `expected same for ${target}, since only ${having} has a cluster token, got new` },
    ];
  },
});
