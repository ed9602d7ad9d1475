import type { RunResult } from '../judge/run-result.js';
import { soft, type Block } from './document/model.js';
import { ROUTE_COLUMNS, routeHazards, ROUTES_NOTE, routeRows } from './routes.js';
import { routesPicture } from './svg/routes.js';

/** The routes of a run with several, the shortest outage first. Nothing for a run with one route. */
export function routesSection(result: RunResult): Block {
  const cells = routeRows(result);
  if (cells.length === 0) return false;
  const columns = ROUTE_COLUMNS.map((title, at) => ({ title, whole: at < 5, number: at === 6 || at === 7 }));
  const blocks = [routesPicture(result), { columns, cells }, routeHazards(result), soft(ROUTES_NOTE)];
  return { id: 'routes', title: 'Routes', blocks };
}
