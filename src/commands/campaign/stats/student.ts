import type { ConfidenceInterval } from './quantile.js';
import { invertTail } from './rank-sum.js';

/** P(T > t) of Student's distribution for t ≥ 0 and whole degrees of freedom (Abramowitz and Stegun 26.7.3, 26.7.4). */
export function studentTail(t: number, freedom: number): number {
  const angle = Math.atan(t / Math.sqrt(freedom));
  const isOdd = freedom % 2 === 1;
  let term = isOdd ? Math.cos(angle) : 1;
  let sum = 0;
  for (let power = isOdd ? 1 : 0; power <= freedom - 2; power += 2) {
    sum += term;
    term *= (Math.cos(angle) ** 2 * (power + 1)) / (power + 2);
  }
  const within = isOdd ? (2 / Math.PI) * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
  return (1 - within) / 2;
}

/** A sample and the weight of its mean: 1 for differences, or 1 and −1 for two samples. */
export interface Term {
  values: readonly number[];
  weight: number;
}

/**
 * The weighted sum of the samples' means, with Student's interval. The smallest sample gives the degrees of freedom,
 * which errs on the wide side. Null if a sample has no spread to tell.
 */
export function estimateByMeans(
  terms: readonly Term[],
  tail: number,
): { estimate: number; interval: ConfidenceInterval; p: number } | null {
  const freedom = Math.min(...terms.map(({ values }) => values.length)) - 1;
  if (freedom < 1) return null;
  let [estimate, variance] = [0, 0];
  for (const { values, weight } of terms) {
    const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
    const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
    estimate += weight * mean;
    variance += (weight ** 2 * squares) / (values.length - 1) / values.length;
  }
  const error = Math.sqrt(variance);
  const margin = error * invertTail((t) => studentTail(t, freedom), tail);
  const p = estimate === 0 ? 1 : 2 * studentTail(Math.abs(estimate) / error, freedom);
  return { estimate, interval: { low: estimate - margin, high: estimate + margin }, p };
}
