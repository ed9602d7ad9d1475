import type { NodeRole } from './cluster.js';
import type { DcsQuota } from './dcs.js';
import { DCS_MODELS, isDcs } from './dcs-models.js';

/** Undefined for a role that is no DCS with a quota. */
export function quotaOf(role: NodeRole | undefined): DcsQuota | undefined {
  return role !== undefined && isDcs(role) ? DCS_MODELS[role].quota : undefined;
}
