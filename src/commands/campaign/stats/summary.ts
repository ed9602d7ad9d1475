import { STATISTICS, type Distribution, type Statistic } from '../campaign.js';
import type { Sample } from './compare.js';
import { quantile, quantileInterval, type ConfidenceInterval } from './quantile.js';

export type Summary = Omit<Distribution, 'measure' | 'predicted' | 'outside'>;

const QUANTILES: Readonly<Record<Statistic, number>> = { minMs: 0, p50Ms: 0.5, p95Ms: 0.95, maxMs: 1 };
/** Stands for a value that may be as large as any. Interpolating between two infinities would give NaN. */
const UNBOUNDED = Number.MAX_SAFE_INTEGER;

/** The statistics of some lengths; null without any. A statistic is exact if no lower bound among them can raise it. */
export function summarize(samples: readonly Omit<Sample, 'key'>[]): Summary | null {
  if (samples.length === 0) return null;
  const least = samples.map(({ value }) => value);
  const most = samples.map(({ value, isLowerBound }) => (isLowerBound ? UNBOUNDED : value));
  const compute = (name: Statistic, values = least): number => quantile(values, QUANTILES[name]) ?? 0;
  const enclose = (name: Statistic): ConfidenceInterval => {
    const { high } = quantileInterval(most, QUANTILES[name]);
    return { low: quantileInterval(least, QUANTILES[name]).low, high: high === UNBOUNDED ? null : high };
  };
  const lowerBounds = STATISTICS.filter((name) => compute(name, most) !== compute(name));
  return {
    n: samples.length,
    minMs: compute('minMs'),
    p50Ms: compute('p50Ms'),
    p50Interval: enclose('p50Ms'),
    p95Ms: compute('p95Ms'),
    p95Interval: enclose('p95Ms'),
    maxMs: compute('maxMs'),
    ...(lowerBounds.length > 0 && { lowerBounds }),
  };
}
