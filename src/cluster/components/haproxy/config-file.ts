/** A haproxy.cfg of the user, as sections, lines and words. */

/** A line that says something: its words, without quotes and comments. */
export interface ConfigLine {
  /** From 1. */
  number: number;
  words: readonly string[];
}

export interface ConfigSection {
  /** listen, frontend, backend, defaults, global … */
  kind: string;
  name: string;
  /** The `defaults` section that it names. */
  from?: string;
  number: number;
  lines: ConfigLine[];
}

/** The keywords that begin a section (HAProxy's configuration manual, 2.1 and on). */
const SECTIONS = new Set(
  (
    'global defaults listen frontend backend resolvers peers userlist mailers program cache ring http-errors ' +
    'log-forward log-profile fcgi-app crt-store acme traces healthcheck'
  ).split(' '),
);

/** The words of a line as they are written, with quotes and backslashes, without its comment. */
export function tokensOf(line: string): string[] {
  const tokens = line.match(/#.*|(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^\s#"'\\])+/g) ?? [];
  const comment = tokens.findIndex((token) => token.startsWith('#'));
  return comment < 0 ? tokens : tokens.slice(0, comment);
}

/** A word as HAProxy takes it, but without any quote. */
export function unquoted(token: string): string {
  return token
    .replace(/\\(x[\da-fA-F]{2}|.)/g, (_all, code: string) =>
      code.length > 1 ? String.fromCharCode(Number(`0${code}`)) : code,
    )
    .replace(/["']/g, '');
}

/** `type` in a `healthcheck` section is read as the `option` that it stands for. */
function wordsOf(line: string, section: ConfigSection | undefined): string[] {
  const tokens = tokensOf(line);
  if (section?.kind === 'healthcheck' && tokens[0] === 'type') tokens[0] = 'option';
  // The line ends of a raw request decide whether it is whole. Single quotes keep their backslashes.
  const withLineEnds = (token: string): string =>
    token.replace(/'[^']*'|\\./g, (part) => ({ '\\r': '\r', '\\n': '\n' })[part] ?? part);
  return (tokens[0] === 'tcp-check' ? tokens.map(withLineEnds) : tokens).map(unquoted);
}

const MOST_TEXTS = 64;
const parsedTexts = new Map<string, ConfigSection[]>();

/** Parses a text. Callers share the result for a recent text, and must not change it. */
export function sectionsOf(text: string): ConfigSection[] {
  const sections = parsedTexts.get(text) ?? parseSections(text);
  if (parsedTexts.size > MOST_TEXTS) parsedTexts.clear();
  parsedTexts.set(text, sections);
  return sections;
}

/** Makes a function of a parsed file compute its result once. */
export function cacheByFile<File extends object, Result>(compute: (file: File) => Result): (file: File) => Result {
  const results = new WeakMap<File, Result>();
  return (file) => {
    if (!results.has(file)) results.set(file, compute(file));
    return results.get(file) as Result;
  };
}

function parseSections(text: string): ConfigSection[] {
  const sections: ConfigSection[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const words = wordsOf(line, sections.at(-1));
    const [first = '', name = ''] = words;
    const from = after(words, 'from');
    if (SECTIONS.has(first))
      sections.push({ kind: first, name, number: index + 1, lines: [], ...(from === undefined ? {} : { from }) });
    else if (words.length > 0) sections.at(-1)?.lines.push({ number: index + 1, words });
  }
  return sections;
}

/**
 * The `defaults` that a section inherits, the strongest last: the one that it names, or the last one before it. A
 * `defaults` inherits only from one that it names.
 */
const listDefaults = cacheByFile((all: readonly ConfigSection[]) => all.filter(({ kind }) => kind === 'defaults'));

function defaultsOf(sections: readonly ConfigSection[], section: ConfigSection): ConfigSection[] {
  const before = listDefaults(sections).filter(({ number }) => number < section.number);
  const { from, kind } = section;
  const last = kind === 'defaults' ? undefined : before.at(-1);
  const found = from === undefined ? last : before.findLast(({ name }) => name === from);
  return found ? [...defaultsOf(sections, found), found] : [];
}

/** A section after the `defaults` that it inherits. */
export function scopeOf(section: ConfigSection, all: readonly ConfigSection[]): ConfigSection[] {
  return [...defaultsOf(all, section), section];
}

/** Where the check of a server with these options stands: a `healthcheck` section overrules its proxy (manual, 12.9). */
export function scopeOfCheck(
  section: ConfigSection,
  all: readonly ConfigSection[],
  options: readonly string[],
): ConfigSection[] {
  const wanted = after(options, 'healthcheck');
  const named = wanted !== undefined && all.find(({ kind, name }) => kind === 'healthcheck' && name === wanted);
  return named ? [named] : scopeOf(section, all);
}

/** The words after `option` that choose the kind of check. The last such line holds. */
export function checkOptionIn(scope: readonly ConfigSection[]): string[] {
  return valuesOf(scope, 'option').findLast(([name = '']) => /(chk|-check)$/.test(name)) ?? [];
}

/** The options of the last `connect` among the rules of a check. */
export function connectIn(scope: readonly ConfigSection[]): string[] | undefined {
  return valuesOf(scope, checkOptionIn(scope)[0] === 'tcp-check' ? 'tcp-check' : 'http-check', 'connect').at(-1);
}

/** What follows a keyword, for each of its lines. */
export function valuesOf(sections: readonly ConfigSection[], ...keyword: string[]): string[][] {
  return sections.flatMap(({ lines }) =>
    lines
      .filter(({ words }) => keyword.every((word, index) => words[index] === word))
      .map(({ words }) => words.slice(keyword.length)),
  );
}

/** The value of an option. */
export function after(words: readonly string[], word: string): string | undefined {
  const index = words.indexOf(word);
  return index < 0 ? undefined : words[index + 1];
}
