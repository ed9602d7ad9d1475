import type { DcsModel } from '../../../cluster/components/dcs.js';
import { formatBound, type PredictionInput } from './bound.js';

type Lease = ReturnType<DcsModel['timing']['expiry']>;

/**
 * Until the key of a leader that no longer renews it is gone, from its last renewal on. Where the DCS has lost its
 * leader as well, the new one lets the lease begin anew.
 */
export function leaseOf({ config, dcs, dcsLeaderLostMs }: PredictionInput): Lease {
  const { timing, title } = dcs.model;
  const lease = endsWithAgent(timing.expiry(config.patroni), config.dcs?.sessionCheck);
  if (dcsLeaderLostMs === undefined || !timing.leaseRenewalMs) return lease;
  const renewedMs = dcsLeaderLostMs + timing.leaseRenewalMs(config.dcs?.electionMs);
  if (renewedMs <= 0) return lease;
  const renewed = ` + ${formatBound(renewedMs)} until the new leader of ${title} has renewed all leases`;
  return { ...lease, maxMs: lease.maxMs + renewedMs, latest: renewed + lease.latest };
}

/** With a health check the session also ends when the DCS takes its agent for dead, whatever the ttl. */
function endsWithAgent(lease: Lease, check: string | undefined): Lease {
  return check === undefined ? lease : { ...lease, minMs: 0, soonest: `, or sooner by ${check},` };
}
