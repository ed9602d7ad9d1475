import { formatBound, formatDuration } from '../../core/units.js';
import { encodePath } from '../../verdict/report/document/model.js';
import { count } from '../../verdict/report/format.js';
import { markup, NOTHING, type Markup } from '../../verdict/report/html/escape.js';
import { tickLabel, ticksOf } from '../../verdict/report/shape/window.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import { drillNamed } from '../drills/registry.js';
import type { DrillOutcome, Measure } from '../result.js';
import { measureOf, missesObjective, type DrillRow } from './drill-rows.js';
import { describeBriefly, describeDrill, formatDrillState, formatWithWorst } from './words.js';

/** The chart of all drills. Each state has a shape or a pattern of its own, so it needs no colour. */

/** In units of the viewBox, which are pixels on a wide screen. */
const X = { title: 22, bars: 376, barsEnd: 736, labelsEnd: 900, width: 1078 };
const [HEAD, ROW, COMPARED, FOOT, CHARACTER] = [26, 25, 16, 22, 7];
/** A longer title has the names of members in it. */
const LONGEST_TITLE = 56;

const COUNTS: readonly { kind: HarmKind; title: string; sign: string; x: number }[] = [
  { kind: 'loss', title: 'lost writes', sign: '●', x: 962 },
  { kind: 'split-brain', title: 'second primary', sign: '◆', x: X.width },
];

export const CHART_STYLE = `
.chart{overflow-x:auto}.chart>svg{width:100%;min-width:760px}.chart text{font-size:12.5px}
.chart .tick,.chart .compared text{font-size:11.5px;fill:var(--soft)}.chart a:hover text{text-decoration:underline}
.chart text.harm,.chart .compared text.harm{fill:var(--bad);font-weight:700}.chart .end{text-anchor:end}
.chart text.good{fill:var(--good)}.chart text.open{fill:var(--warn);font-weight:700}
.bar{fill:var(--accent)}.bar.worst{opacity:.3}.bar.harm{fill:url(#hatched);stroke:var(--bad)}
.bar.forced{fill:none;stroke:var(--soft);stroke-dasharray:3 2}.bar.compared{fill:var(--predicted-line)}
#hatched rect{fill:var(--bad-bg)}#hatched line{stroke:var(--bad);stroke-width:5}
.arrow{fill:var(--ink)}.limit{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:5 3}
@media print{.chart>svg{min-width:0}}
`;

/** The end of the axis. An outage that only the heal ended has no length of its own, so it stretches the axis little. */
export function axisMsOf(rows: readonly DrillRow[], rtoMs: number | null): number {
  const outages = rows.flatMap(({ drill, compared = [] }) =>
    [drill.measures, compared].flatMap((measures) => measureOf(measures, 'outage') ?? []),
  );
  const longest = (some: readonly Measure[]): number =>
    Math.max(1000, ...some.map(({ value, worstMs = value }) => worstMs));
  const endedMs = Math.max((rtoMs ?? 0) * 1.1, longest(outages.filter(({ lastsUntilHeal }) => !lastsUntilHeal)));
  return Math.max(endedMs, Math.min(longest(outages), 2 * endedMs));
}

type Scale = (ms: number) => number;

/** `comparison` names the second bar of a drill. */
export function drawDrills(rows: readonly DrillRow[], rtoMs: number | null, comparison: string): Markup {
  if (rows.length === 0) return NOTHING;
  const axisMs = axisMsOf(rows, rtoMs);
  const xOf: Scale = (ms) => Math.round(X.bars + Math.min(1, ms / axisMs) * (X.barsEnd - X.bars));
  const topOf = (index: number): number =>
    HEAD + rows.slice(0, index).reduce((sum, { compared }) => sum + ROW + (compared ? COMPARED : 0), 0);
  const bottom = topOf(rows.length);
  const ticks = ticksOf({ fromMs: 0, toMs: axisMs }, 7).map(
    (ms) => markup`<line class="grid" x1="${xOf(ms)}" x2="${xOf(ms)}" y1="${HEAD}" y2="${bottom}"/>
<text class="tick" x="${xOf(ms)}" y="${bottom + 16}" text-anchor="middle">${tickLabel(ms)}</text>`,
  );
  const limit =
    rtoMs === null
      ? NOTHING
      : markup`<line class="limit" x1="${xOf(rtoMs)}" x2="${xOf(rtoMs)}" y1="4" y2="${bottom}"/>
<text x="${xOf(rtoMs) + 6}" y="16" font-weight="650">RTO ${formatBound(rtoMs)}</text>`;
  const heads = COUNTS.map(({ title, x }) => markup`<text class="tick end" x="${x}" y="16">${title}</text>`);
  const drawn = rows.map(
    (row, index) => markup`<g transform="translate(0 ${topOf(index)})">${drawRow(row, xOf, comparison)}</g>\n`,
  );
  return markup`<div class="chart"><svg viewBox="0 0 ${X.width} ${bottom + FOOT}" role="group"
aria-label="The write outage of each drill, with its lost writes and those on a second primary">
<defs><pattern id="hatched" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
<rect width="6" height="6"/><line y2="6"/></pattern></defs>
<text class="tick end" x="${X.bars - 8}" y="16">writes down</text>${heads}${ticks}${limit}${drawn}</svg></div>
${legendOf(rows, comparison)}`;
}

function drawRow({ drill, compared }: DrillRow, xOf: Scale, comparison: string): Markup {
  const { name, title, state, run, measures } = drill;
  const { sign, tone } = signOf(drill);
  const label = title.length > LONGEST_TITLE ? drillNamed(name).title : title;
  const second =
    compared &&
    markup`<g class="compared" transform="translate(0 ${COMPARED})"><title>${name}, ${comparison}: ${describeCompared(compared)}</title>
<text class="end" x="${X.bars - 8}" y="17">${comparison}</text>${drawMeasures(compared, xOf, true)}</g>`;
  return markup`<line class="grid" x2="${X.width}"/><g><title>${name}: ${formatDrillState(state)}, ${describeDrill(drill)}</title>
<text class="${tone}" y="17">${sign}</text>
<a href="${encodePath(`${run}/report.html`)}"><text x="${X.title}" y="17">${label}</text></a>
${drawMeasures(measures, xOf, false)}</g>${second ?? null}`;
}

function signOf(drill: DrillOutcome): { sign: string; tone: string; meaning: string } {
  if (missesObjective(drill)) return { sign: '✗', tone: 'harm', meaning: 'misses an objective' };
  if (drill.state === 'harm') return { sign: '!', tone: 'open', meaning: 'has a finding that affects no objective' };
  if (drill.state === 'passed') return { sign: '✓', tone: 'good', meaning: 'passed' };
  return { sign: '?', tone: 'open', meaning: 'has no result' };
}

/** The bar of an outage with its length and any harm that has no place of its own, and then the counts of writes. */
function drawMeasures(measures: readonly Measure[], xOf: Scale, isCompared: boolean): Markup {
  const outage = measureOf(measures, 'outage');
  const end = xOf(outage?.value ?? 0);
  const worstEnd = xOf(outage?.worstMs ?? outage?.value ?? 0);
  const labelX = worstEnd + (outage?.lastsUntilHeal ? 16 : 6);
  const length = outage ? `${formatLength(outage)}${outage.isForced ? ', forced' : ''}` : 'unknown';
  const [other] = otherHarms(measures).map(describeBriefly);
  const fits = other !== undefined && labelX + (length.length + other.length + 3) * CHARACTER <= X.labelsEnd;
  const counts = COUNTS.map(({ kind, sign, x }) => {
    const one = measureOf(measures, kind);
    if (one?.erased && !one.value)
      return markup`<text class="open end" x="${x}" y="17"><title>${one.text}</title>only direct</text>`;
    if (!one?.value) return markup`<text class="tick end" x="${x}" y="17">${one ? '0' : '?'}</text>`;
    const amount = one.unit === 'writes' ? count(one.value) : '';
    return markup`<text class="end ${one.isHarm ? 'harm' : ''}" x="${x}" y="17">${sign} ${amount}${one.isForced ? ', forced' : ''}</text>`;
  });
  return markup`${outage?.value ? drawBar(outage, end, isCompared) : null}${isCompared ? null : drawWorst(end, worstEnd)}
<text class="halo ${outage?.isHarm ? 'harm' : ''}" x="${labelX}" y="17">${length}</text>
${fits ? markup`<text class="halo harm end" x="${X.labelsEnd}" y="17">${other}</text>` : null}${counts}`;
}

/** The chart has no room for "until the heal". */
function formatLength(outage: Measure): string {
  return (outage.lastsUntilHeal || outage.isHealed) && !outage.unended
    ? `at least ${formatDuration(outage.value)}`
    : formatWithWorst(outage);
}

function drawWorst(from: number, to: number): Markup | null {
  return to > from ? markup`<rect class="bar worst" x="${from}" y="6" width="${to - from}" height="14"/>` : null;
}

function drawBar(outage: Measure, end: number, isCompared: boolean): Markup {
  const [y, height] = isCompared ? [10, 6] : [6, 14];
  const arrow = outage.lastsUntilHeal ? markup`<path class="arrow" d="M${end + 2} 7l9 6l-9 6z"/>` : null;
  return markup`<rect class="bar ${isCompared ? 'compared' : styleOf(outage)}" x="${X.bars}" y="${y}"
width="${Math.max(2, end - X.bars)}" height="${height}"/>${arrow}`;
}

function styleOf({ isHarm, isForced }: Measure): 'harm' | 'forced' | 'within' {
  if (isHarm) return 'harm';
  return isForced ? 'forced' : 'within';
}

function otherHarms(measures: readonly Measure[]): Measure[] {
  return measures.filter(({ kind, isHarm }) => isHarm && kind !== 'outage' && !COUNTS.some((one) => one.kind === kind));
}

/** "25.8 s; lost: 3 writes" */
export function describeCompared(measures: readonly Measure[]): string {
  const counts = COUNTS.flatMap(({ kind }) => measureOf(measures, kind) ?? []).filter(({ value }) => value > 0);
  const harms = [...counts, ...otherHarms(measures)].map(
    (one) => describeBriefly(one) + (one.isForced ? ', forced' : ''),
  );
  return [measureOf(measures, 'outage')?.short ?? 'unknown', ...new Set(harms)].join('; ');
}

/** Only what the chart has. */
function legendOf(rows: readonly DrillRow[], comparison: string): Markup {
  const outages = rows.flatMap(({ drill }) => measureOf(drill.measures, 'outage') ?? []).filter(({ value }) => value);
  const styles = new Set<string>(outages.map(styleOf));
  if (rows.some(({ compared }) => compared)) styles.add('compared');
  if (outages.some(({ worstMs }) => worstMs !== undefined)) styles.add('worst');
  const meanings = {
    within: 'write outage',
    worst: 'with the worst timing',
    harm: 'too long',
    forced: 'forced on purpose, and not part of the verdict',
    compared: comparison,
  };
  const bars = Object.entries(meanings).map(([style, meaning]) => {
    const [y, height] = style === 'compared' ? [4, 5] : [1, 10];
    return styles.has(style)
      ? markup`<span class="item"><svg class="sample" width="22" height="12"><rect class="bar ${style}" x="1" y="${y}"
width="20" height="${height}"/></svg> ${meaning}</span> `
      : null;
  });
  const signs = new Set([
    ...(outages.some(({ lastsUntilHeal }) => lastsUntilHeal) ? ['▶ lasts until a person acts'] : []),
    ...rows.map(({ drill }) => signOf(drill)).map(({ sign, meaning }) => `${sign} ${meaning}`),
  ]);
  return markup`<p class="legend">${bars}${[...signs].map((text) => markup`<span class="item">${text}</span> `)}</p>`;
}
