import { z } from 'zod';
import { EnvironmentError, NotPossibleError } from '../../../core/errors.js';
import { defineFault } from '../define-fault.js';
import { filterPackets } from '../packet-filter.js';
import { isSelector, PART_OF_ROLE, roleNamed } from '../selectors.js';
import { EVERYONE, peersSchema } from '../target-schema.js';
import { TRIAL_RULE } from '../trial.js';
import { isSite } from '../../../cluster/components/sites.js';
import { drillOf, notOnHosts } from '../on-host/action.js';
import { cutOf } from '../on-host/firewall.js';
import { cutHost } from '../on-host/power.js';
import { injectionsOn, nodesBeside, nodesHit, wholeHost } from '../whole-host.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { Injection } from '../fault.js';
import { cutPod } from '../on-pod/action.js';

const port = z.int().min(1).max(65535);

export const partition = defineFault({
  name: 'partition',
  description: 'Cuts the target off the other members; the observer still sees it.',
  parameters: z.strictObject({
    from: peersSchema.default(EVERYONE).describe('The nodes from which it is cut off. By default it is `everyone`.'),
    direction: z.enum(['both', 'in', 'out']).default('both'),
    action: z
      .enum(['drop', 'reset'])
      .default('drop')
      .describe('With drop, packets vanish. With reset, TCP answers with RST at once.'),
    ports: z
      .union([z.array(port).max(15), port.transform((one) => [one])], { error: 'expected a port or a list of ports' })
      .default([])
      .describe(
        'Blocks only TCP to or from these ports, as numbered in the container. By default it blocks everything.',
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
    failureMode: ({ failsafeMode }) => {
      if (ports.length > 0 || direction !== 'both') return null;
      if (from === EVERYONE) return 'isolated';
      // If the DCS rejects instead of falling silent, Patroni retries for a time that no known rule predicts.
      return isAllOfDcs(from) && action === 'drop' && !failsafeMode ? 'cut-from-dcs' : null;
    },
  }),
  onHost: (node, step, { cluster, tag, peers }) => {
    const onHost = drillOf(node, cluster);
    if (!onHost) return null;
    const isPartial = step.from !== EVERYONE;
    const shared = [node, ...peers].find((one) => isPartial && nodesBeside(one, cluster).length > 0);
    if (shared) throw notOnHosts(`${shared.name} shares its host, so a cut from ${step.from} would part others too`);
    const others = isPartial ? peers.flatMap((peer) => drillOf(peer, cluster)?.host ?? []) : 'all';
    return cutHost(onHost.host, { ...step, ...cutOf(onHost.host, others, onHost.drill) }, tag);
  },
  onPod: (node, step, scene) => cutPod(node, step, step.from === EVERYONE, scene),
  prepare: async (nodes, step, context) => {
    const { target, from, direction, action, ports } = step;
    // A site is cut off as a whole: its nodes still reach each other.
    const others = isSite(target) ? context.cluster.nodes.filter(({ site }) => site !== target) : EVERYONE;
    const peers = from === EVERYONE ? others : await context.resolve(from);
    // Two roles may turn out to be one node.
    const cut = nodes.filter((node) => peers === EVERYONE || peers.some((peer) => peer !== node));
    if (cut.length === 0) {
      const message = `expected another node than ${nodes[0]?.name ?? target} for \`from: ${from}\`, got only that one`;
      throw new EnvironmentError(message, { code: 'TARGET_NOT_FOUND' });
    }
    const onHost = (node: StackNode): Injection => {
      const beside = nodesBeside(node, context.cluster);
      const near = peers === EVERYONE ? undefined : beside.find((other) => peers.includes(other));
      if (near && !step.wholeHost) {
        throw new NotPossibleError(`${node.name} cannot be cut off from ${near.name}: they share a host`);
      }
      const spared = nodesHit([node], step, context.cluster)
        .filter((other) => other !== node && !beside.includes(other))
        .map(({ ip }) => ip);
      return filterPackets(node, peers, { direction, action, ports, spared }, context);
    };
    return injectionsOn(cut, step, context.cluster, onHost);
  },
});

function isAllOfDcs(peers: string): boolean {
  return isSelector(peers) && roleNamed(peers) === 'all-dcs';
}
