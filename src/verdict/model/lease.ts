import type { DcsModel } from '../../cluster/components/dcs.js';
import type { DcsInForce } from '../../history/effective-config.js';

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
