import { MB, parseSize, sizeSchema } from '../../../core/size.js';
import { changeNodes, defineAddOn } from './add-on.js';
import type { NodeRole } from '../../components/cluster.js';
import { DCS_MODELS, isDcs } from '../../components/dcs-models.js';

export const etcdQuota = defineAddOn({
  schema: sizeSchema(4 * MB, 64 * MB).describe(
    "etcd's quota-backend-bytes, small enough to be filled in seconds. The fault etcd-quota implies 8MB.",
  ),
  problem: ({ name, services }) =>
    services.some(({ role }) => findQuotaVariable(role))
      ? null
      : `expected a topology with etcd for a quota, got ${name}`,
  apply: (plan, size) => {
    const megabytes = Math.round((parseSize(size) ?? 0) / MB);
    const member = plan.topology.services.find(({ role }) => findQuotaVariable(role));
    const variable = member && findQuotaVariable(member.role);
    if (!member || !variable) return plan;
    const environment = { [variable]: String(megabytes * MB) };
    const topology = { ...plan.topology, etcdQuotaMegabytes: megabytes };
    return changeNodes({ ...plan, topology }, member.role, () => ({ service: { environment } }));
  },
});

function findQuotaVariable(role: NodeRole): string | undefined {
  return isDcs(role) ? DCS_MODELS[role].quotaVariable : undefined;
}
