/** The text with a capital and a full stop. One of `names` at its start keeps its spelling. */
export function sentence(text: string, names: readonly string[] = []): string {
  const begun = text.replace(/^[a-z]{2,}(?= )/, (word) =>
    names.includes(word) ? word : word.charAt(0).toUpperCase() + word.slice(1),
  );
  return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}

/** "patroni1", "patroni1 and patroni2", "a, b and c". */
export function formatList(names: readonly string[]): string {
  if (names.length < 2) return names[0] ?? '';
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}
