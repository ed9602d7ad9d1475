import type { OutageSummary } from '../measure/outage/record.js';
import type { RunResult } from '../explain/run-result.js';
import { duration } from './format.js';
import { phasesSeen } from './shape/milestones-and-phases.js';
import type { PhaseName } from '../model/phases.js';
import type { FailoverTimings } from '../measure/results.js';

/** An outage has a length only if it ended by itself. What was measured of any other is a lower bound. */

type End = OutageSummary['end'];

/** "34.0 s", or "at least 34.0 s". */
export function formatLength(ms: number | null | undefined, isLowerBound: boolean | undefined): string {
  return isLowerBound && ms != null ? `at least ${duration(ms)}` : duration(ms);
}

/** Why the writes on a route did not come back by themselves; undefined if they did. By default the load's route. */
export function findRouteEnd({ outages, route, routes, timings }: RunResult, name?: string): End {
  const ofLoad = routes?.find(({ isOfLoad }) => isOfLoad)?.name ?? route?.name;
  const isOwn = ({ kind, sender }: OutageSummary): boolean => kind === 'route' && sender === (name ?? ofLoad ?? sender);
  const end = outages.find((one) => isOwn(one) && one.end)?.end;
  if (end !== undefined || (name ?? ofLoad) !== ofLoad) return end;
  // Runs of releases before 0.14.0 have no records.
  return timings.writeOutages?.downAtEnd ? 'never' : timings.isEndless && 'endless';
}

/** The same for a driver or a service. */
export function findClientEnd({ outages }: Pick<RunResult, 'outages'>, name: string): End {
  return outages.find(({ kind, sender, end }) => (kind === 'driver' || kind === 'service') && sender === name && end)
    ?.end;
}

/** Whether the load's writes did not come back by themselves from the outage of one failover. */
export function isOutageOpen(result: RunResult, { writeOutage, writeOutageMs }: FailoverTimings): boolean {
  if (writeOutage === null) return false;
  if (writeOutageMs === null) return true;
  const others = result.outages.filter(({ fromMs, toMs }) => fromMs < writeOutage.toMs && toMs > writeOutage.fromMs);
  return findRouteEnd({ ...result, outages: others }) !== undefined;
}

/** The phases of an open outage that were going on when a fault was healed. */
export function listHealedPhases(result: RunResult, timings: FailoverTimings): PhaseName[] {
  const { T0, T3, T4, T6, T7 } = timings.milestones;
  const starts = { detection: T0, election: T3, promotion: T4, routing: T6, client: T7, rejoin: undefined };
  const healsMs = isOutageOpen(result, timings) ? result.faults.flatMap(({ healingAtMs }) => healingAtMs ?? []) : [];
  return phasesSeen(timings).flatMap(({ name, measuredMs }) => {
    const fromMs = starts[name]?.atMs ?? Infinity;
    return healsMs.some((ms) => ms >= fromMs && ms <= fromMs + measuredMs) ? name : [];
  });
}
