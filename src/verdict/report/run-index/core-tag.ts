/** The tag of the four faults that assert every promise: failover time, read-only behaviour, one primary and rewind. */
const CORE_TAG = 'core';

export function isCore({ tags }: { tags: readonly string[] }): boolean {
  return tags.includes(CORE_TAG);
}
