import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RouteDistribution } from '../../commands/campaign/route-analysis.js';
import type { CampaignResult } from '../../commands/campaign/campaign.js';
import { formatBounds } from '../../commands/campaign/format-measures.js';
import { duration } from '../../verdict/report/format.js';
import { markdownTable } from './readme-sections.js';
import { resultsPage, writeSections } from './write-page.js';
import { PUBLISHED, ROUTE_NOTES } from './published-routes.js';

const PAGE = resultsPage('routes');

/**
 * Writes the two tables of routes in docs/results/routes.md from campaigns of three scenarios that were run with
 * `--routes`, in `<dir>/<scenario>/campaigns/latest`. The first folder has those with our settings. The others have
 * those with the published settings: on etcd, and on Consul, where vip-manager is. A table without campaigns stays as
 * it is. Usage: `npm run route-table -- reports/routes reports/routes-published reports/routes-consul`.
 */
const [out = 'reports/routes', outPublished = 'reports/routes-published', outConsul = 'reports/routes-consul'] =
  process.argv.slice(2);
/** Our scenario for each of the published experiments. */
const SCENARIOS = { hardStop: 'leader-stop', hardKill: 'leader-kill', switchover: 'switchover' } as const;
type Column = keyof typeof SCENARIOS;
const COLUMNS = Object.keys(SCENARIOS) as Column[];
const HEADS = COLUMNS.map((column) => `\`${SCENARIOS[column]}\``);

type Campaigns = Partial<Record<Column, CampaignResult>>;

const tables = {
  routes: ownTable(campaignsBelow(out)),
  'routes-published': comparedTable(campaignsBelow(outPublished), campaignsBelow(outConsul)),
};
const measured = Object.entries(tables).filter(([, table]) => table !== '');
if (measured.length === 0)
  throw new Error(`expected campaigns with --routes below ${out} or ${outPublished}, got none`);
await writeSections(PAGE, Object.fromEntries(measured));
process.stdout.write(`${PAGE}: wrote ${measured.map(([name]) => name).join(' and ')}\n`);

function campaignsBelow(folder: string): Campaigns {
  const found = COLUMNS.flatMap((column) => {
    const file = join(folder, SCENARIOS[column], 'campaigns', 'latest', 'campaign.json');
    return existsSync(file) ? [[column, JSON.parse(readFileSync(file, 'utf8')) as CampaignResult]] : [];
  });
  return Object.fromEntries(found) as Campaigns;
}

/** Every route with our settings. Empty without campaigns. */
function ownTable(campaigns: Campaigns): string {
  const rows = namesIn(campaigns).map((name) => [
    `\`${name}\``,
    ...COLUMNS.map((column) => formatMedian(routeIn(campaigns, column, name))),
    ROUTE_NOTES[name] ?? '',
  ]);
  if (rows.length === 0) return '';
  const note = 'Medians, with their 95 % interval where there were enough rounds.';
  return `${markdownTable(['route', ...HEADS, 'why'], rows)}\n\n${note} ${conditionsOf(campaigns)}.`;
}

/** The routes that patroni-routing-bench has too, with its settings. Empty without campaigns. */
function comparedTable(onEtcd: Campaigns, onConsul: Campaigns): string {
  const onlyOnConsul = namesIn(onConsul).filter((name) => !namesIn(onEtcd).includes(name));
  const rows = [
    ...namesIn(onEtcd).flatMap((name) => comparedRow(name, onEtcd, 'etcd')),
    ...onlyOnConsul.flatMap((name) => comparedRow(name, onConsul, 'Consul')),
  ];
  if (rows.length === 0) return '';
  const head = ['route', 'on', 'their name for it', ...HEADS, 'why they differ'];
  const ofConsul = onlyOnConsul.length > 0 ? ` On Consul: ${conditionsOf(onConsul)}.` : '';
  return `${markdownTable(head, rows)}\n\nMedians: ours, then **theirs**. ${conditionsOf(onEtcd)}.${ofConsul}`;
}

/** One row, or none for a route without published numbers. */
function comparedRow(name: string, campaigns: Campaigns, dcs: string): string[][] {
  const published = PUBLISHED[name];
  if (!published) return [];
  const cellOf = (column: Column) =>
    `${formatMedian(routeIn(campaigns, column, name))}, **${published[column].toFixed(1)} s**`;
  return [[`\`${name}\``, dcs, published.way, ...COLUMNS.map(cellOf), published.difference]];
}

function routesOf(campaigns: Campaigns, column: Column): readonly RouteDistribution[] {
  return campaigns[column]?.analysis[0]?.routes ?? [];
}

function routeIn(campaigns: Campaigns, column: Column, name: string): RouteDistribution | undefined {
  return routesOf(campaigns, column).find((route) => route.name === name);
}

/** In the order of the dead leader's outages. */
function namesIn(campaigns: Campaigns): string[] {
  const routes = (['hardKill', ...COLUMNS] as const).flatMap((column) => routesOf(campaigns, column));
  return [...new Set(routes.map(({ name }) => name))];
}

/** "22.5 s (21.9 s – 23.0 s)". */
function formatMedian(route: RouteDistribution | undefined): string {
  if (!route) return 'not run';
  const lost = route.back < route.rounds ? `, back in ${route.back} of ${route.rounds}` : '';
  if (route.p50Ms === null) return `never back in ${route.rounds}`;
  const { low, high } = route.p50Interval;
  const interval = low === null && high === null ? '' : ` (${formatBounds(route.p50Interval)})`;
  return `${duration(route.p50Ms)}${interval}${lost}`;
}

function conditionsOf(campaigns: Campaigns): string {
  const all = Object.values(campaigns).map(
    ({ counts, profile, cores }) => `${counts.counted} rounds, profile ${profile}, ${cores} cores`,
  );
  return (new Set(all).size === 1 ? all.slice(0, 1) : all).join('; ');
}
