/**
 * As `list.filter`, for lists of up to millions of events. An array that grows is copied again and again, and the
 * garbage collector then takes longer than the judge.
 */
export function filtered<T>(list: readonly T[], isKept: (item: T) => boolean): T[] {
  const kept = new Array<T>(list.length);
  let count = 0;
  for (const item of list) if (isKept(item)) kept[count++] = item;
  kept.length = count;
  return kept;
}
