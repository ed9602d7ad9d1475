import { formatBound, formatEstimate, type DurationRange } from '../../../core/units.js';
import type { FailoverTimings, MilestoneName, PhaseTiming } from '../../measure/results.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { ticksOf } from '../shape/window.js';
import { phaseBounds, duration, PHASE_LABELS, PHASE_NAMES } from '../format.js';
import { formatMoment, nameAxis, type PageClock } from '../clock.js';
import { percent, strip, tickLabels } from './lane.js';
import { formatLength } from '../lower-bounds.js';
import { PHASES, type PhaseName } from '../../model/phases.js';
import { CALCULATED, formatWorstCase } from '../../explain/load-outages.js';

/** The milestones at the ends of each phase. The rejoin has only T9: it begins its own duration earlier. */
const ENDS: Readonly<Record<PhaseName, readonly [MilestoneName, ...MilestoneName[]]>> = {
  detection: ['T0', 'T3'],
  election: ['T3', 'T4'],
  promotion: ['T4', 'T6'],
  routing: ['T6', 'T7'],
  client: ['T7', 'T8'],
  rejoin: ['T9'],
};

interface Row {
  name: string;
  /** The milestones at its ends. */
  milestones: readonly MilestoneName[];
  text: string;
  timing: PhaseTiming;
  /** Bounds of the duration; `off` is the uncertainty as text: "± 17 ms". */
  between: DurationRange;
  off: string;
  fromMs: number;
  whole: boolean;
  /** The scenario's limit for this duration. */
  limitMs?: number | undefined;
  /** The worst case that was compared with it. */
  worstMs?: number | undefined;
  /** It did not end by itself. */
  isLowerBound: boolean;
}

/** What did not end by itself. */
export interface OpenParts {
  isOutageOpen: boolean;
  phases: readonly PhaseName[];
}

type Judged = Pick<Row, 'limitMs' | 'worstMs'>;

interface Scale {
  fromMs: number;
  toMs: number;
  ticks: readonly number[];
}

/** The outage with its phases below, each at its start on the page's clock. */
export function waterfall(timings: FailoverTimings, judged: Judged, open: OpenParts, clock: PageClock): Markup {
  const { limitMs, worstMs } = judged;
  const rows = [...wholeOutage(timings, judged, open.isOutageOpen), ...phaseRows(timings, open.phases)];
  if (rows.length === 0) return markup`<p class="empty">There was no failover to break down into phases.</p>`;
  const firstMs = Math.min(...rows.map((row) => row.fromMs));
  const originMs = timings.milestones.T0?.atMs ?? firstMs;
  const ends = rows.map((row) => row.fromMs + Math.max(row.timing.measuredMs, row.worstMs ?? 0));
  const limitAtMs = (timings.writeOutage?.fromMs ?? NaN) + (limitMs ?? NaN);
  // A limit far beyond the outage would squeeze the phases. It is then only written beside the bar.
  const isLimitDrawn = limitAtMs - originMs <= 2 * (Math.max(...ends) - originMs);
  if (isLimitDrawn) ends.push(limitAtMs);
  const axis = {
    fromMs: Math.min(originMs, firstMs),
    toMs: originMs + Math.max(1, (Math.max(...ends) - originMs) * 1.02),
  };
  const scale: Scale = { ...axis, ticks: ticksOf(axis, 9, clock.zeroMs) };
  const labels = tickLabels({ ...scale, clock }, nameAxis(clock));
  return markup`<div class="waterfall">
${rows.map((row) => rowMarkup(row, scale, sourcesOf(timings, row.milestones, clock)))}
<div class="row"><div class="name"></div>${labels}<div class="value"></div></div>
</div>
<p class="legend"><span class="item"><span class="key measured"></span> measured</span> ${worstMs === undefined ? NOTHING : WORST_KEY}<span class="item"><span
class="key whisker"></span> uncertainty</span> ${isLimitDrawn ? LIMIT_KEY : NOTHING}· ${nameAxis(clock)}</p>`;
}

const WORST_KEY = markup`<span class="item"><span class="key measured worst"></span> at worst, ${CALCULATED}</span> `;
const LIMIT_KEY = markup`<span class="item"><span class="key limit"></span> limit</span> `;

function wholeOutage(timings: FailoverTimings, judged: Judged, isLowerBound: boolean): Row[] {
  const { writeOutage, writeOutageMs, writeOutageBetween: between } = timings;
  if (writeOutage === null) return [];
  const timing: PhaseTiming = {
    measuredMs: writeOutageMs ?? writeOutage.toMs - writeOutage.fromMs,
    uncertaintyMs: 0,
  };
  return [
    {
      name: 'writes down',
      text: isLowerBound ? 'they did not come back by themselves' : 'T1–T8 · last write → first write',
      milestones: ['T1', 'T8'],
      timing,
      between: between ?? phaseBounds(timing),
      off: between && !isLowerBound ? `(the cluster itself ${formatEstimate(between)})` : '',
      fromMs: writeOutage.fromMs,
      whole: true,
      ...judged,
      isLowerBound,
    },
  ];
}

/**
 * Phases adjoin: each starts where the previous one ends, since the judge moves milestones that overtook each other.
 */
function phaseRows(timings: FailoverTimings, healed: readonly PhaseName[]): Row[] {
  const rows: Row[] = [];
  let follows: number | undefined;
  for (const name of PHASES) {
    const timing = timings.phases[name];
    if (!timing) {
      follows = undefined;
      continue;
    }
    const end = name === 'rejoin' ? timings.milestones.T9?.atMs : undefined;
    const ends = ENDS[name];
    const start = timings.milestones[ends[0]]?.atMs;
    const fromMs = end === undefined ? (follows ?? start ?? 0) : end - timing.measuredMs;
    const span = name === 'rejoin' ? 'heal–T9' : ends.join('–');
    rows.push({
      name: PHASE_NAMES[name],
      text: `${span} · ${PHASE_LABELS[name]}`,
      milestones: ends,
      timing,
      between: phaseBounds(timing),
      off: `± ${duration(timing.uncertaintyMs)}`,
      fromMs,
      whole: false,
      isLowerBound: healed.includes(name),
    });
    follows = fromMs + timing.measuredMs;
  }
  return rows;
}

function sourcesOf({ milestones }: FailoverTimings, names: readonly MilestoneName[], clock: PageClock): string {
  const seen = names.flatMap((name) => {
    const milestone = milestones[name];
    return milestone
      ? [
          `${name} at ${formatMoment(milestone.atMs, clock)} ± ${duration(milestone.uncertaintyMs)} by ${milestone.source}, ` +
            `event #${milestone.event}`,
        ]
      : [];
  });
  return seen.join('; ');
}

function rowMarkup(row: Row, scale: Scale, sources: string): Markup {
  const { name, text, timing, between, off, whole, limitMs, worstMs } = row;
  const length = formatLength(timing.measuredMs, row.isLowerBound);
  const lines = [`${name}: ${length} ${off}`, `Seen: ${sources}`];
  const picture = strip(34, lines.join('. '), drawing(row, scale, lines.join('\n')));
  const limit =
    limitMs === undefined
      ? NOTHING
      : markup` <b class="${(worstMs ?? between.minMs) > limitMs ? 'fail' : 'soft'}">limit ${formatBound(limitMs)}</b>`;
  const tip = lines.map((line) => markup`<span>${line}</span>`);
  return markup`<div class="row${whole ? ' whole' : ''}" tabindex="0">${[
    markup`<div class="name"><b>${name}</b><small>${text}</small></div>${picture}`,
    markup`<div class="value"><b>${length}</b>${limit}<small>${worstMs === undefined ? '' : formatWorstCase(worstMs)}</small></div>`,
    markup`<div class="tip">${tip}</div>`,
  ]}</div>
`;
}

function drawing(row: Row, { ticks, ...axis }: Scale, title: string): Markup[] {
  const { timing, between, fromMs, limitMs = Infinity, worstMs } = row;
  const state = between.minMs > limitMs ? 'longer' : '';
  const x = (ms: number) => percent(fromMs + ms, axis);
  const span = (from: number, to: number) => Math.max(0.3, x(to) - x(from));
  const { measuredMs } = timing;
  const upright = (ms: number) => markup`<line class="whisker" x1="${x(ms)}%" x2="${x(ms)}%" y1="12" y2="22"/>`;
  return [
    markup`<title>${title}</title>`,
    ...ticks.map(
      (tick) => markup`<line class="grid" x1="${percent(tick, axis)}%" x2="${percent(tick, axis)}%" y1="0" y2="100%"/>`,
    ),
    worstMs === undefined
      ? NOTHING
      : markup`<rect class="measured worst ${worstMs > limitMs ? 'longer' : ''}" x="${x(0)}%"
width="${span(0, worstMs)}%" y="10" height="14" rx="2"/>`,
    markup`<rect class="measured ${state}" x="${x(0)}%"
width="${span(0, measuredMs)}%" y="10" height="14" rx="2"/>`,
    markup`<line class="whisker" x1="${x(between.minMs)}%" x2="${x(between.maxMs)}%" y1="17" y2="17"/>`,
    upright(between.minMs),
    upright(between.maxMs),
    x(limitMs) > 0 && x(limitMs) < 100
      ? markup`<line class="limit" x1="${x(limitMs)}%" x2="${x(limitMs)}%" y1="0" y2="100%"/>`
      : NOTHING,
  ];
}
