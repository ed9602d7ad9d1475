import { formatBound } from '../../../core/units.js';
import { CALCULATED, describeLoadWorstCase, findLoadWorstCase } from '../../explain/load-outages.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { encodePath, type Block } from '../document/model.js';
import { checkVerdict, CHECK_MARK, VERDICT_LABELS } from '../format.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { ticksOf } from '../shape/window.js';
import { anchor, percent, strip, tickLabels } from '../svg/lane.js';
import type { Interval } from '../../../core/interval.js';
import { WORST_FIRST } from '../../checks/fold.js';
import { lostCell, outageCell, staleCell, type Cell } from './cells.js';
import type { Row } from './run-index.js';

/** The chart of many runs. Each state has a shape or a pattern of its own, so it needs no colour. */

/** A second, thin bar for some scenarios, by their names: the outage after a fix, or on the last game day. */
export interface Comparison {
  label: string;
  bars: ReadonlyMap<string, { ms: number; text: string }>;
}

const HEIGHT = 25;

/** A figure has a column of its own, so no line crosses it. On a phone, the bar gets a line of its own. */
export const CHART_STYLE = `
.costs{display:grid;grid-template-columns:fit-content(250px) 1fr fit-content(230px) auto auto;column-gap:14px;font-size:13px}
.costs .row{display:grid;grid-column:1/-1;grid-template-columns:subgrid;align-items:center;border-radius:0}
.costs .run{border-top:1px solid var(--line)}.costs .value{font-size:13px}.costs .count{text-align:right}
.costs .head{color:var(--soft);font-size:12px}.costs .name b{display:inline}.costs .count i{display:none;font-style:normal}
.costs .bad{color:var(--bad);font-weight:700}.costs .good{color:var(--good)}.costs .warn{color:var(--warn);font-weight:700}
.costs .bar{fill:var(--accent)}.costs .missed{fill:url(#hatched);stroke:var(--bad)}.costs .strip{overflow:visible}
.costs .compared{fill:var(--predicted-line)}#hatched rect{fill:var(--bad-bg)}#hatched line{stroke:var(--bad);stroke-width:5}
.costs .limit{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:5 3}
@media screen and (max-width:720px){.costs{display:block}.costs .row{display:flex;flex-wrap:wrap;justify-content:space-between;gap:0 10px}
.costs .run{padding-top:4px}.costs .strip{order:1}.costs .count{order:2;text-align:left;font-weight:400}.costs .count i{display:inline}
.costs :is(.head>div,.count.plain){display:none}}
@media print{#overview{break-inside:avoid}}
`;

const LEGEND = `A bar is the write outage, and its pale end the worst case, ${CALCULATED}. Hatched: too long. ▶ It did not end by itself.`;

interface Bar {
  row: Row;
  ms: number;
  worstMs: number;
  isOpen: boolean;
}

interface Scale extends Interval {
  ticks: readonly number[];
  limitMs: number | undefined;
}

function measureBar(row: Row): Bar {
  const ms = row.result.interrupted ? 0 : (row.result.timings.writeOutages?.longestMs ?? 0);
  const worstMs = Math.max(ms, findLoadWorstCase(row.result)?.outageMs ?? 0);
  return { row, ms, worstMs, isOpen: ms > 0 && findRouteEnd(row.result) !== undefined };
}

/** Draws the write outage of each run beside the RTO, the gravest first. */
export function drawChart(rows: readonly Row[], comparison?: Comparison): Block {
  if (rows.length === 0) return false;
  const rank = ({ row }: Bar): number => WORST_FIRST.indexOf(row.result.verdict);
  const bars = rows.map(measureBar).toSorted((a, b) => rank(a) - rank(b) || b.worstMs - a.worstMs);
  const [rtoMs, ...otherLimits] = new Set(rows.map(({ result }) => result.userOptions?.rtoMs));
  // An outage that only the heal ended has no length of its own, so it stretches the axis little.
  const endedMs = Math.max(1000, 1.1 * (rtoMs ?? 0), ...bars.map(({ worstMs, isOpen }) => (isOpen ? 0 : worstMs)));
  const axisMs = Math.min(Math.max(endedMs, ...bars.map(({ worstMs }) => worstMs)), 2 * endedMs);
  const range = { fromMs: 0, toMs: axisMs };
  const limitMs = otherLimits.length > 0 ? undefined : rtoMs;
  const axis = { ...range, ticks: ticksOf(range, 7), limitMs };
  const drawn = bars.map((bar) => {
    const other = comparison?.bars.get(bar.row.result.scenario);
    return [drawRow(bar, axis), other ? drawCompared({ ...other, label: comparison?.label ?? '' }, axis) : NOTHING];
  });
  return markup`<div class="costs" role="group" aria-label="The write outage of each failure, with its lost writes and those on a second primary">
<div class="row head"><div></div>${drawHead(axis)}<div>writes down</div><div class="count">lost writes</div><div class="count">second primary</div></div>
${drawn.flat()}<div class="row head"><div></div>${tickLabels(axis, 'seconds')}</div></div>
<p class="legend">${LEGEND}</p>`;
}

/** The name of the limit, and the pattern of the bars that miss it. */
function drawHead(axis: Scale): Markup {
  const { limitMs } = axis;
  const pattern = markup`<defs><pattern id="hatched" width="6" height="6" patternUnits="userSpaceOnUse"
patternTransform="rotate(45)"><rect width="6" height="6"/><line y2="6"/></pattern></defs>`;
  if (limitMs === undefined) return strip(18, 'no limit', [pattern]);
  const [x, name] = [percent(limitMs, axis), `RTO ${formatBound(limitMs)}`];
  return strip(18, name, [
    pattern,
    markup`<text x="${x}%" y="13" font-weight="650" text-anchor="${anchor(x)}">${name}</text>`,
  ]);
}

/** Draws bars between the grid and the limit. */
function drawStrip(label: string, axis: Scale, bars: readonly Markup[]): Markup {
  const upright = (kind: string, ms: number): Markup =>
    markup`<line class="${kind}" x1="${percent(ms, axis)}%" x2="${percent(ms, axis)}%" y2="100%"/>`;
  const limit = axis.limitMs === undefined ? NOTHING : upright('limit', axis.limitMs);
  return strip(HEIGHT, label, [...axis.ticks.map((ms) => upright('grid', ms)), ...bars, limit]);
}

function drawRow({ row: { result, path, hasReport }, ms, worstMs, isOpen }: Bar, axis: Scale): Markup {
  const { verdict, scenario, title } = result;
  const mark = verdict === 'pass' || verdict === 'fail' ? verdict : 'inconclusive';
  const isMissed = checkVerdict(result, 'write-outage') === 'fail';
  const [end, worstEnd] = [ms > 0 ? Math.max(0.5, percent(ms, axis)) : 0, percent(worstMs, axis)];
  const worst = describeLoadWorstCase(result, ms);
  const figure = `${outageCell(result).value}${worst ? ` (${worst})` : ''}`;
  const picture = drawStrip(figure, axis, [
    markup`<rect class="bar worst" y="6" width="${worstEnd}%" height="14"/>`,
    markup`<rect class="bar ${isMissed ? 'missed' : ''}" y="6" width="${end}%" height="14"/>`,
    isOpen ? markup`<text x="${end}%" y="17">▶</text>` : NOTHING,
  ]);
  const name = hasReport ? markup`<a href="${encodePath(`${path}/report.html`)}">${scenario}</a>` : scenario;
  const tone = { pass: 'good', fail: 'bad', inconclusive: 'warn' }[mark];
  return markup`<div class="row run"><div class="name" title="${VERDICT_LABELS[verdict]}: ${title}"><b class="${tone}">${CHECK_MARK[mark]}</b> ${name}</div>
${picture}<div class="value ${isMissed ? 'bad' : ''}">${figure}</div>
${drawCount(lostCell(result), 'lost writes')}${drawCount(staleCell(result), 'second primary')}</div>\n`;
}

/** A phone has no heading above the count, and leaves out one that tells of no harm. */
function drawCount({ value, state, note }: Cell, name: string): Markup {
  return markup`<div class="count ${state || 'plain soft'}" title="${note}"><i>${name}: </i>${value}<i> ${note}</i></div>`;
}

function drawCompared({ label, ms, text }: { label: string; ms: number; text: string }, axis: Scale): Markup {
  const bar = markup`<rect class="compared" y="9" width="${percent(ms, axis)}%" height="6"/>`;
  return markup`<div class="row soft"><div class="name">${label}</div>${drawStrip(text, axis, [bar])}<div class="value">${text}</div></div>\n`;
}
