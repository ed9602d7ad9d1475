import { formatBound } from '../../../core/units.js';
import { findEndlessWait, findLoadWorstCase } from '../../explain/load-outages.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { encodePath, type Block } from '../document/model.js';
import { checkVerdict, CHECK_MARK, duration, VERDICT_LABELS } from '../format.js';
import { markup, type Markup } from '../html/escape.js';
import { tickLabel, ticksOf } from '../shape/window.js';
import { WORST_FIRST } from '../../checks/fold.js';
import { lostCell, outageCell, staleCell } from './cells.js';
import type { Row } from './run-index.js';

/** The chart of many runs. Each state has a shape or a pattern of its own, so it needs no colour. */

/** A second, thin bar for some scenarios, by their names: the outage after a fix, or on the last game day. */
export interface Comparison {
  label: string;
  bars: ReadonlyMap<string, { ms: number; text: string }>;
}

/** In units of the viewBox, which are pixels on a wide screen. */
const X = { name: 22, bars: 250, barsEnd: 680, lost: 962, width: 1078 };
const [HEAD, ROW, COMPARED, FOOT] = [26, 25, 16, 22];

export const CHART_STYLE = `
.costs{overflow-x:auto}.costs>svg{width:100%;min-width:760px}.costs text{font-size:12.5px}
.costs .tick{font-size:11.5px;fill:var(--soft)}.costs a:hover text{text-decoration:underline}.costs .end{text-anchor:end}
.costs text.bad{fill:var(--bad);font-weight:700}.costs text.good{fill:var(--good)}.costs text.warn{fill:var(--warn);font-weight:700}
.costs .bar{fill:var(--accent)}.costs .worst{opacity:.3}.costs .missed{fill:url(#hatched);stroke:var(--bad)}
.costs .compared{fill:var(--predicted-line)}#hatched rect{fill:var(--bad-bg)}#hatched line{stroke:var(--bad);stroke-width:5}
.costs .arrow{fill:var(--ink)}.costs .limit{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:5 3}
@media print{.costs>svg{min-width:0}#overview{break-inside:avoid}}
`;

const LEGEND =
  'A bar is the write outage, and its pale end the worst timing of the timers. Hatched: too long. ▶ It did not end by itself.';

interface Bar {
  row: Row;
  ms: number;
  worstMs: number;
  isOpen: boolean;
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
  const xOf = (ms: number): number => Math.round(X.bars + Math.min(1, ms / axisMs) * (X.barsEnd - X.bars));
  let bottom = HEAD;
  const drawn = bars.map((bar) => {
    const [top, other] = [bottom, comparison?.bars.get(bar.row.result.scenario)];
    bottom += ROW + (other ? COMPARED : 0);
    const second =
      other &&
      markup`<text class="tick end" x="${X.bars - 8}" y="33">${comparison?.label ?? ''}</text>
<rect class="compared" x="${X.bars}" y="26" width="${xOf(other.ms) - X.bars}" height="6"/>
<text class="tick halo" x="${xOf(other.ms) + 6}" y="33">${other.text}</text>`;
    return markup`<g transform="translate(0 ${top})">${drawRow(bar, xOf)}${second ?? null}</g>\n`;
  });
  const ticks = ticksOf({ fromMs: 0, toMs: axisMs }, 7).map(
    (ms) => markup`<line class="grid" x1="${xOf(ms)}" x2="${xOf(ms)}" y1="${HEAD}" y2="${bottom}"/>
<text class="tick" x="${xOf(ms)}" y="${bottom + 16}" text-anchor="middle">${tickLabel(ms)}</text>`,
  );
  const limit =
    rtoMs === undefined || otherLimits.length > 0
      ? null
      : markup`<line class="limit" x1="${xOf(rtoMs)}" x2="${xOf(rtoMs)}" y1="4" y2="${bottom}"/>
<text x="${xOf(rtoMs) + 6}" y="16" font-weight="650">RTO ${formatBound(rtoMs)}</text>`;
  return markup`<div class="costs"><svg viewBox="0 0 ${X.width} ${bottom + FOOT}" role="group"
aria-label="The write outage of each failure, with its lost writes and those on a second primary">
<defs><pattern id="hatched" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
<rect width="6" height="6"/><line y2="6"/></pattern></defs>
<text class="tick end" x="${X.bars - 8}" y="16">writes down</text><text class="tick end" x="${X.lost}" y="16">lost writes</text>
<text class="tick end" x="${X.width}" y="16">second primary</text>${ticks}${limit}${drawn}</svg></div>
<p class="legend">${LEGEND}</p>`;
}

function drawRow({ row: { result, path, hasReport }, ms, worstMs, isOpen }: Bar, xOf: (ms: number) => number): Markup {
  const { verdict, scenario, title } = result;
  const mark = verdict === 'pass' || verdict === 'fail' ? verdict : 'inconclusive';
  const isMissed = checkVerdict(result, 'write-outage') === 'fail';
  const [end, worstEnd] = [xOf(ms), xOf(worstMs)];
  const worst = findEndlessWait(result) ? 'no end' : duration(worstMs) !== duration(ms) && duration(worstMs);
  const name = markup`<text x="${X.name}" y="17">${scenario}</text>`;
  const counts = [[lostCell(result), X.lost] as const, [staleCell(result), X.width] as const].map(
    ([{ value, state, note }, x]) =>
      markup`<text class="end ${state || 'tick'}" x="${x}" y="17"><title>${note}</title>${value}</text>`,
  );
  return markup`<title>${VERDICT_LABELS[verdict]}: ${title}</title><line class="grid" x2="${X.width}"/>
<text class="${{ pass: 'good', fail: 'bad', inconclusive: 'warn' }[mark]}" y="17">${CHECK_MARK[mark]}</text>
${hasReport ? markup`<a href="${encodePath(`${path}/report.html`)}">${name}</a>` : name}
<rect class="bar ${isMissed ? 'missed' : ''}" x="${X.bars}" y="6" width="${ms > 0 ? Math.max(2, end - X.bars) : 0}" height="14"/>
<rect class="bar worst" x="${end}" y="6" width="${worstEnd - end}" height="14"/>
${isOpen ? markup`<path class="arrow" d="M${worstEnd + 2} 7l9 6l-9 6z"/>` : null}
<text class="halo ${isMissed ? 'bad' : ''}" x="${worstEnd + (isOpen ? 16 : 6)}" y="17">${outageCell(result).value}${worst ? ` (${worst} at worst)` : ''}</text>${counts}`;
}
