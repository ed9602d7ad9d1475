export interface Interval {
  fromMs: number;
  toMs: number;
}

/** The longest of some intervals, or null. */
export function longest<I extends Interval>(intervals: readonly I[]): I | null {
  let best: I | null = null;
  for (const interval of intervals) if (best === null || durationOf(interval) > durationOf(best)) best = interval;
  return best;
}

/** The length of an interval in ms. */
export function durationOf({ fromMs, toMs }: Interval): number {
  return toMs - fromMs;
}

/** How long two intervals overlap, in ms. */
export function overlapMs(one: Interval, other: Interval): number {
  return Math.max(0, Math.min(one.toMs, other.toMs) - Math.max(one.fromMs, other.fromMs));
}

/** The total length of several intervals in ms. */
export function totalOf(intervals: readonly Interval[]): number {
  return intervals.reduce((sum, interval) => sum + durationOf(interval), 0);
}
