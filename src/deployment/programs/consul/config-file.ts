/** Consul reads HCL 1, of which JSON is nearly a subset: `:` stands for `=`, and commas are optional. */

const TOKEN = /\s+|(?:#|\/\/).*|\/\*[^]*?\*\/|(<<-?(\w+)\r?\n[^]*?^\s*\2\s*$|"(?:\\.|[^"\\])*"|[\w.+-]+|[^])/gm;
const PUNCTUATION = /^[^\w"]$/;

/**
 * Returns the values of a configuration by their paths, such as `performance.raft_multiplier`, without their quotes.
 * The last item of a list stands for it. Undefined for a text that is neither HCL nor JSON.
 */
export function parseConsulFile(text: string): Map<string, string> | undefined {
  const tokens = [...text.matchAll(TOKEN)].flatMap(([, token]) => token ?? []).reverse();
  const values = new Map<string, string>();
  const take = (...wanted: string[]): boolean => wanted.includes(tokens.at(-1) ?? '') && tokens.pop() !== undefined;
  const takeWord = (): string | undefined =>
    PUNCTUATION.test(tokens.at(-1) ?? '') ? undefined : tokens.pop()?.replace(/^"([^]*)"$/, '$1');

  const readUntil = (isOver: () => boolean, read: () => boolean): boolean => {
    while (!isOver()) if (!take(',') && !read()) return false;
    return true;
  };
  const readEntry = (parent: readonly string[]): boolean => {
    const key = takeWord();
    if (key === undefined) return false;
    const path = [...parent, key.toLowerCase()];
    // The labels of a block are further keys.
    return take('=', ':') || tokens.at(-1) === '{' ? readValue(path) : readEntry(path);
  };
  const readValue = (path: readonly string[]): boolean => {
    if (take('{'))
      return readUntil(
        () => take('}'),
        () => readEntry(path),
      );
    if (take('['))
      return readUntil(
        () => take(']'),
        () => readValue(path),
      );
    const word = takeWord();
    if (word !== undefined) values.set(path.join('.'), word);
    return word !== undefined;
  };

  const isWhole = readUntil(
    () => tokens.length === 0,
    () => (tokens.at(-1) === '{' ? readValue([]) : readEntry([])),
  );
  return isWhole ? values : undefined;
}
