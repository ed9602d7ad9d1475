/** A first word that is no identifier. These names of settings and programs stay in lower case. */
const FIRST_WORD = /^(?!ttl|fsync|etcd|systemd|keepalived)[a-z]+(?=[ ,:])/;

/** The text with a capital and a full stop. One of `names` at its start keeps its spelling. */
export function sentence(text: string, names: readonly string[] = []): string {
  const begun = text.replace(FIRST_WORD, (word) => (names.includes(word) ? word : capitalize(word)));
  return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** "a", "a and b", "a, b and c", each once. */
export function formatList(items: readonly string[]): string {
  const names = [...new Set(items)];
  if (names.length < 2) return names[0] ?? '';
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}
