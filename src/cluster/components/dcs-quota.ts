import type { NodeRole } from './cluster.js';
import type { DcsQuota } from './dcs.js';
import { fillQuota, freeQuota } from './etcd/quota.js';

/** Apart from dcs-registry.ts, so that an undo does not load the client library of every DCS. */
const QUOTAS: Partial<Record<NodeRole, DcsQuota>> = { etcd: { fill: fillQuota, free: freeQuota } };

/** Undefined for a role that is no DCS with a quota. */
export function quotaOf(role: NodeRole | undefined): DcsQuota | undefined {
  return role === undefined ? undefined : QUOTAS[role];
}
