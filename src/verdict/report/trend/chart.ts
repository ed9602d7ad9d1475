import { encodePath } from '../document/model.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { tickLabel, ticksOf } from '../shape/window.js';
import { anchor, strip } from '../svg/lane.js';
import type { Point } from './series.js';
import { chooseTone, formatChanges, formatFigure, formatStart, labelVerdict } from './words.js';

const HEIGHT = 190;
const TOP = 12;
const BOTTOM = HEIGHT - 22;
/** With more campaigns, full-sized dots would cover each other. */
const MOST_LARGE_DOTS = 40;
const MOST_DATES = 5;

export const TREND_STYLE = `
.trend{display:grid;grid-template-columns:44px minmax(0,1fr);margin-top:8px;break-inside:avoid}.trend svg{overflow:visible}
.trend .median{stroke:var(--accent);stroke-width:1.5}.trend .range{stroke:var(--predicted-line);stroke-width:2}
.trend .range.open{stroke-dasharray:2 3}.trend .change{stroke:var(--warn);stroke-width:1.5;stroke-dasharray:4 3}
.trend .point{fill:currentColor}.trend .point.pass{fill:var(--accent)}.trend.many .range{stroke-width:1;stroke-opacity:.5}
.key.median{background:var(--accent);border-radius:50%;width:9px;height:9px}.key.median.fail{background:var(--bad)}
.key.median.inconclusive{background:var(--warn)}.key.range{background:var(--predicted-line);width:2px;height:12px}
.key.change{background:none;border-left:2px dashed var(--warn);border-radius:0;width:2px;height:12px}
.key.level{background:var(--ink);height:2px;vertical-align:middle}.trend+.legend{margin-bottom:14px}
:is([id^=trend],#campaigns) :is(td,th):is(.n,.w){white-space:nowrap}[id^=trend] :is(td,th):nth-child(-n+6){width:1%;padding-right:22px}
[id^=trend] details{margin-top:8px}#campaigns td:nth-child(2){min-width:150px}
@media screen and (max-width:720px){:is([id^=trend],#campaigns) .stack td:is(.n,.w){display:inline-block;width:auto;padding-right:12px}
:is([id^=trend],#campaigns) .stack td:not(.n,:nth-child(6))::before{display:none}#campaigns .stack td:not(.n)::before{display:none}[id^=trend] .stack td.w:nth-child(2){width:45%}}
`;

interface Scale {
  /** In percent. A campaign's column reaches from its index to the next. */
  x: (index: number) => string;
  y: (ms: number) => string;
  radius: number;
}

/** The median and the range of each campaign, in columns of equal width, on an axis from zero. */
export function drawTrend(points: readonly Point[]): Markup {
  const longestMs = Math.max(0, ...points.map(({ figures }) => figures?.maxMs ?? 0));
  if (longestMs === 0) return NOTHING;
  // A limit far above every outage would flatten the line.
  const limitsMs = points.map(({ limitMs }) => (limitMs !== undefined && limitMs <= 3 * longestMs ? limitMs : null));
  const toMs = 1.1 * Math.max(longestMs, ...limitsMs.filter((ms) => ms !== null));
  const isMany = points.length > MOST_LARGE_DOTS;
  const scale: Scale = {
    x: (index) => `${((100 * index) / points.length).toFixed(2)}%`,
    y: (ms) => (BOTTOM - (ms / toMs) * (BOTTOM - TOP)).toFixed(1),
    radius: isMany ? 2 : 4.5,
  };
  const { x, y } = scale;
  const level = (kind: string, ms: number, from: number, to: number): Markup =>
    markup`<line class="${kind}" x1="${x(from)}" x2="${x(to)}" y1="${y(ms)}" y2="${y(ms)}"/>`;
  const ticks = ticksOf({ fromMs: 0, toMs }, 5);
  const labels = ticks.map(
    (ms) => markup`<text class="tick" x="38" y="${y(ms)}" dy="4" text-anchor="end">${tickLabel(ms)}</text>`,
  );
  const picture = strip(HEIGHT, 'The median and the range of each campaign. The table below has the figures.', [
    ...ticks.map((ms) => level('grid', ms, 0, points.length)),
    ...limitsMs.map((ms, index) => (ms === null ? NOTHING : level('limit', ms, index, index + 1))),
    ...points.map((point, index) => drawColumn(point, index, scale)),
    ...points.map((point, index) => connect(points[index - 1], point, index, scale)),
    ...points.map((point, index) => drawMedian(point, index, scale)),
    ...labelDates(points),
  ]);
  const hasLimit = limitsMs.some((ms) => ms !== null);
  return markup`<div class="trend${isMany ? ' many' : ''}">${strip(HEIGHT, 'seconds', labels)}${picture}</div>
${drawLegend(points, hasLimit)}`;
}

function isOpen({ figures }: Point, name: 'p50Ms' | 'maxMs'): boolean {
  return figures?.lowerBounds.includes(name) === true;
}

/** The mark of a change, and the range of the rounds. A range without a known end reaches the top. */
function drawColumn(point: Point, index: number, { x, y }: Scale): Markup {
  const { figures, changes } = point;
  const change = markup`<line class="change" x1="${x(index)}" x2="${x(index)}" y1="0"
y2="${BOTTOM}"><title>${formatChanges(point)}</title></line>`;
  const range = (kind: string, from: string, to: string): Markup =>
    markup`<line class="${kind}" x1="${x(index + 0.5)}" x2="${x(index + 0.5)}" y1="${from}" y2="${to}"/>`;
  return markup`${[
    changes.length > 0 ? change : NOTHING,
    figures ? range('range', y(figures.minMs), y(figures.maxMs)) : NOTHING,
    figures && isOpen(point, 'maxMs') ? range('range open', y(figures.maxMs), '0') : NOTHING,
  ]}`;
}

/** The line joins only medians that are lengths. */
function connect(before: Point | undefined, after: Point, index: number, { x, y }: Scale): Markup {
  if (!before?.figures || !after.figures || isOpen(before, 'p50Ms') || isOpen(after, 'p50Ms')) return NOTHING;
  return markup`<line class="median" x1="${x(index - 0.5)}" x2="${x(index + 0.5)}" y1="${y(before.figures.p50Ms)}"
y2="${y(after.figures.p50Ms)}"/>`;
}

function drawMedian(point: Point, index: number, { x, y, radius }: Scale): Markup {
  const { figures, path, hasReport } = point;
  if (!figures) return NOTHING;
  const figuresText = `median ${formatFigure(point, 'p50Ms')}, maximum ${formatFigure(point, 'maxMs')}`;
  const shape = isOpen(point, 'p50Ms') ? markup`<path d="M0-9 6 2H-6z"/>` : markup`<circle r="${radius}"/>`;
  const dot = markup`<svg class="point ${chooseTone(point)}" x="${x(index + 0.5)}"
y="${y(figures.p50Ms)}"><title>${formatStart(point)}: ${labelVerdict(point)}, ${figuresText}</title>${shape}</svg>`;
  // The table has the same links for the keyboard.
  return hasReport ? markup`<a href="${encodePath(path)}/report.html" tabindex="-1">${dot}</a>` : dot;
}

/** A few dates at equal distances, with the times instead if all campaigns are of one day. */
function labelDates(points: readonly Point[]): Markup[] {
  const starts = points.map(formatStart);
  const isOneDay = starts[0]?.slice(0, 10) === starts.at(-1)?.slice(0, 10);
  const step = Math.ceil(points.length / MOST_DATES);
  return starts.flatMap((start, index) => {
    const fromNewest = points.length - 1 - index;
    if (fromNewest % step !== 0) return [];
    const x = (100 * (index + 0.5)) / points.length;
    return markup`<text class="tick${points.length > 3 && (fromNewest / step) % 2 === 1 ? ' wide-only' : ''}" x="${x.toFixed(2)}%"
y="${HEIGHT - 5}" text-anchor="${anchor(x)}">${isOneDay ? start.slice(11) : start.slice(0, 10)}</text>`;
  });
}

function drawLegend(points: readonly Point[], hasLimit: boolean): Markup {
  const key = (isShown: boolean, kind: string, text: string): Markup =>
    isShown ? markup`<span class="item"><span class="key ${kind}"></span> ${text}</span> ` : NOTHING;
  const has = (...verdicts: string[]): boolean => points.some((point) => verdicts.includes(chooseTone(point)));
  const amber = [
    ...(points.some(({ verdict, step }) => verdict === 'pass' && step?.isWorse) ? ['worse than before'] : []),
    ...(points.some(({ verdict }) => verdict === 'inconclusive') ? ['undecided'] : []),
  ];
  const hasChanges = points.some(({ changes }) => changes.length > 0);
  const hasOpen = points.some((point) => isOpen(point, 'maxMs'));
  return markup`<p class="legend">${[
    key(true, 'median', 'median'),
    key(has('fail', 'error'), 'median fail', 'failed'),
    key(has('inconclusive'), 'median inconclusive', amber.join(' or ')),
    key(true, 'range', 'shortest to longest round'),
    key(hasLimit, 'level', 'limit'),
    key(hasChanges, 'change', 'settings or versions changed'),
  ]}${hasOpen ? '▲ and dots above a range mean "at least": an outage may not have ended by itself.' : ''}</p>`;
}
