import { PHASES } from '../../../verdict/model/phases.js';
import type { Round } from '../campaign.js';
import { MEASURE_LABELS } from '../format-measures.js';
import { findOutageLimitMs } from '../limits.js';
import { measured } from '../measures.js';
import { summarize, type Summary } from '../stats/summary.js';
import { addBaseline, listGroups, type Entry } from './entries.js';
import { findWorstMs } from '../failed-outage.js';

/** What the chart of a campaign shows, apart from its form. */

/** The parts of an outage in their order, as a DBA would name them. */
export const PART_LABELS = {
  other: 'outside a failover',
  detection: MEASURE_LABELS.detection,
  election: MEASURE_LABELS.election,
  promotion: MEASURE_LABELS.promotion,
  routing: MEASURE_LABELS.routing,
  client: MEASURE_LABELS.client,
  open: 'did not end by itself',
  cut: MEASURE_LABELS.harmlessCut,
} as const;

export type PartName = keyof typeof PART_LABELS;

export interface Bar extends Entry {
  /** `ms` is the median of a part. Medians need not add up, so it is drawn as `drawnMs`, whose sum is the median outage. */
  parts: { name: PartName; ms: number; drawnMs: number }[];
  dots: { round: Round; ms: number; isLowerBound: boolean }[];
  limitMs: number | undefined;
  /** The worst case that was compared with the limit. */
  worstMs: number | undefined;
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
  const bars = addGroups(entries.flatMap(addBaseline)).map(shapeBar);
  const longestMs = Math.max(0, ...bars.flatMap(({ dots }) => dots.map(({ ms }) => ms)));
  if (longestMs === 0) return undefined;
  // A limit far beyond the outages would squeeze the bars. It is then only written beside them.
  const limitsMs = bars.flatMap(({ limitMs }) => limitMs ?? []).filter((ms) => ms <= 3 * longestMs);
  const names = new Set(bars.flatMap(({ parts }) => parts.map(({ name }) => name)));
  return {
    bars,
    toMs: 1.03 * Math.max(100, longestMs, ...limitsMs, ...bars.map(({ worstMs = 0 }) => worstMs)),
    parts: (Object.keys(PART_LABELS) as PartName[]).filter((name) => names.has(name)),
  };
}

/** The groups of a single entry get bars below its own. Those of several entries would hide their comparison. */
function addGroups(entries: readonly Entry[]): readonly Entry[] {
  const [only, other] = entries;
  const groups = only && !other ? listGroups(only) : [];
  return only && groups.length > 0 ? [{ ...only, name: 'all rounds' }, ...groups] : entries;
}

function listDots({ cell, main }: Entry): Bar['dots'] {
  return cell.rounds
    .flatMap((round) => {
      const found = round.leftOut === null && measured(round, main);
      return found ? { round, ms: found.measuredMs, isLowerBound: found.isLowerBound === true } : [];
    })
    .sort((a, b) => a.ms - b.ms);
}

function shapeBar(entry: Entry): Bar {
  const { cell, main, distribution } = entry;
  const limitMs = main === 'writeOutage' ? findOutageLimitMs([cell]) : undefined;
  const worstMs = main === 'writeOutage' ? findWorstMs(cell, distribution) : undefined;
  const bar = { ...entry, dots: listDots(entry), limitMs, worstMs };
  if (!distribution?.p50Ms) return { ...bar, parts: [] };
  const { p50Ms, lowerBounds } = distribution;
  const medians = summarizeParts(entry).flatMap(({ name, summary }) =>
    summary.p50Ms > 0 ? { name, ms: summary.p50Ms } : [],
  );
  const sumMs = medians.reduce((sum, { ms }) => sum + ms, 0);
  const whole = main === 'harmlessCut' ? 'cut' : lowerBounds?.includes('p50Ms') ? 'open' : sumMs === 0 && 'other';
  if (whole) return { ...bar, parts: [{ name: whole, ms: p50Ms, drawnMs: p50Ms }] };
  return { ...bar, parts: medians.map((part) => ({ ...part, drawnMs: (part.ms * p50Ms) / sumMs })) };
}

/** The parts of the outages that ended by themselves. The chart and the table of statistics both show these. */
export function summarizeParts(entry: Entry): { name: PartName; summary: Summary }[] {
  const ended = entry.main === 'harmlessCut' ? [] : listDots(entry).filter(({ isLowerBound }) => !isLowerBound);
  const rounds = ended.map(splitOutage);
  return (Object.keys(PART_LABELS) as PartName[]).flatMap((name) => {
    const summary = summarize(rounds.map((parts) => ({ value: parts[name] ?? 0 })));
    return summary && summary.maxMs > 0 ? { name, summary } : [];
  });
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
