import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { isSelector, PART_OF_ROLE } from '../selectors.js';
import { EVERYONE, peersSchema, wholeHost } from '../target-schema.js';
import { TRIAL_RULE } from '../trial.js';

const port = z.int().min(1).max(65535);

export const partition = defineFault({
  name: 'partition',
  description:
    'Cuts the network between the target and the other nodes or clients. The connections through which patroni-chaos ' +
    'observes the target are not cut.',
  parameters: z.strictObject({
    from: peersSchema
      .default(EVERYONE)
      .describe('The nodes from which the target is cut off. The default is `everyone`.'),
    direction: z.enum(['both', 'in', 'out']).default('both'),
    action: z
      .enum(['drop', 'reset'])
      .default('drop')
      .describe('`drop` discards packets silently. `reset` answers TCP packets with RST at once.'),
    ports: z
      .union([z.array(port).max(15), port.transform((one) => [one])], { error: 'expected a port or a list of ports' })
      .default([])
      .describe(
        'If you list ports, only TCP traffic to or from these ports of the target is blocked. By default, all ' +
          'traffic is blocked.',
      ),
    wholeHost,
  }),
  targets: 'any',
  peers: ['from'],
  needs: [
    { name: 'partition', how: { script: `${TRIAL_RULE} -j DROP` } },
    {
      name: 'partition with action: reset',
      isNeededBy: ({ action }) => action === 'reset',
      how: { script: `${TRIAL_RULE} -j REJECT --reject-with tcp-reset` },
    },
    {
      name: 'partition with ports',
      isNeededBy: ({ ports = [] }) => ports.length > 0,
      how: { script: `${TRIAL_RULE} -m multiport --ports 1,2 -j DROP` },
    },
  ],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'network',
  variants: [
    { with: {} },
    { with: { action: 'reset' } },
    { with: { direction: 'in' } },
    { with: { from: 'all-dcs' } },
    { with: { from: 'leader' }, on: 'replica' },
  ],
  traits: ({ from, direction, action, ports }) => ({
    container: 'runs',
    // The observer connects via the bridge's gateway, which the rules spare.
    nodeSilent: false,
    takesNodeAway: from === EVERYONE && ports.length === 0,
    // A member of a DCS needs only the other members. The name of a node does not tell whether it is one.
    ...(!isSelector(from) || PART_OF_ROLE[from] === 'dcs' ? { stopsService: true as const } : {}),
    silencesReceiver: action === 'drop' && [EVERYONE, 'leader'].includes(from) && ports.length === 0,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: JSON.stringify([from, ports, direction]),
    answer: null,
    hazard: from === EVERYONE ? 'consul-server-network-loss' : undefined,
    failureMode: ({ failsafeMode }) => {
      if (ports.length > 0 || direction !== 'both') return null;
      if (from === EVERYONE) return 'isolated';
      // If the DCS rejects instead of falling silent, Patroni retries for a time that no known rule predicts.
      return isAllOfDcs(from) && action === 'drop' && !failsafeMode ? 'cut-from-dcs' : null;
    },
  }),
  effect: (step) => ({ kind: 'cut', ...step }),
});

export function isAllOfDcs(peers: string): boolean {
  return peers === 'all-dcs';
}
