import type { Analysis } from '../analysis.js';
import { listClientRecords, recordLongestHang } from '../routes/client-records.js';
import { findPartialOutage } from './hung-sessions.js';
import {
  LEAST_UNUSED_MS,
  nameUnusedTimers,
  recordWait,
  summarizeOutage,
  type OutageRecord,
  type OutageSummary,
} from './record.js';
import { readOutageOf } from '../reads/read-outage.js';
import { findOutageEnd } from './endless.js';
import type { RouteOutages } from './route-records.js';
import { durationOf } from '../../../core/interval.js';

/** How many outages of one sender run.json lists. Alternating routing causes thousands. */
const MOST_LISTED = 20;

/** Returns the records of all routes, drivers, services and sessions for run.json. Each sender's longest is its first. */
export function listOutageSummaries(analysis: Analysis): OutageSummary[] {
  const ofRoutes = analysis.routeOutages.map(({ records }) => records);
  const ofClients = analysis.clients.map((client) => listClientRecords(client, analysis));
  const ofSessions = [
    ...analysis.routeOutages.map((route) => findPartialOutage('writer', route, analysis)?.record),
    ...analysis.clients
      .map((client) => recordLongestHang(client, analysis))
      .filter((record) => record?.end ?? record?.timers.length),
  ].flatMap((record) => (record ? [[record]] : []));
  const ofReads = analysis.routeOutages.map((route) => listUnendedReads(route, analysis));
  return [...ofRoutes, ...ofClients, ...ofSessions, ...ofReads].flatMap((records) =>
    records
      .filter(({ end }, index) => index < MOST_LISTED || end)
      .map((record) => summarizeWithParts(record, analysis)),
  );
}

function summarizeWithParts(record: OutageRecord, { scenario }: Analysis): OutageSummary {
  const longest = record.parts.toSorted((a, b) => durationOf(b) - durationOf(a)).slice(0, MOST_LISTED);
  const parts = longest.sort((a, b) => a.fromMs - b.fromMs).map(({ fromMs, toMs }) => ({ fromMs, toMs }));
  return { ...summarizeOutage(record, scenario), ...(parts.length > 1 && { parts }) };
}

/** The record of a route's longest read outage, if that did not end by itself. */
function listUnendedReads({ name, isOfLoad, facts }: RouteOutages, analysis: Analysis): OutageRecord[] {
  const { main } = isOfLoad ? analysis.readOutage : readOutageOf(facts);
  const end = main && findOutageEnd({ parts: [main], first: main.first }, facts, analysis);
  return main && end ? [{ ...recordWait(name, main, [main.last.id]), kind: 'reads', end }] : [];
}

export interface WorstCase {
  outageMs: number;
  /** The timers that make it longer than the measurement. */
  of: string;
}

/** Returns the worst case of a record; undefined if the run has measured just that. */
export function findWorstCase(summary: OutageSummary | undefined): WorstCase | undefined {
  if (!summary || summary.end !== undefined || summary.endlessWait !== undefined) return undefined;
  if (summary.worstMs - summary.measuredMs < LEAST_UNUSED_MS) return undefined;
  return { outageMs: summary.worstMs, of: nameUnusedTimers(summary) };
}
