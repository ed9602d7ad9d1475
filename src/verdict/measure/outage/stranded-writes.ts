import { routerModelOf } from '../../../cluster/components/router-models.js';
import { durationOf, overlapMs } from '../../../core/interval.js';
import type { VipMove, Write } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { createRetransmission } from '../../model/retransmission.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { USUAL_TIMEOUT_MS } from '../harness/harness-load.js';
import { listUnused, type OutageRecord } from './record.js';
import type { RouteOutages } from './route-records.js';
import type { Timer } from './timers.js';

/** A shorter wait may be a slow commit. */
const LEAST_WAIT_MS = 3000;
/** keepalived may log that it has the address after the first session has felt it. */
const LOGGED_LATE_MS = 1000;

/** Returns the writes that were under way while the route's virtual IP went to another host, the longest wait first. */
export function listStrandedWrites(facts: Facts): Write[] {
  if (facts.vipMoves.length === 0) return [];
  return facts.writes
    .filter((one) => one.stage === 'execute' && one.t - one.startMs > LEAST_WAIT_MS && findArrival(one, facts))
    .toSorted((a, b) => b.t - b.startMs - (a.t - a.startMs));
}

function findArrival({ startMs, t }: Write, { config, vipMoves }: Facts): VipMove | undefined {
  const isOfRoute = ({ address }: VipMove): boolean =>
    routerModelOf(config).movesAddress === true || routeOf(config).write.startsWith(`${address}:`);
  return vipMoves.find((move) => move.held && move.t > startMs && move.t <= t + LOGGED_LATE_MS && isOfRoute(move));
}

/**
 * Returns the timer of such a write, for the record of the pool's longest `wait`. A retransmission that came just after
 * the address was luck: at worst the address comes as late as its own timers allow, and the session waits for the next.
 */
export function measureRetransmission(
  write: Write,
  wait: OutageRecord,
  { facts, records }: RouteOutages,
  { scenario }: Analysis,
): Timer[] {
  const [arrival, { config }] = [findArrival(write, facts), facts];
  if (!arrival || !config) return [];
  const ofAddress = records
    .filter((record) => overlapMs(record, { fromMs: write.startMs, toMs: write.t }) > 0)
    .flatMap(({ timers }) => timers.filter(({ phase, track }) => phase !== 'client' && track !== 'alongside'));
  const awayMs = listUnused(ofAddress).reduce((sum, { ms }) => sum + ms, arrival.t - write.startMs);
  // Under an RTO, the load's default timeout is raised until it decides nothing.
  const ownMs = scenario.load.statementTimeout.ms;
  const timeoutMs = ownMs < USUAL_TIMEOUT_MS ? ownMs : Infinity;
  const term = createRetransmission(ofAddress, { config, awayMs, timeoutMs });
  const used = { fromMs: write.startMs, toMs: write.t };
  return [{ ...term, used, unusedMs: Math.max(0, term.longestMs(config) - durationOf(wait)) }];
}
