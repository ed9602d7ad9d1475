import type { StackNode } from '../../../cluster/components/cluster.js';
import { quotaOf } from '../../../cluster/components/dcs-quota.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { timed } from '../timing.js';

const NO_QUOTA = 'expected an etcd that the run gave a small quota (stack.etcdQuota), got none';

export const prepareEtcdQuota: Prepare<'etcd-quota'> = (nodes, _step, context) =>
  nodes.map((node) => fill(node, context));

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
