import { findRouteEnd } from '../explain/outage-end.js';
import type { RunResult } from '../explain/run-result.js';
import { duration } from './format.js';
import { phasesSeen } from './shape/milestones-and-phases.js';
import type { PhaseName } from '../model/phases.js';
import type { FailoverTimings } from '../measure/results.js';

/** An outage has a length only if it ended by itself. What was measured of any other is a lower bound. */

/** "34.0 s", or "at least 34.0 s". */
export function formatLength(ms: number | null | undefined, isLowerBound: boolean | undefined): string {
  return isLowerBound && ms != null ? `at least ${duration(ms)}` : duration(ms);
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
