import type { RunResult } from '../explain/run-result.js';
import type { FailoverTimings } from '../measure/results.js';
import { findLoadWorstCase } from '../explain/load-outages.js';

/**
 * Returns the result without the model's ranges if it has a limit or a worst case. A predicted maximum has margins, so
 * beside those it would read as a second, larger worst case. run.json keeps the ranges.
 */
export function omitModel(result: RunResult): RunResult {
  const { timings, failovers, routes, limitsMs } = result;
  if (!limitsMs && !findLoadWorstCase(result)) return result;
  return {
    ...result,
    timings: omitRanges(timings),
    failovers: failovers.map(omitRanges),
    ...(routes && {
      routes: routes.map((route) =>
        route.routing ? { ...route, routing: { ...route.routing, predictedMaxMs: null } } : route,
      ),
    }),
  };
}

function omitRanges<Timed extends FailoverTimings>(timings: Timed): Timed {
  const phases = Object.entries(timings.phases).map(
    ([name, phase]) => [name, { ...phase, predictedMinMs: null, predictedMaxMs: null }] as const,
  );
  return { ...timings, writeOutagePredicted: null, phases: Object.fromEntries(phases) };
}

/** Whether any phase has a predicted range, so that a table needs a column for it. */
export function hasRanges({ phases }: Pick<FailoverTimings, 'phases'>): boolean {
  return Object.values(phases).some(
    ({ predictedMinMs, predictedMaxMs }) => (predictedMinMs ?? predictedMaxMs) !== null,
  );
}
