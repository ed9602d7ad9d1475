import { z } from 'zod';
import { changeNodes, defineAddOn } from './add-on.js';
import type { NodeRole } from '../../components/cluster.js';
import { DCS_MODELS, isDcs } from '../../components/dcs-models.js';

const error = 'expected a number of megabytes from 4 to 64';

export const etcdQuotaMegabytes = defineAddOn({
  schema: z
    .int({ error })
    .min(4, { error })
    .max(64, { error })
    .meta({ deprecated: true, description: 'Write etcdQuota.' }),
  problem: ({ name, services }) =>
    services.some(({ role }) => findQuotaVariable(role))
      ? null
      : `expected a topology with etcd for a quota, got ${name}`,
  apply: (plan, megabytes) => {
    const member = plan.topology.services.find(({ role }) => findQuotaVariable(role));
    const variable = member && findQuotaVariable(member.role);
    if (!member || !variable) return plan;
    const environment = { [variable]: String(megabytes * 2 ** 20) };
    const topology = { ...plan.topology, etcdQuotaMegabytes: megabytes };
    return changeNodes({ ...plan, topology }, member.role, () => ({ service: { environment } }));
  },
});

function findQuotaVariable(role: NodeRole): string | undefined {
  return isDcs(role) ? DCS_MODELS[role].quotaVariable : undefined;
}
