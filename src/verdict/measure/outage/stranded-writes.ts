import { routerModelOf } from '../../../cluster/components/router-models.js';
import { durationOf, overlapMs, type Interval } from '../../../core/interval.js';
import type { VipMove, Write } from '../../../history/events.js';
import { routeOf } from '../../../history/route.js';
import { createRetransmission, findRetransmissionMs } from '../../model/retransmission.js';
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
    .filter((one) => one.stage === 'execute' && one.t - one.startMs > LEAST_WAIT_MS)
    .filter(({ startMs, t }) => findArrival({ fromMs: startMs, toMs: t }, facts))
    .toSorted((a, b) => b.t - b.startMs - (a.t - a.startMs));
}

function findArrival({ fromMs, toMs }: Interval, { config, vipMoves }: Facts): VipMove | undefined {
  const isOfRoute = ({ address }: VipMove): boolean =>
    routerModelOf(config).movesAddress === true || routeOf(config).write.startsWith(`${address}:`);
  return vipMoves.find((move) => move.held && move.t > fromMs && move.t <= toMs + LOGGED_LATE_MS && isOfRoute(move));
}

/** Returns the timer of such a write, for the record of the pool's longest `wait`. */
export function measureRetransmission(
  write: Write,
  wait: OutageRecord,
  route: RouteOutages,
  { scenario }: Analysis,
): Timer[] {
  // Under an RTO, the load's default timeout is raised until it decides nothing.
  const ownMs = scenario.load.statementTimeout.ms;
  const timeoutMs = ownMs < USUAL_TIMEOUT_MS ? ownMs : (routeOf(route.facts.config).writeTimeoutMs ?? Infinity);
  return measureWait({ fromMs: write.startMs, toMs: write.t }, route, { timeoutMs, measuredMs: durationOf(wait) });
}

/**
 * Returns the timer of a client's request that hung until a retransmission. Without `timeoutMs`, nothing tells whether
 * the client would have waited for a later one.
 */
export function measureClientRetransmission(hang: Interval, route: RouteOutages, timeoutMs?: number): Timer[] {
  const [arrival, measuredMs] = [findArrival(hang, route.facts), durationOf(hang)];
  if (!arrival || measuredMs <= LEAST_WAIT_MS) return [];
  // A request that ended sooner has waited for something else, such as a new connection.
  if (measuredMs < findRetransmissionMs(arrival.t - LOGGED_LATE_MS - hang.fromMs)) return [];
  const timers = measureWait(hang, route, { timeoutMs: timeoutMs ?? Infinity, measuredMs });
  if (timeoutMs !== undefined) return timers;
  const of = "a timeout that ends its wait for TCP's next retransmission";
  return timers.map((timer) => ({ ...timer, of, unusedMs: 0, unknownMs: timer.unusedMs }));
}

/**
 * A retransmission that came just after the address was luck: at worst the address comes as late as its own timers
 * allow, and the session waits for the next.
 */
function measureWait(
  used: Interval,
  { facts, records }: RouteOutages,
  { timeoutMs, measuredMs }: { timeoutMs: number; measuredMs: number },
): Timer[] {
  const [arrival, { config }] = [findArrival(used, facts), facts];
  if (!arrival || !config) return [];
  const ofAddress = records
    .filter((record) => overlapMs(record, used) > 0)
    .flatMap(({ timers }) => timers.filter(({ phase, track }) => phase !== 'client' && track !== 'alongside'));
  const awayMs = listUnused(ofAddress).reduce((sum, { ms }) => sum + ms, arrival.t - used.fromMs);
  const term = createRetransmission(ofAddress, { config, awayMs, timeoutMs });
  return [{ ...term, used, unusedMs: Math.max(0, term.longestMs(config) - measuredMs) }];
}
