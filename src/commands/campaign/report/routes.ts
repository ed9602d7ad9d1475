import { numbers, small, type Block } from '../../../verdict/report/document/model.js';
import { duration, tenths } from '../../../verdict/report/format.js';
import { formatBounds, formatDifference, formatInterval, NO_FIGURE } from '../format-measures.js';
import type { RouteDistribution } from '../route-analysis.js';
import type { CampaignResult } from '../campaign.js';
import { excludesZero } from '../stats/quantile.js';
import { routeStrips } from './strip.js';
import { formatLength } from '../../../verdict/report/lower-bounds.js';

/** What the tables of all reports of a campaign show of its routes. */
export const CAMPAIGN_ROUTE_COLUMNS = [
  'route',
  'rounds',
  'p50',
  '95 % CI',
  'behind the best',
  '95 % CI',
  'reads down',
  'routing',
  'misroutes',
  'stale reads',
  'still hung',
  'to open',
  'added',
  'new sessions',
];

const CAMPAIGN_ROUTES_NOTE =
  'Each round measures all routes at once, so a difference is the median of the differences per round. ' +
  'All values are medians, except ' +
  'misroutes, stale reads (by more than a second) and sessions that still hung: those are totals of all rounds.';

/** The cells of each route of a cell of the matrix. */
export function campaignRouteRows(routes: readonly RouteDistribution[]): string[][] {
  const isRanked = routes.some(({ behindBest }) => behindBest && excludesZero(behindBest.interval));
  return routes.map((route) => [
    route.name,
    route.back < route.rounds ? `${route.back} of ${route.rounds} came back` : String(route.rounds),
    formatLength(route.p50Ms ?? route.leastP50Ms, route.p50Ms === null),
    formatBounds(route.p50Interval),
    route.isBest && isRanked
      ? 'best'
      : route.behindBest
        ? formatDifference(route.behindBest.ms, route.behindBest.interval)
        : NO_FIGURE,
    route.behindBest ? formatInterval(route.behindBest.interval) : '–',
    formatLength(route.readOutageMs, route.unendedReads !== undefined),
    duration(route.routingMs),
    String(route.misroutes),
    String(route.staleReads),
    String(route.stillHung),
    tenths(route.openMs),
    tenths(route.addedMs),
    route.newSessions === null ? '–' : String(Math.round(route.newSessions)),
  ]);
}

/** The routes of every cell: a picture and a table. Nothing for a campaign with one route. */
export function campaignRoutes({ cells, analysis }: CampaignResult): Block {
  if (!analysis.some(({ routes = [] }) => routes.length > 0)) return false;
  const columns = ['route', ...numbers(...CAMPAIGN_ROUTE_COLUMNS.slice(1))];
  const parts = analysis.map(({ cell, routes = [] }, index) => {
    const blocks = [routeStrips(routes, cells[index]?.rounds ?? []), { columns, cells: campaignRouteRows(routes) }];
    return cell === '' ? blocks : { title: cell, blocks };
  });
  return [parts, small(CAMPAIGN_ROUTES_NOTE)];
}
