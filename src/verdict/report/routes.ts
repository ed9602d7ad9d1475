import { formatDuration, plural } from '../../core/units.js';
import type { RouteOutcome } from '../measure/routes/route-types.js';
import type { RunResult } from '../explain/run-result.js';
import { footnote, type Block } from './document/model.js';
import type { Column } from './html/parts.js';
import { routesPicture } from './svg/routes.js';
import { count, duration, formatOutage, range, tenths } from './format.js';
import { formatLength } from './lower-bounds.js';
import { findRouteEnd, findReadEnd } from '../explain/outage-end.js';

const COLUMNS: readonly Column[] = [
  { title: 'route', whole: true },
  { title: 'write outage', whole: true },
  { title: 'its range', whole: true, omitRank: 8 },
  { title: 'difference', whole: true },
  { title: 'after T6', whole: true },
  { title: 'errors', omitRank: 10 },
  { title: 'hung', number: true, omitRank: 9 },
  { title: 'still hung', number: true, omitRank: 5 },
  { title: 'routing', omitRank: 6 },
  { title: 'read outage', omitRank: 7 },
  { title: 'stale reads', omitRank: 4 },
  { title: 'to open', omitRank: 3 },
  { title: 'added', omitRank: 2 },
  { title: 'new sessions', omitRank: 1 },
];

/** The routes of a run with several, the shortest outage first. Nothing for a run with one route. */
export function routesSection(result: RunResult): Block {
  if (!result.routes) return false;
  const hazards = result.routes.map(({ name, hazard }) => hazard && `${name}, not judged: ${hazard}`);
  const blocks = [
    routesPicture(result),
    { columns: COLUMNS, cells: routeRows(result) },
    hazards,
    footnote(ROUTES_NOTE),
  ];
  return { id: 'routes', title: 'Routes', blocks };
}

/** The cells of each route, the shortest outage first. Empty for a run with one route. */
export function routeRows(result: RunResult): string[][] {
  const { routes = [], timings } = result;
  const promotedMs = timings.milestones.T6?.atMs;
  const isOpen = ({ name }: RouteOutcome): boolean => findRouteEnd(result, name) !== undefined;
  return routes.map((route) => [
    route.isOfLoad ? `${route.name} (load)` : route.name,
    formatRouteOutage(route, isOpen(route)),
    route.writeOutageMs && !isOpen(route) ? range(route.writeOutageBetween.minMs, route.writeOutageBetween.maxMs) : '–',
    isOpen(route) ? '–' : formatDifference(route),
    formatAfter(promotedMs, route.milestones.T8?.atMs),
    formatErrors(route),
    count(route.sessionsHung),
    ...measuredCells(route, findReadEnd(result, route.name) !== undefined),
  ]);
}

/** What the columns mean, below the table. */
const ROUTES_NOTE =
  'All routes saw the same failover on the same clock; each difference is to the best route. “After T6”: the time ' +
  'from the end of recovery on the new leader to the first write on it. “Still hung”: sessions without an answer a ' +
  'minute after the fault, or at the end. “Routing”: T6 → T7. ' +
  '“Stale reads”: reads that missed a write acknowledged over a second earlier. “To open”: the time to open a ' +
  'session before the fault. “Added”: extra write latency over a direct connection. “New sessions”: sessions that ' +
  'the writers opened on the new leader in ten seconds, and in the busiest second.';

/** The cells of what is absent in older runs. */
function measuredCells(route: RouteOutcome, areReadsOpen: boolean): string[] {
  const { stillHung, routing, readOutageMs, reads, steady, newLeader } = route;
  return [
    stillHung ? count(stillHung.sessions) : '–',
    routing ? duration(routing.measuredMs) : '–',
    readOutageMs === undefined ? '–' : formatReads(readOutageMs, areReadsOpen),
    reads ? count(reads.stale) : '–',
    tenths(steady?.openMs),
    tenths(steady?.addedMs),
    newLeader ? `${count(newLeader.sessions)} (${count(newLeader.perSecond)}/s)` : '–',
  ];
}

function formatReads(ms: number | null, isOpen: boolean): string {
  if (ms === null) return 'never back';
  return isOpen ? formatLength(ms, true) : formatOutage(ms);
}

function formatRouteOutage({ writeOutageMs, writes }: RouteOutcome, isOpen: boolean): string {
  if (writeOutageMs !== null) return isOpen ? formatLength(writeOutageMs, true) : formatOutage(writeOutageMs);
  return writes.acknowledged === 0 ? 'no write' : 'never back';
}

/** "+720 ms (570 ms – 1.03 s)". */
function formatDifference({ behindBest }: RouteOutcome): string {
  if (!behindBest) return '–';
  const { ms, minMs, maxMs } = behindBest;
  if (ms === 0 && minMs === 0 && maxMs === 0) return 'best';
  const between = minMs < 0 ? `−${formatDuration(-minMs)} – ${formatDuration(maxMs)}` : range(minMs, maxMs);
  return `+${duration(ms)} (${between})`;
}

function formatAfter(fromMs: number | undefined, toMs: number | undefined): string {
  if (fromMs === undefined || toMs === undefined) return '–';
  return toMs < fromMs ? `−${formatDuration(fromMs - toMs)}` : `+${duration(toMs - fromMs)}`;
}

const MOST_CODES = 3;

/** "1,913 CLOSED, 13 TIMEOUT", the most frequent first; misroutes last. */
function formatErrors({ errors, misroutes }: RouteOutcome): string {
  const codes = Object.entries(errors).sort(([, a], [, b]) => b - a);
  const shown = codes.slice(0, MOST_CODES).map(([code, times]) => `${count(times)} ${code}`);
  if (codes.length > MOST_CODES) shown.push(`${codes.length - MOST_CODES} other codes`);
  if (misroutes > 0) shown.push(plural(misroutes, 'misroute'));
  return shown.length === 0 ? 'none' : shown.join(', ');
}
