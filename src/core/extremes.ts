/** As `Math.max(...values)`, which throws a RangeError from about 125,000 values on. */
export function findMax(values: readonly number[]): number {
  return values.reduce((most, value) => Math.max(most, value), -Infinity);
}

/** As `Math.min(...values)`, for a list of any length. */
export function findMin(values: readonly number[]): number {
  return values.reduce((least, value) => Math.min(least, value), Infinity);
}
