/** The items of a shard such as `2/3`: every third, from the second on. */
export function ofShard<T>(items: readonly T[], shard = process.env['PATRONI_CHAOS_SHARD'] ?? '1/1'): T[] {
  const [index = 0, count = 0] = shard.split('/').map(Number);
  if (!(index >= 1 && index <= count)) throw new Error(`expected a shard such as 1/3, got ${shard}`);
  return items.filter((_item, position) => position % count === index - 1);
}
