import { modelOf } from '../../../cluster/components/router-models.js';
import { findRequestTimeoutMs } from '../../../scenario/clients/drivers.js';
import { clientsOf } from '../../../scenario/clients/schema.js';
import type { Analysis } from '../analysis.js';
import { groupByFailure } from '../outage/downtime.js';
import { findFreeingHeal } from '../outage/endless.js';
import { recordWait, type OutageEnd, type OutageRecord } from '../outage/record.js';
import { totalOf, type Interval } from '../../../core/interval.js';
import { shareTimers, sortByWorstCase } from '../outage/route-records.js';
import { measureClientRetransmission } from '../outage/stranded-writes.js';
import type { Timer } from '../outage/timers.js';
import type { ClientOutcome } from './clients.js';

/** A request that ends sooner has not hung, whatever the limit. */
const LEAST_HANG_MS = 1000;

/** Returns one record for each failure in which a driver or a service was down, the longest worst case first. */
export function listClientRecords(client: ClientOutcome, analysis: Analysis): OutageRecord[] {
  const { name, service, outages, intervalMs = 0, evidence } = client;
  const [load] = analysis.routeOutages;
  const route = analysis.routeOutages.find((one) => one.name === client.route);
  const isPastRouter = !route && modelOf(client.route)?.isDirect === true;
  const records = groupByFailure(outages, analysis).map((parts): OutageRecord => {
    const { timers, ...shared } = shareTimers(parts, route ?? load);
    const ms = totalOf(parts);
    return {
      sender: name,
      kind: service ? 'service' : 'driver',
      fromMs: parts[0]?.fromMs ?? 0,
      toMs: parts.at(-1)?.toMs ?? 0,
      parts,
      // An outage is measured from one success to the next, so the true one may be shorter by an interval at each end.
      between: { minMs: Math.max(0, ms - 2 * intervalMs * parts.length), maxMs: ms },
      timers: timers.filter(({ isOfRouter }) => !(isOfRouter && isPastRouter)),
      ...shared,
      end: findEnd(parts, client, (route ?? load).records, analysis),
      evidence,
    };
  });
  return sortByWorstCase(records);
}

/** Returns the record of the request that a client has waited for longest; undefined if none hung. */
export function recordLongestHang(client: ClientOutcome, analysis: Analysis): OutageRecord | undefined {
  const { name, longestHang: hang, longestHangMs, service, evidence } = client;
  if (!hang || longestHangMs < (service?.recovery?.before.meanMs ?? 0) + LEAST_HANG_MS) return undefined;
  const route = analysis.routeOutages.find((one) => one.name === client.route) ?? analysis.routeOutages[0];
  const heal = findFreeingHeal([hang], analysis);
  // Load can delay a request that ends with the route's outage. One that outlasts it has a timer of its own.
  const isOfRoute = route.records.some(({ toMs }) => Math.abs(toMs - hang.toMs) < LEAST_HANG_MS);
  return {
    ...recordWait(name, hang, evidence),
    ...(isOfRoute && { workMs: shareTimers([hang], route).workMs }),
    timers: listHangTimers(hang, client, analysis),
    end: hang.isUnanswered ? { kind: 'cut-short' } : heal,
  };
}

/** Only a built-in driver is known to have no other timeouts than those of its settings. */
function listHangTimers(hang: Interval, client: ClientOutcome, { routeOutages, limits, scenario }: Analysis): Timer[] {
  const route = routeOutages.find(({ name }) => name === client.route);
  if (!route || !limits.writeOutage?.isWorstCase) return [];
  const isBuiltIn = clientsOf(scenario.clients).some(
    ({ name, driver }) => name === client.name && driver !== undefined,
  );
  return measureClientRetransmission(hang, route, isBuiltIn ? findRequestTimeoutMs(client.settings) : undefined);
}

/** A client that is back within moments of the cluster owes nothing to a heal that came in those moments. */
function findEnd(
  parts: readonly Interval[],
  { state, outages, outlastedFault }: ClientOutcome,
  ofRoute: readonly OutageRecord[],
  analysis: Analysis,
): OutageEnd | undefined {
  if (state === 'not-recovered' && parts.at(-1) === outages.at(-1)) return { kind: 'cut-short' };
  const heal = findFreeingHeal(parts, analysis);
  if (!heal) return undefined;
  const shared = ofRoute.find(({ end }) => end && 'healMs' in end && end.healMs === heal.healMs);
  return shared?.end ?? (outlastedFault ? heal : undefined);
}
