/** The largest group of items with the same key; the first of several. */
export function findMostFrequent<T>(items: readonly T[], key: (item: T) => string): T[] {
  return [...Map.groupBy(items, key).values()].sort((a, b) => b.length - a.length)[0] ?? [];
}
