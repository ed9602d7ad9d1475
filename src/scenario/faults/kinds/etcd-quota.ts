import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { quotaOf } from '../../../cluster/components/dcs-quota.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import type { FaultContext, Injection } from '../fault.js';
import { timed } from '../timing.js';

const NO_QUOTA = 'expected an etcd that the run gave a small quota (stack.etcdQuota), got none';

export const etcdQuota = defineFault({
  name: 'etcd-quota',
  description:
    "Writes data to the target etcd member until etcd's storage quota is full. All etcd members then " +
    'refuse writes, with the alarm NOSPACE.',
  parameters: z.strictObject({}),
  targets: ['etcd'],
  peers: [],
  needs: [],
  addOns: { etcdQuotaMegabytes: 8 },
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
  prepare: (nodes, _step, context) => nodes.map((node) => fill(node, context)),
});

function fill(node: StackNode, { cluster, clock }: FaultContext): Injection {
  const members = cluster.nodes
    .filter(({ role, site }) => role === node.role && site === node.site)
    .map((member) => ({ ...member, ports: [...member.ports] }));
  return {
    node,
    undo: { undo: 'free-quota', ref: node.ref, node: node.name, members },
    inject: async () => {
      const megabytes = cluster.topology.etcdQuotaMegabytes;
      const quota = quotaOf(node.role);
      if (!quota || megabytes === undefined) throw new Error(NO_QUOTA);
      const { atMs, uncertaintyMs } = await timed(clock, () => quota.fill(node, megabytes));
      return { atMs, uncertaintyMs, text: `${megabytes} MB filled, and a write fails with "database space exceeded"` };
    },
  };
}
