/** The distinct nodes of a list's items, in order of first appearance. */
export function distinctNodes<T>(list: readonly T[], nodeOf: (item: T) => string | null | undefined): string[] {
  const nodes = new Set<string>();
  // Most items have the node of the one before them.
  let last: string | null | undefined;
  for (const item of list) {
    const node = nodeOf(item);
    if (node !== last && node !== null && node !== undefined) nodes.add(node);
    last = node;
  }
  return [...nodes];
}
