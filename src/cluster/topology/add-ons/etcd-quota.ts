import { z } from 'zod';
import { changeNodes, defineAddOn } from './add-on.js';
import { quotaOf } from '../../components/dcs-quota.js';

const error = 'expected a number of megabytes from 4 to 64';

export const etcdQuotaMegabytes = defineAddOn({
  schema: z
    .int({ error })
    .min(4, { error })
    .max(64, { error })
    .meta({ deprecated: true, description: 'Write etcdQuota.' }),
  problem: ({ name, services }) =>
    services.some(({ role }) => quotaOf(role)) ? null : `expected a topology with etcd for a quota, got ${name}`,
  apply: (plan, megabytes) => {
    const member = plan.topology.services.find(({ role }) => quotaOf(role));
    const quota = quotaOf(member?.role);
    if (!member || !quota) return plan;
    const environment = { [quota.variable]: String(megabytes * 2 ** 20) };
    const topology = { ...plan.topology, etcdQuotaMegabytes: megabytes };
    return changeNodes({ ...plan, topology }, member.role, () => ({ service: { environment } }));
  },
});
