import { markup, NOTHING, type Markup } from '../../../verdict/report/html/escape.js';
import { percent, strip, tickLabels } from '../../../verdict/report/svg/lane.js';
import { ticksOf } from '../../../verdict/report/shape/window.js';
import { duration, formatCount, range, VERDICT_LABELS } from '../../../verdict/report/format.js';
import { formatDuration } from '../../../core/units.js';
import { findOutageLimitMs } from '../limits.js';
import { measured } from '../measures.js';
import type { CampaignResult, Distribution, Measure, Round } from '../campaign.js';
import { formatBounds, formatStatistic, MEASURE_LABELS } from '../format-measures.js';
import { isBusy, isUnended } from '../round.js';
import { supportsP95 } from '../sample-size.js';
import { countsForRoutes, type RouteDistribution } from '../route-analysis.js';
import { formatLength } from '../../../verdict/report/lower-bounds.js';

/** One row of a strip plot: the rounds of one cell, or of one route. */
interface Row extends Partial<Pick<Distribution, 'predicted' | 'lowerBounds'>> {
  p95Ms?: number | null;
  /** The upper limit of every round. */
  limitMs?: number | undefined;
  name: string;
  /** Below its name. */
  note?: string;
  dots: readonly { round: Round; ms: number }[];
  p50Ms: number | null;
  p50Interval: Distribution['p50Interval'];
  /** Below its median. */
  remarks: readonly string[];
  /** For a screen reader. */
  label: string;
}

type Plotted = Pick<CampaignResult, 'cells' | 'analysis'>;

interface Axis {
  fromMs: number;
  toMs: number;
}

/** Number of heights at which dots are drawn, so that equal values do not hide each other. */
const LANES = 5;
const HEIGHT = 46;

export const STRIP_STYLE = `
.strips{margin:0 0 6px}.strips + h3{margin-top:16px}
.strips .row{display:grid;align-items:center;column-gap:14px;grid-template-columns:190px 1fr 190px;margin:2px 0}
.dot{fill:var(--accent);fill-opacity:.75;stroke:var(--panel)}.dot.fail{fill:var(--bad)}
circle.dot.busy{fill:none;stroke:var(--soft);stroke-width:1.5}circle.dot.busy.fail{stroke:var(--bad)}.key.dot.busy{background:none;border:1.5px solid var(--soft)}
a:focus .dot,.dot:hover{fill-opacity:1;stroke:var(--ink);stroke-width:1.5}
rect.ci{fill:var(--good);fill-opacity:.22}line.median{stroke:var(--good);stroke-width:2}
line.p95{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:4 3}
.key.dot{background:var(--accent);border-radius:50%;width:9px;height:9px}
.key.median{background:var(--good-bg);border-left:3px solid var(--good);border-radius:0}
.key.p95{background:none;border-left:2px dashed var(--ink);border-radius:0;width:4px}
@media (max-width:720px){.strips .row{grid-template-columns:1fr auto;margin-top:8px}
.strips .strip{grid-column:1/-1;grid-row:2}}
`;

/** One row per cell, over the predicted range. Undefined where no round has the measure. */
export function stripPlot({ cells, analysis }: Plotted, measure: Measure): Markup | undefined {
  const rows = cells.flatMap(({ name, rounds }, index): Row[] => {
    const distribution = analysis[index]?.distributions.find((candidate) => candidate.measure === measure);
    const isDrawn = ({ leftOut }: Round): boolean => leftOut === null;
    const dots = dotsOf(rounds.filter(isDrawn), (round) => measured(round, measure)?.measuredMs);
    if (!distribution) {
      const empty = { p50Ms: null, p50Interval: { low: null, high: null }, remarks: [], note: 'no round counts' };
      return [{ ...empty, name: name || MEASURE_LABELS[measure], dots, label: `${name}: no round counts` }];
    }
    const { n, p50Interval, predicted, outside } = distribution;
    const [median, longest] = [formatStatistic(distribution, 'p50Ms'), formatStatistic(distribution, 'maxMs')];
    const p95Ms = supportsP95(distribution) ? distribution.p95Ms : null;
    const expected = predicted ? `predicted ${range(predicted.minMs, predicted.maxMs)}` : '';
    const label =
      `${MEASURE_LABELS[measure]} ${name}: ${formatCount(n, 'round')}, median ${median}, ` +
      `${p95Ms === null ? '' : `95th percentile ${duration(p95Ms)}, `}longest ${longest}${expected && `; ${expected}`}`;
    const note = `${formatCount(n, 'round')}, longest ${longest}`;
    const bounds = p50Interval.low === null ? [] : [formatBounds(p50Interval)];
    const remarks = [...bounds, outside > 0 ? `${expected}, ${outside} outside` : expected].filter(Boolean);
    const limitMs = measure === 'writeOutage' ? findOutageLimitMs([{ rounds }]) : undefined;
    if (limitMs !== undefined) remarks.push(`limit ${formatDuration(limitMs)}`);
    return [{ ...distribution, limitMs, p95Ms, name: name || MEASURE_LABELS[measure], note, dots, remarks, label }];
  });
  return plot(rows, measure);
}

/** The write outages, one row per route. */
export function routeStrips(routes: readonly RouteDistribution[], rounds: readonly Round[]): Markup | undefined {
  const rows = routes.map(({ name, p50Ms, p50Interval }) => {
    const dots = dotsOf(rounds.filter(countsForRoutes), (round) => round.routes?.[name]?.writeOutageMs);
    return { name, dots, p50Ms, p50Interval, remarks: [], label: `${name}: median ${duration(p50Ms)}` };
  });
  return plot(rows, 'routes');
}

function dotsOf(rounds: readonly Round[], msOf: (round: Round) => number | null | undefined): Row['dots'] {
  return rounds.flatMap((round) => {
    const ms = msOf(round);
    return ms == null ? [] : { round, ms };
  });
}

/** A strip plot: one dot per round, all rows on a common axis. */
function plot(rows: readonly Row[], measure: string): Markup | undefined {
  if (rows.every(({ dots }) => dots.length === 0)) return undefined;
  const axis = axisOf(rows);
  const ticks = ticksOf(axis, 8);
  return markup`<div class="strips" data-measure="${measure}">
${rows.map((row) => rowMarkup(row, axis, ticks))}
<div class="row"><div class="name"></div>${tickLabels({ ...axis, ticks }, 'seconds')}<div class="value"></div></div>
</div>`;
}

/** The legend of the strip plots. It names only what they draw. */
export function drawLegend({ cells, analysis }: Plotted): Markup {
  const all = analysis.flatMap(({ distributions }) => distributions);
  const item = (key: string, text: string): Markup =>
    markup`<span class="item"><span class="key ${key}"></span> ${text}</span> `;
  const hasInterval = all.some(({ p50Interval }) => p50Interval.low !== null);
  const items = [
    item('dot', 'a round, linked to its report'),
    cells.some(({ rounds }) => rounds.some(isBusy)) ? item('dot busy', 'a round on a busy machine') : NOTHING,
    findOutageLimitMs(cells) === undefined ? NOTHING : item('limit', 'limit'),
    all.some(({ predicted }) => predicted) ? item('predicted', 'predicted from the effective settings') : NOTHING,
    item('median', hasInterval ? 'median and its 95 % confidence interval' : 'median'),
    all.some(supportsP95) ? item('p95', '95th percentile') : NOTHING,
  ];
  return markup`<p class="legend">${items}</p>`;
}

/**
 * Limits how far the axis follows a prediction beyond the measured range, in multiples of that range: the rounds must
 * stay distinguishable.
 */
const WIDEST = 4;

/** The range of all measured and predicted values, with a margin on both sides. Never empty. */
function axisOf(rows: readonly Row[]): Axis {
  const values = rows.flatMap(({ dots, limitMs }) => [
    ...dots.map(({ ms }) => ms),
    ...(limitMs === undefined ? [] : [limitMs]),
  ]);
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const most = WIDEST * Math.max(high - low, high * 0.02, 5);
  const bounds = rows.flatMap(({ predicted }) => [predicted?.minMs ?? low, predicted?.maxMs ?? high]);
  const fromMs = Math.max(Math.min(low, ...bounds), low - most);
  const toMs = Math.min(Math.max(high, ...bounds), high + most);
  const air = Math.max((toMs - fromMs) * 0.05, 1);
  return { fromMs: Math.max(0, fromMs - air), toMs: toMs + air };
}

function rowMarkup(row: Row, axis: Axis, ticks: readonly number[]): Markup {
  const { name, note = '', dots, p50Ms, p50Interval, p95Ms, predicted, remarks, label } = row;
  const x = (ms: number) => percent(ms, axis);
  const line = (kind: string, title: string, inset: number, ms: number | null | undefined): Markup =>
    ms == null
      ? NOTHING
      : markup`<line class="${kind}" x1="${x(ms)}%" x2="${x(ms)}%" y1="${inset}"
y2="${HEIGHT - inset}"><title>${title} ${formatLength(ms, kind !== 'limit' && row.lowerBounds?.includes(kind === 'p95' ? 'p95Ms' : 'p50Ms'))}</title></line>`;
  const { low, high } = p50Interval;
  const drawing = [
    ...ticks.map((tick) => markup`<line class="grid" x1="${x(tick)}%" x2="${x(tick)}%" y1="0" y2="100%"/>`),
    predictedBand(predicted, axis),
    low === null || high === null
      ? NOTHING
      : markup`<rect class="ci" x="${x(low)}%" width="${Math.max(0.2, x(high) - x(low))}%" y="4" height="${HEIGHT - 8}">
<title>95 % confidence interval of the median: ${duration(low)} – ${duration(high)}</title></rect>`,
    line('limit', 'limit', 0, row.limitMs),
    line('p95', '95th percentile', 4, p95Ms),
    line('median', 'median', 2, p50Ms),
    ...dots.map(({ round, ms }) => dot(round, ms, axis)),
  ];
  return markup`<div class="row"><div class="name"><b>${name}</b><small>${note}</small></div>${strip(HEIGHT, label, drawing)}
<div class="value"><b>${formatLength(p50Ms, row.lowerBounds?.includes('p50Ms'))}</b>${remarks.map((text) => markup`<small>${text}</small>`)}</div></div>
`;
}

/** A position outside the picture, in percent of its width. */
const BEYOND = 3;

function predictedBand(predicted: Row['predicted'], axis: Axis): Markup {
  if (predicted?.maxMs == null) return NOTHING;
  // Where the axis cuts the prediction off, draw it beyond the picture: an edge inside would look like its end.
  const from = (predicted.minMs ?? 0) < axis.fromMs ? -BEYOND : percent(predicted.minMs ?? 0, axis);
  const to = predicted.maxMs > axis.toMs ? 100 + BEYOND : percent(predicted.maxMs, axis);
  const width = Math.max(0.3, to - from);
  return markup`<rect class="predicted" x="${from}%" width="${width}%" y="1" height="${HEIGHT - 2}" rx="3"/>`;
}

function dot(round: Round, ms: number, axis: Axis): Markup {
  const y = 9 + ((round.round * 2) % LANES) * ((HEIGHT - 18) / (LANES - 1));
  const title = `round ${round.round} (seed ${round.seed}): ${formatLength(ms, isUnended(round))}, ${VERDICT_LABELS[round.verdict]}${isBusy(round) ? ', busy machine' : ''}`;
  return markup`<a href="${round.directory}/report.html" aria-label="${title}"><circle class="dot ${round.verdict}${isBusy(round) ? ' busy' : ''}"
cx="${percent(ms, axis)}%" cy="${y}" r="4"><title>${title}</title></circle></a>`;
}
