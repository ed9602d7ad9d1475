import { CONFIDENCE, excludesZero } from './quantile.js';
import { shiftOf, type Shift } from './shift.js';
import { estimateBySignedRanks } from './signed-rank.js';
import { estimateByMeans, type Term } from './student.js';

/** A measurement, and what it has in common with its partner on the other side. */
export interface Sample {
  key: string;
  value: number;
  /** The true value may be larger by any amount. */
  isLowerBound?: true | undefined;
}

/** Two sets of rounds that differ only in what is being compared. */
export interface Sides {
  before: readonly Sample[];
  after: readonly Sample[];
}

/** With fewer pairs, their spread says too little. */
const LEAST_PAIRS = 4;

/**
 * The shift from `before` to `after`. Its interval is one of `comparisons` that all hold together with 95 % confidence
 * (Bonferroni). The numbers of rounds alone choose the method, so the values cannot choose a kind one.
 * A side with a lower bound can only be shown to be the larger one: any other shift has no interval.
 * Null where no stratum has values on both sides.
 */
export function compareRounds(strata: readonly Sides[], comparisons = 1): Shift | null {
  const shift = estimateShift(strata, comparisons);
  const isOpen = (side: keyof Sides): boolean => strata.some((one) => one[side].some((value) => value.isLowerBound));
  if (!shift || !(isOpen('before') || isOpen('after'))) return shift;
  const holds = excludesZero(shift.interval) && !isOpen(shift.estimate > 0 ? 'before' : 'after');
  return { ...shift, ...(!holds && { interval: { low: null, high: null }, p: null }), hasLowerBounds: true };
}

function estimateShift(strata: readonly Sides[], comparisons: number): Shift | null {
  const confidence = 1 - (1 - CONFIDENCE) / comparisons;
  const tail = (1 - confidence) / 2;
  const values = strata
    .map(({ before, after }) => ({ before: before.map(({ value }) => value), after: after.map(({ value }) => value) }))
    .filter(({ before, after }) => before.length > 0 && after.length > 0);
  const differences = strata.flatMap(subtractPartners);
  const most = values.reduce((sum, { before, after }) => sum + Math.min(before.length, after.length), 0);
  const isMatched = differences.length >= LEAST_PAIRS && 2 * differences.length >= most;
  const bySigns = isMatched ? estimateBySignedRanks(differences, tail) : null;
  if (bySigns) return { ...bySigns, method: 'signed-rank', pairs: differences.length };
  const byRanks = shiftOf(values, confidence);
  if (!byRanks || (byRanks.interval.low !== null && !isMatched)) return byRanks;
  // Ranks are too coarse for four or five pairs, or for a share of the risk. Means are not.
  if (shiftOf(values)?.interval.low === null) return byRanks;
  const ofSides = values.flatMap(({ before, after }): Term[] => [
    { values: after, weight: 1 / values.length },
    { values: before, weight: -1 / values.length },
  ]);
  const byMeans = estimateByMeans(isMatched ? [{ values: differences, weight: 1 }] : ofSides, tail);
  return byMeans ? { ...byMeans, method: 'student', ...(isMatched && { pairs: differences.length }) } : byRanks;
}

function subtractPartners({ before, after }: Sides): number[] {
  const partners = new Map(before.map(({ key, value }) => [key, value]));
  return after.flatMap(({ key, value }) => (partners.has(key) ? [value - (partners.get(key) ?? 0)] : []));
}
