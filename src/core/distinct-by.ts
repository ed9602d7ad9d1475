/** Returns the first item for each key, in the order of the list. */
export function distinctBy<T>(items: readonly T[], key: (item: T) => string): T[] {
  return [...Map.groupBy(items, key).values()].flatMap((same) => same.slice(0, 1));
}
