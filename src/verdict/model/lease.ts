import type { DcsModel } from '../../cluster/components/dcs.js';
import type { DcsInForce } from '../../history/effective-config.js';
import { formatBound, type PredictionInput } from './bound.js';

type Lease = ReturnType<DcsModel['timing']['expiry']>;

/**
 * Until the key of a leader that no longer renews it is gone, from its last renewal on. Where the DCS has lost its
 * leader as well, the new one lets the lease begin anew.
 */
export function leaseOf({ config, dcs, dcsLeaderLostMs }: Omit<PredictionInput, 'mode'>): Lease {
  const { timing, title } = dcs.model;
  const lease = endsWithAgent(timing.expiry(config.patroni, config.dcs), config.dcs);
  const renewedMs = findRenewalMs(timing, config.dcs, dcsLeaderLostMs);
  if (renewedMs === 0) return lease;
  const assumed = config.dcs?.isUnread && timing.assumed !== undefined ? ` (assumed: ${timing.assumed})` : '';
  const renewed = ` + ${formatBound(renewedMs)} until the new leader of ${title} has renewed all leases${assumed}`;
  return { ...lease, maxMs: lease.maxMs + renewedMs, latest: renewed + lease.latest };
}

/**
 * How long after the fault the key's lease begins anew, at most; 0 if it does not. A DCS that has lost its own leader
 * `lostMs` after the fault elects after a random wait, and then renews every lease.
 */
export function findRenewalMs(
  timing: DcsModel['timing'],
  dcs: DcsInForce | undefined,
  lostMs: number | undefined,
): number {
  if (lostMs === undefined || !timing.leaseRenewalMs || dcs?.lacksLeases) return 0;
  return Math.max(0, lostMs + timing.leaseRenewalMs(dcs));
}

/** A health check or autopilot also ends the session when the DCS takes its agent for dead, whatever the ttl. */
function endsWithAgent(lease: Lease, dcs: DcsInForce | undefined): Lease {
  const cause = nameEarlyEnd(dcs);
  return cause === undefined ? lease : { ...lease, minMs: 0, soonest: `, or sooner by ${cause},` };
}

/** What can end the leader's session before ttl; undefined if nothing can. */
export function nameEarlyEnd(dcs: DcsInForce | undefined): string | undefined {
  return dcs?.sessionCheck ?? (dcs?.removesServers && 'autopilot');
}

/** For Patroni to start, and for PostgreSQL to stop. */
const DEMOTION_MS = 5000;

/** How long a Patroni that works needs to demote a primary without the leader key. */
export function demotedWithinMs({
  loopWaitMs,
  retryTimeoutMs,
}: {
  loopWaitMs: number;
  retryTimeoutMs: number;
}): number {
  return loopWaitMs + retryTimeoutMs + DEMOTION_MS;
}
