import { isStillDown, type EndKind, type OutageSummary } from '../measure/outage/record.js';
import type { RunResult } from './run-result.js';

/** Each function says why the requests of a sender did not come back by themselves, and returns undefined if they did. */

type Measured = Pick<RunResult, 'outages' | 'route' | 'routes' | 'timings'>;

/** For the writes on a route, by default that of the load. */
export function findRouteEnd(result: Measured, name?: string): EndKind | undefined {
  const ends = listEnds(result, 'route', name);
  const end = ends.find(isStillDown) ?? ends[0];
  const { writeOutage, writeOutageMs } = result.timings;
  // An outage has no record if it began with the clean-up of an aborted run, or with the loss of the engine.
  const isUnrecorded = writeOutage && writeOutageMs === null && (name === undefined || name === findLoadRoute(result));
  return end ?? (isUnrecorded ? 'cut-short' : undefined);
}

/** For the reads on a route, by default that of the load. */
export function findReadEnd(result: Measured, name?: string): EndKind | undefined {
  return listEnds(result, 'reads', name)[0];
}

/** For a driver or a service. */
export function findClientEnd({ outages }: Pick<RunResult, 'outages'>, name: string): EndKind | undefined {
  return outages.find(({ kind, sender, end }) => (kind === 'driver' || kind === 'service') && sender === name && end)
    ?.end;
}

function listEnds(result: Measured, of: OutageSummary['kind'], name?: string): EndKind[] {
  return listRecords(result, of, name).flatMap(({ end }) => end ?? []);
}

/** The records of one kind on a route, by default that of the load. */
export function listRecords(
  result: Omit<Measured, 'timings'>,
  of: OutageSummary['kind'],
  name = findLoadRoute(result),
): OutageSummary[] {
  return result.outages.filter(({ kind, sender }) => kind === of && sender === (name ?? sender));
}

/** The name of the load's route. */
export function findLoadRoute({ route, routes }: Pick<RunResult, 'route' | 'routes'>): string | undefined {
  return routes?.find(({ isOfLoad }) => isOfLoad)?.name ?? route?.name;
}
