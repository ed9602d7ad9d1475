import { PHASES } from '../../../verdict/model/phases.js';
import type { Round } from '../campaign.js';
import { MEASURE_LABELS } from '../format-measures.js';
import { findOutageLimitMs } from '../limits.js';
import { measured } from '../measures.js';
import type { Entry } from './entries.js';

/** What the chart of a campaign shows, apart from its form. */

/** The parts of an outage in their order, as a DBA would name them. */
export const PART_LABELS = {
  other: 'outside a failover',
  detection: 'leader key expires or is released',
  election: 'election',
  promotion: 'promotion',
  routing: 'proxy or address follows',
  client: 'clients reconnect',
  open: 'did not end by itself',
  cut: MEASURE_LABELS.harmlessCut,
} as const;

export type PartName = keyof typeof PART_LABELS;

export interface Bar extends Entry {
  /** Their sum is the median. */
  parts: { name: PartName; ms: number }[];
  dots: { round: Round; ms: number; isLowerBound: boolean }[];
  limitMs: number | undefined;
}

export interface Chart {
  bars: Bar[];
  /** The end of the axis, which begins at zero. */
  toMs: number;
  /** The parts that some bar has. */
  parts: PartName[];
}

/** Undefined if no round counts, or if none has anything to draw. */
export function shapeChart(entries: readonly Entry[]): Chart | undefined {
  const bars = entries.map(shapeBar);
  const longestMs = Math.max(0, ...bars.flatMap(({ dots }) => dots.map(({ ms }) => ms)));
  if (longestMs === 0) return undefined;
  // A limit far beyond the outages would squeeze the bars. It is then only written beside them.
  const limitsMs = bars.flatMap(({ limitMs }) => limitMs ?? []).filter((ms) => ms <= 3 * longestMs);
  const names = new Set(bars.flatMap(({ parts }) => parts.map(({ name }) => name)));
  return {
    bars,
    toMs: 1.03 * Math.max(100, longestMs, ...limitsMs),
    parts: (Object.keys(PART_LABELS) as PartName[]).filter((name) => names.has(name)),
  };
}

function shapeBar(entry: Entry): Bar {
  const { cell, main, distribution } = entry;
  const dots = cell.rounds
    .flatMap((round) => {
      const found = round.leftOut === null && measured(round, main);
      return found ? { round, ms: found.measuredMs, isLowerBound: found.isLowerBound === true } : [];
    })
    .sort((a, b) => a.ms - b.ms);
  const limitMs = main === 'writeOutage' ? findOutageLimitMs([cell]) : undefined;
  if (!distribution) return { ...entry, parts: [], dots, limitMs };
  const whole = main === 'harmlessCut' ? 'cut' : distribution.lowerBounds?.includes('p50Ms') && 'open';
  // The medians of the phases would not add up to the median outage. The phases of the middle rounds do.
  const middle = dots.slice(Math.floor((dots.length - 1) / 2), Math.floor(dots.length / 2) + 1).map(splitOutage);
  const parts: Bar['parts'] = whole
    ? [{ name: whole, ms: distribution.p50Ms }]
    : (Object.keys(PART_LABELS) as PartName[]).map((name) => ({
        name,
        ms: middle.reduce((sum, one) => sum + (one[name] ?? 0), 0) / middle.length,
      }));
  return { ...entry, parts: parts.filter(({ ms }) => ms > 0), dots, limitMs };
}

/** The last write before a fault precedes it by up to this long. That is no part of its own. */
const PACING_MS = 250;

/** The phases end with the outage, but begin at the fault, after which writes may go on for a while. */
function splitOutage({ round, ms }: Bar['dots'][number]): Partial<Record<PartName, number>> {
  const parts: Partial<Record<PartName, number>> = {};
  let leftMs = ms;
  for (const name of PHASES.filter((one) => one !== 'rejoin').toReversed()) {
    parts[name] = Math.min(leftMs, round.phases[name]?.measuredMs ?? 0);
    leftMs -= parts[name];
  }
  if (leftMs > PACING_MS || !parts.detection) return { ...parts, other: leftMs };
  return { ...parts, detection: parts.detection + leftMs };
}
