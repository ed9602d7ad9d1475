import { formatDuration } from '../../core/units.js';
import { alignedLines, clip, columns } from '../../verdict/report/terminal/text.js';
import { describeError, toTheSecond } from './describe-answer.js';
import { describeOmitted, fitScreen, pickLongest, WIDTH } from './one-screen.js';
import type { EventRoute, OutageEvent } from './pairing.js';
import type { RoutesSummary, RouteSummary } from './routes-summary.js';
import { describeLateness, describeTable, formatNode, freshnessLines, listHarms } from './summary-text.js';

/** Formats the summary of several routes side by side, for one screen. */
export function routesSummaryText({ routes, events, verdict, cause, durationMs }: RoutesSummary): string {
  const ofEach = (list: (route: RouteSummary) => string[]): string[] =>
    routes.flatMap((route) => list(route).map((line) => `${route.route}: ${line}`));
  const ofAll = (list: (route: RouteSummary) => string[]): string[] => [...new Set(routes.flatMap(list))];
  const errors = ofEach(({ errors: all }) => all.slice(0, 1).map(describeError)).map((line) =>
    clip(`  ${line}`, WIDTH),
  );
  const notes = [...ofEach(listHarms), ...ofEach(freshnessLines), ...ofAll(describeTable), ...ofAll(describeLateness)];
  const measure = (event: OutageEvent): number => Math.max(...event.routes.map(({ outageMs }) => outageMs));
  // The errors have stood on the screen already, so they get only the room that the outages leave.
  const draw = (shown: number): string[] => [
    `${routes.length} routes side by side, for ${formatDuration(durationMs)}:`,
    ...compareRoutes(routes),
    '',
    events.length === 0 ? 'No outage on any route.' : 'Outages, each with its quickest route first:',
    ...pickLongest(events, shown, measure).flatMap((event) => oneEvent(event, routes)),
    ...describeOmitted(events.length - shown),
    ...(shown > events.length && errors.length > 0 ? ['The commonest error:', ...errors] : []),
    '',
    ...notes,
    `${verdict.toUpperCase()}${verdict === 'pass' ? ' on every route' : `: ${cause ?? ''}`}`,
  ];
  return fitScreen(events.length + 1, draw);
}

/** In the order in which they make room for long names of routes. */
const SPARE_COLUMNS = ['median', 'outages', 'longest', 'ok', 'failed'];

function compareRoutes(routes: readonly RouteSummary[]): string[] {
  const head = ['route', 'down in all', 'outages', 'longest', 'ok', 'failed', 'lost', 'median', 'verdict'];
  const rows = routes.map(
    ({ route, totalOutageMs, outages, longestOutageMs, attempts, writes, latencyMs, verdict }) => [
      route,
      outages.length === 0 ? 'never' : formatDuration(totalOutageMs),
      String(outages.length),
      outages.length === 0 ? '' : formatDuration(longestOutageMs),
      String(attempts.ok),
      String(attempts.rejected + attempts.indeterminate),
      writes === null ? '' : String(writes.lost ?? 'unknown'),
      latencyMs === null ? '' : formatDuration(latencyMs.p50),
      verdict,
    ],
  );
  const tables = ['', ...SPARE_COLUMNS].map((_name, count) => {
    const isShown = (_cell: string, index: number): boolean =>
      !SPARE_COLUMNS.slice(0, count).includes(head[index] ?? '');
    return alignedLines([head, ...rows].map((row) => row.filter(isShown))).map((line) => `  ${line}`);
  });
  return tables.find((lines) => lines.every((line) => columns(line) <= WIDTH)) ?? tables.at(-1) ?? [];
}

function oneEvent({ from, to, routes }: OutageEvent, all: readonly RouteSummary[]): string[] {
  const width = Math.max(...routes.map(({ route }) => route.length));
  const own = all.flatMap(({ outages }) => outages).filter((outage) => outage.from >= from && outage.to <= to);
  const nodes = `${formatNode(own[0]?.before ?? null)} → ${formatNode(own.findLast(({ after }) => after)?.after ?? null)}`;
  return [
    `  ${toTheSecond(Date.parse(from))} to ${toTheSecond(Date.parse(to))}, ${nodes}`,
    ...routes.map((seen) => `    ${seen.route.padEnd(width)}  ${describeEventRoute(seen, seen === routes[0])}`),
  ];
}

function describeEventRoute(seen: EventRoute, isShortest: boolean): string {
  const { outages, outageMs, downLaterMs } = seen;
  if (downLaterMs === null) return 'no outage';
  const parts = [
    `${formatDuration(outageMs)}${outages === 1 ? '' : ` in ${outages} outages`}`,
    ...(isShortest ? [] : describeDifference(seen)),
    downLaterMs === 0 ? 'down first' : `down ${formatDuration(downLaterMs)} later`,
    describeEnd(seen),
  ];
  return parts.join(', ');
}

function describeDifference({ longerMs, longerMinMs, longerMaxMs }: EventRoute): string[] {
  if (longerMs === null || longerMinMs === null || longerMaxMs === null) return [];
  return [`${formatMs(longerMs)} longer (${formatMs(longerMinMs)} to ${formatMs(longerMaxMs)})`];
}

/** As `formatDuration`, without decimals for zero. */
function formatMs(ms: number): string {
  return ms === 0 ? '0 ms' : formatDuration(ms);
}

function describeEnd({ backLaterMs }: EventRoute): string {
  if (backLaterMs === null) return 'not back at the end';
  return backLaterMs === 0 ? 'back first' : `back ${formatDuration(backLaterMs)} later`;
}
