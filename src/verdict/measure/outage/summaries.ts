import type { Analysis } from '../analysis.js';
import { listClientRecords, recordLongestHang } from '../routes/client-records.js';
import type { Timings } from '../results.js';
import { findPartialOutage } from './hung-sessions.js';
import { LEAST_UNUSED_MS, nameUnusedTimers, summarizeOutage, type OutageSummary } from './record.js';

/** How many outages of one sender run.json lists. Alternating routing causes thousands. */
const MOST_LISTED = 20;

/** Returns the records of all routes, drivers, services and sessions for run.json. Each sender's longest is its first. */
export function listOutageSummaries(analysis: Analysis): OutageSummary[] {
  const ofRoutes = analysis.routeOutages.map(({ records }) => records);
  const ofClients = analysis.clients.map((client) => listClientRecords(client, analysis));
  const ofSessions = [
    ...analysis.routeOutages.map((route) => findPartialOutage('writer', route, analysis)?.record),
    ...analysis.clients.map((client) => recordLongestHang(client, analysis)).filter((record) => record?.end),
  ].flatMap((record) => (record ? [[record]] : []));
  return [...ofRoutes, ...ofClients, ...ofSessions].flatMap((records) =>
    records.slice(0, MOST_LISTED).map(summarizeOutage),
  );
}

/** Returns the worst case of the load's route; undefined if the run has measured just that. */
export function findWorstCase({ routeOutages: [load] }: Analysis): Timings['worstCase'] {
  const [summary] = load.records.slice(0, 1).map(summarizeOutage);
  if (!summary || summary.end !== undefined || summary.worstMs - summary.measuredMs < LEAST_UNUSED_MS) return undefined;
  return { outageMs: summary.worstMs, of: nameUnusedTimers(summary) };
}
