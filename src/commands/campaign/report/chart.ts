import { formatBound, plural } from '../../../core/units.js';
import { encodePath, type Block } from '../../../verdict/report/document/model.js';
import { markup, NOTHING, type Markup } from '../../../verdict/report/html/escape.js';
import { formatLength } from '../../../verdict/report/lower-bounds.js';
import { ticksOf } from '../../../verdict/report/shape/window.js';
import { percent, strip, tickLabels } from '../../../verdict/report/svg/lane.js';
import { colorsFor } from '../../../verdict/report/terminal/text.js';
import { formatRange, formatStatistic, MEASURE_LABELS } from '../format-measures.js';
import { isBusy } from '../round.js';
import { PART_LABELS, shapeChart, type Bar, type Chart } from './bars.js';
import { drawChartLines, labelPart } from './chart-lines.js';
import type { Entry } from './entries.js';
import { drawDot } from './strip.js';
import { CALCULATED, formatWorstCase } from '../../../verdict/explain/load-outages.js';

const BAR_HEIGHT = 24;
const HEIGHT = 48;
const MARKDOWN_WIDTH = 80;

export const CHART_STYLE = `
:root{--other:#8d99aa;--detection:#2459c4;--election:#e0a100;--promotion:#13753d;--routing:#b04fb8;--client:#1b2330}
@media screen and (prefers-color-scheme:dark){:root{--detection:#5b8def;--promotion:#6fd297;--routing:#d68add;--client:#e5e9ef}}
.bars .row{display:grid;align-items:center;column-gap:14px;grid-template-columns:170px 1fr 150px;margin:4px 0}
.bars.one .row{grid-template-columns:1fr 150px}.bars.one .name{display:none}
.part{fill:var(--part);background:var(--part)}.key.part{background:var(--part)}
${['other', 'detection', 'election', 'promotion', 'routing', 'client'].map((name) => `.part.${name}{--part:var(--${name})}`).join('')}
.part.cut{--part:var(--detection)}.part.open{--part:var(--down);stroke:var(--down-line);stroke-dasharray:4 3}
.key.part.open{outline:1px dashed var(--down-line)}line.spread{stroke:var(--soft)}
.dot{fill:var(--soft);stroke:var(--panel)}.dot.fail{fill:var(--bad)}.dot.inconclusive{fill:var(--warn)}
circle.dot.busy{fill:var(--panel);stroke:var(--soft);stroke-width:1.5}circle.dot.busy.fail{stroke:var(--bad)}
a:focus .dot,.dot:hover{stroke:var(--ink);stroke-width:2}
.key.dot{background:var(--soft);border-radius:50%;width:9px;height:9px}.key.dot.busy{background:none;border:1.5px solid var(--soft)}
header #outage{padding:10px 16px;margin:12px 0}header #outage .legend{margin:4px 0 0}
.bars+.legend .item{display:inline-block;white-space:normal}
@media screen and (max-width:720px){.bars .row,.bars.one .row{grid-template-columns:1fr auto;margin-top:8px}
.bars .strip{grid-column:1/-1;grid-row:2}.bars .value{grid-column:2}.bars .axis{margin:0!important}}
`;

/** A stacked bar of the median outage for each entry, on one axis from zero, with its rounds and its limit. */
export function drawChart(entries: readonly Entry[]): Block {
  const chart = shapeChart(entries);
  if (!chart) return false;
  return [
    markup`<section id="outage">${drawPicture(chart)}</section>`,
    { draw: (width, colors) => drawChartLines(chart, width, colors) },
    { only: ['markdown'], blocks: { code: drawChartLines(chart, MARKDOWN_WIDTH, colorsFor(false)), language: 'text' } },
  ];
}

function drawPicture(chart: Chart): Markup {
  const { bars, toMs, parts } = chart;
  const axis = { fromMs: 0, toMs, ticks: ticksOf({ fromMs: 0, toMs }, 8) };
  const key = (kind: string, text: string): Markup =>
    markup`<span class="item"><span class="key ${kind}"></span> ${text}</span> `;
  const hasBusy = bars.some(({ dots }) => dots.some(({ round }) => isBusy(round)));
  const hasLimit = bars.some(({ limitMs = Infinity }) => limitMs < toMs);
  return markup`<div class="bars${bars.length === 1 ? ' one' : ''}">
${bars.map((bar) => drawRow(bar, axis))}
<div class="row axis"><div class="name"></div>${tickLabels(axis, 'seconds')}<div class="value"></div></div></div>
<p class="legend">${parts.map((name) => key(`part ${name}`, labelPart(name, chart)))}<br>${[
    markup`<span class="item">Each bar is the median.</span> `,
    key('dot', 'a round'),
    hasBusy ? key('dot busy', 'a round on a busy machine') : NOTHING,
    bars.some(({ worstMs }) => worstMs) ? markup`<span class="item">◇ at worst, ${CALCULATED}</span> ` : NOTHING,
    hasLimit ? key('limit', 'limit') : NOTHING,
  ]}</p>`;
}

function drawRow(bar: Bar, axis: { fromMs: number; toMs: number; ticks: readonly number[] }): Markup {
  const { name, parts, dots, distribution, limitMs, worstMs, campaign, main } = bar;
  const x = (ms: number): number => percent(ms, axis);
  const upright = (kind: string, ms: number): Markup =>
    markup`<line class="${kind}" x1="${x(ms)}%" x2="${x(ms)}%" y1="0" y2="100%"/>`;
  let fromMs = 0;
  const boxes = parts.map((part) => {
    const left = x(fromMs);
    fromMs += part.drawnMs;
    return markup`<rect class="part ${part.name}" x="${left}%" width="${(x(fromMs) - left).toFixed(3)}%" y="4"
height="${BAR_HEIGHT}"><title>${PART_LABELS[part.name]}: ${formatLength(part.ms, part.name === 'open')}</title></rect>`;
  });
  const y = HEIGHT - 10;
  const circles = dots.map((dot) => drawDot(dot, x(dot.ms), y, bar.isBaseline ? null : campaign.directory));
  const median = distribution ? formatStatistic(distribution, 'p50Ms') : 'no round counts';
  const shares = parts.map((part) => `${PART_LABELS[part.name]} ${formatLength(part.ms, part.name === 'open')}`);
  const picture = strip(HEIGHT, `${name || MEASURE_LABELS[main]}: median ${median}; ${shares.join(', ')}`, [
    ...axis.ticks.map((tick) => upright('grid', tick)),
    ...boxes,
    markup`<line class="spread" x1="${x(dots[0]?.ms ?? 0)}%" x2="${x(dots.at(-1)?.ms ?? 0)}%" y1="${y}" y2="${y}"/>`,
    limitMs !== undefined && limitMs < axis.toMs ? upright('limit', limitMs) : NOTHING,
    worstMs === undefined ? NOTHING : markup`<text x="${x(worstMs)}%" y="${y + 4}" text-anchor="middle">◇</text>`,
    ...circles,
  ]);
  const title = campaign.directory ? markup`<a href="${encodePath(campaign.directory)}/report.html">${name}</a>` : name;
  const remarks = [
    distribution && formatRange(distribution),
    worstMs !== undefined && formatWorstCase(worstMs),
    limitMs !== undefined && `limit ${formatBound(limitMs)}`,
  ];
  const about = main === 'harmlessCut' ? MEASURE_LABELS[main] : plural(dots.length, 'round');
  return markup`<div class="row"><div class="name"><b>${title}</b><small>${about}</small></div>${picture}
<div class="value"><b>${median}</b>${remarks.map((text) => (text ? markup`<small>${text}</small>` : NOTHING))}</div></div>
`;
}
