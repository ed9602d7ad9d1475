import { locatePackage } from '../../../core/paths.js';
import type { Verdict } from '../../../verdict/checks/result.js';
import { differenceLines } from '../../../verdict/report/differences.js';
import type { Block } from '../../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import { VERDICT_LABELS } from '../../../verdict/report/format.js';
import { copyable, label } from '../../../verdict/report/result/lines.js';
import { painter } from '../../../verdict/report/terminal/checks.js';
import { cell, clip, colorsFor, columns, wrap, type Colors } from '../../../verdict/report/terminal/text.js';
import type { CampaignResult } from '../campaign.js';
import { summarizeCampaign, type Summary } from '../headline.js';
import { asCounted } from '../hosts.js';
import type { RouteDistribution } from '../route-analysis.js';
import type { SeriesResult } from '../series.js';
import { nameCell } from '../names.js';
import { drawChart } from './chart.js';
import { clientTable } from './clients.js';
import { isComparison, listEntries, type Member } from './entries.js';
import { drawCampaign, listOpenRounds } from './result.js';
import { CAMPAIGN_ROUTE_COLUMNS, campaignRouteRows } from './routes.js';
import { summarizeSeries } from './series-page.js';

interface SummaryOptions extends Screen {
  directory: string;
}

/** The final summary on a terminal: the verdict, the measurements, the chart, and the labelled lines of a run's result. */
export function renderCampaignSummary(all: CampaignResult, options: SummaryOptions): string {
  const result = asCounted(all);
  const summary = summarizeCampaign(result);
  return renderSummary([result], { ...summary, verdict: result.verdict, subject: ` ${result.scenario}` }, options);
}

/** The same for several scenarios. */
export function renderSeriesSummary({ verdict, campaigns }: SeriesResult, options: SummaryOptions): string {
  const members = campaigns.map(asCounted);
  return renderSummary(members, { ...summarizeSeries(members), verdict, subject: '' }, options);
}

function renderSummary(
  campaigns: readonly Member[],
  summary: Summary & { verdict: Verdict; subject: string },
  options: SummaryOptions,
): string {
  const width = Math.max(40, options.width);
  const c = colorsFor(options.color);
  const lines = (block: Block): string[] => toLines(block, { width, color: options.color, unbroken: [] });
  const directory = options.directory.replace(/\/+$/, '');
  const entries = listEntries(campaigns);
  const { measurements, sizes, rows, setup, context } = drawCampaign(entries, summary, {
    directory,
    packageFolder: locatePackage(),
  });
  const word = VERDICT_LABELS[summary.verdict];
  const [first = '', ...more] = wrap(`${word}${summary.subject}: ${summary.headline}`, width);
  const only = campaigns.length === 1 ? campaigns : [];
  const chart = lines(drawChart(entries));
  return joinGroups([
    [c.bold(painter(summary.verdict, c)(word)) + first.slice(word.length), ...more],
    ...(isComparison(entries) ? [chart, lines(measurements)] : [lines(measurements), chart]),
    lines(sizes),
    ...only.flatMap((result) => [
      ...result.analysis.map(({ cell: name, routes = [] }) => routeLines(nameCell({ name }), routes, width, c)),
      lines(clientTable(result)),
      lines({ list: result.hosts.map(({ sentence }) => sentence) }),
      differenceLines(result, options),
    ]),
    lines(listOpenRounds(entries)),
    lines({
      rows: [
        ...rows,
        label(
          'Failure',
          ...campaigns.map(({ scenario, title }) => (only.length > 0 ? title : `${scenario}: ${title}`)),
        ),
        ...setup,
        ['Measured', context],
        ['Report', copyable(`${directory}/report.html`)],
      ],
    }),
  ]);
}

/** Columns of the table of routes, from a wide terminal to a narrow one. The page has all of them. */
const LAYOUTS = [
  [0, 1, 2, 3, 4, 5, 6],
  [0, 1, 2, 3, 4, 5],
  [0, 1, 2, 3, 4],
  [0, 1, 2, 4],
];
const NARROWEST = [0, 2];
const WIDEST_BAR = 24;

/** The routes of a cell, the shortest median outage first, each with a bar of its median. */
function routeLines(name: string, routes: readonly RouteDistribution[], width: number, c: Colors): string[] {
  if (routes.length === 0) return [];
  const rows = [CAMPAIGN_ROUTE_COLUMNS, ...campaignRouteRows(routes)];
  const widths = (rows[0] ?? []).map((_, index) => Math.max(...rows.map((cells) => columns(cells[index] ?? ''))));
  const widthOf = (layout: readonly number[]) => layout.reduce((sum, index) => sum + 2 + (widths[index] ?? 0), 0);
  const shown = LAYOUTS.find((layout) => widthOf(layout) <= width) ?? NARROWEST;
  const barWidth = Math.max(0, Math.min(WIDEST_BAR, width - widthOf(shown) - 2));
  const longestMs = Math.max(1, ...routes.map(({ p50Ms }) => p50Ms ?? 0));
  const lines = rows.map((cells, row) => {
    const text = shown.map((index) => cell(cells[index] ?? '', widths[index] ?? 0)).join('  ');
    const bar = row === 0 ? '' : '▇'.repeat(Math.round(((routes[row - 1]?.p50Ms ?? 0) / longestMs) * barWidth));
    const line = clip(`  ${text}  ${bar}`.trimEnd(), width);
    return row === 0 ? c.dim(line) : line;
  });
  return name === '' ? lines : [c.bold(clip(name, width)), ...lines];
}
