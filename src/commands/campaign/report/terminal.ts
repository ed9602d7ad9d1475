import asciichart from 'asciichart';
import { locatePackage } from '../../../core/paths.js';
import { excludesZero, sorted } from '../stats/quantile.js';
import { range, VERDICT_LABELS } from '../../../verdict/report/format.js';
import { partsOf, soft, strong, type Block } from '../../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import {
  cell,
  clip,
  colorsFor,
  columns,
  LABEL_WIDTH,
  labelled,
  oneLine,
  paragraph,
} from '../../../verdict/report/terminal/text.js';
import type { Colors } from '../../../verdict/report/terminal/text.js';
import { chooseMain, valuesOf } from '../measures.js';
import type { CampaignResult, Cell, Distribution } from '../campaign.js';
import { asCounted } from '../hosts.js';
import { formatBounds, formatStatistic, MEASURE_LABELS } from '../format-measures.js';
import type { RouteDistribution } from '../route-analysis.js';
import { CAMPAIGN_ROUTE_COLUMNS, campaignRouteRows } from './routes.js';
import { clientTable } from './clients.js';
import { describeHead } from './head.js';
import { describeAllLosses, tabulateConfigurations } from './configurations.js';
import { describeMethod } from './notes.js';
import { omitModel } from './omit-model.js';
import { isBusy, isUnended } from '../round.js';
import { describeShortfall, supportsP95 } from '../sample-size.js';
import { describeCampaignData } from './data.js';
import { differenceLines } from '../../../verdict/report/differences.js';

interface SummaryOptions extends Screen {
  directory: string;
  /** What the command said of too few rounds before the start. The summary does not repeat it. */
  announced?: string;
}

/** The final summary on a terminal: verdict first, then the distributions, then the next command. */
export function renderCampaignSummary(all: CampaignResult, options: SummaryOptions): string {
  const result = omitModel(asCounted(all));
  const width = Math.max(40, options.width);
  const c = colorsFor(options.color);
  const lines = (block: Block): string[] => toLines(block, { width, color: options.color, unbroken: [] });
  const compared = [...(result.comparison?.cells ?? []), ...result.effects];
  const hasDifference = compared.some(
    ({ changes, measure }) => changes[measure] && excludesZero(changes[measure].interval),
  );
  const shortfall = describeShortfall(result);
  return joinGroups([
    lines(strong(`${VERDICT_LABELS[result.verdict]} ${result.scenario}: ${result.headline}`, result.verdict)),
    ...partsOf(describeHead(result, locatePackage()), 'terminal').map((part) => lines(part)),
    lines(result.cells.length > 1 && tabulateConfigurations(result)),
    lines([
      {
        list: [
          ...compared,
          ...(result.comparison?.cells.flatMap(({ clients = [] }) => clients) ?? []),
          ...result.hosts,
        ].map(({ sentence }) => sentence),
      },
      hasDifference && soft(describeMethod([result])),
      shortfall !== options.announced && soft(shortfall),
    ]),
    ...result.cells.map((one, index) => [
      ...lines(distributionTable(one, result.analysis[index]?.distributions ?? [])),
      ...chartLines(
        chooseMain([one]) === 'writeOutage' && !one.rounds.some(isUnended) ? valuesOf(one, 'writeOutage') : [],
        width,
        c,
      ),
    ]),
    ...result.analysis.map(({ cell: name, routes = [] }) => routeLines(name, routes, width, c)),
    lines(clientTable(result)),
    lines(describeCampaignData(result)),
    [
      ...roundLines(result, width, c),
      ...result.cells.flatMap((one) =>
        result.cells.length > 1 ? [] : labelled('lost writes', describeAllLosses(one), width, c.dim),
      ),
    ],
    differenceLines(result, options),
    copied('report', `${options.directory.replace(/\/+$/, '')}/report.html`, width, c),
  ]);
}

function distributionTable({ name }: Cell, distributions: readonly Distribution[]): Block {
  const cells = distributions.map((d) => {
    const bounds = d.p50Interval.low !== null && formatBounds(d.p50Interval);
    const numbers = [
      formatStatistic(d, 'p50Ms'),
      bounds,
      supportsP95(d) && formatStatistic(d, 'p95Ms'),
      formatStatistic(d, 'maxMs'),
    ];
    return [MEASURE_LABELS[d.measure], ...numbers, d.predicted !== null && range(d.predicted.minMs, d.predicted.maxMs)];
  });
  return cells.length > 0 && [strong(name), { columns: ['', 'median', '95 % CI', 'p95', 'max', 'predicted'], cells }];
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

const CHART_HEIGHT = 6;
const LABEL = 8;
/** Fewer rounds are easier to read in the list than in a chart. */
const LEAST_CHARTED = 5;

/** The write outages in ascending order; the slope shows their spread. */
function chartLines(values: readonly number[], width: number, c: Colors): string[] {
  const room = Math.min(width - LABEL - 2, 60);
  if (values.length < LEAST_CHARTED || Math.max(...values) === 0) return [];
  const ascending = sorted(values).map((ms) => ms / 1000);
  const series = Array.from(
    { length: room },
    (_, column) => ascending[Math.floor((column / room) * ascending.length)] ?? 0,
  );
  const [low = 0, high = 0] = [series[0], series.at(-1)];
  const spread = Math.max(high - low, 0.05);
  const plot = asciichart.plot(series, {
    min: low,
    max: low + spread,
    height: CHART_HEIGHT,
    offset: 2,
    format: (value) => value.toFixed(spread < 2 ? 2 : 1).padStart(LABEL - 1),
  });
  const ends = `shortest${' '.repeat(Math.max(1, room - 'shortest'.length - 'longest'.length))}longest`;
  return [
    '',
    c.dim(clip(`  write outage of each round, in seconds`, width)),
    ...plot.split('\n').map((text) => c.cyan(text.trimEnd())),
    c.dim(`${' '.repeat(LABEL)}${ends}`),
  ];
}

const MOST_LISTED = 3;

/** One mark per round, and a line for each of the first rounds that did not pass, the failed ones first. */
function roundLines({ cells }: CampaignResult, width: number, c: Colors): string[] {
  const mark = {
    pass: c.green('✓'),
    fail: c.red('✗'),
    error: c.red('!'),
    inconclusive: c.yellow('?'),
    skipped: c.yellow('-'),
  };
  return cells.flatMap(({ name, rounds }) => {
    if (rounds.length === 0) return [];
    const marks = rounds
      .map((round) => (round.verdict === 'pass' && isBusy(round) ? c.yellow('~') : mark[round.verdict]))
      .join('');
    const listed = rounds
      .filter(({ verdict, leftOut }) => verdict !== 'pass' || leftOut !== null)
      .sort((a, b) => Number(b.verdict === 'fail') - Number(a.verdict === 'fail'));
    // The head has the cause, with its fix.
    const isExplained = ({ advice }: (typeof rounds)[number]): boolean =>
      Boolean(advice?.mistakes?.length || advice?.questions);
    const unexplained = listed.filter((round) => round.leftOut !== null || !isExplained(round));
    const hasBusy = rounds.some((round) => round.verdict === 'pass' && isBusy(round));
    const busyText = '~ passed on a busy machine';
    return [
      `  ${c.dim(cell('rounds', LABEL_WIDTH))}${marks}${name === '' ? '' : `  ${c.dim(name)}`}`,
      ...(hasBusy ? paragraph(busyText, width, 2 + LABEL_WIDTH) : []),
      ...unexplained.slice(0, MOST_LISTED).flatMap((round) => {
        const left = round.leftOut === null ? '' : ', left out of the statistics';
        const why =
          (round.verdict === 'inconclusive' ? round.doubts?.find(({ miss }) => miss)?.miss : null) ??
          round.cause ??
          round.leftOut ??
          '';
        return paragraph(`round ${round.round}: ${round.verdict}${left}. ${why}`, width, 2 + LABEL_WIDTH);
      }),
      ...(unexplained.length > MOST_LISTED
        ? paragraph(`The report lists ${unexplained.length - MOST_LISTED} more.`, width, 2 + LABEL_WIDTH)
        : []),
    ];
  });
}

/** Text to be copied moves to its own line rather than being broken beside its label. */
function copied(label: string, text: string, width: number, c: Colors): string[] {
  if (columns(text) <= width - 2 - LABEL_WIDTH) return labelled(label, text, width, c.dim);
  return [`  ${c.dim(label)}`, `${columns(text) <= width - 2 ? '  ' : ''}${oneLine(text)}`];
}
