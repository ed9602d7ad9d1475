import { HIDDEN } from './hidden.js';

/** The secrets that this process was given. `core/output.ts` hides them in every file and message. */

/** A word, a host, a number or a path, as a message may have it without having taken it from a setting. */
export const ORDINARY = /^(?:.{0,5}|[A-Z]?[a-z_. -]+|[\d.:]+|\.{0,2}\/[\w./-]*)$/s;
/** A shorter value occurs by chance in what a command prints. */
const SHORTEST_ECHO = 4;
/** So much of a secret is recognized in a text that was cut short. */
const SHORTEST_START = 8;
const CUT = String.raw`[^\s"'<]*?(?=…|\.\.\.)`;

export interface KnownSecret {
  value: string;
  /** The text before it, such as `password=`. */
  before: string;
  /** No text has it by chance. Any other secret is hidden only after `before`, and in the output of a command. */
  isUnique: boolean;
}

const secrets = new Map<string, KnownSecret>();
const names = new Set<string>();
let patterns: { message: RegExp | null; output: RegExp | null } | undefined;

export function rememberSecret(secret: KnownSecret): void {
  const key = JSON.stringify(secret);
  if (secret.value.trim() === '' || secret.value.includes(HIDDEN) || secrets.has(key)) return;
  secrets.set(key, secret);
  patterns = undefined;
}

/** The judge finds a cluster's nodes by their names, so a name is never hidden by its value alone. */
export function rememberNames(more: Iterable<string>): void {
  for (const name of more) names.add(name);
  patterns = undefined;
}

/** For tests, which share a process. */
export function forgetSecrets(): void {
  secrets.clear();
  names.clear();
  patterns = undefined;
}

/** Hides the known secrets in a text, also where JSON, YAML, HTML, Markdown, a URL or a shell has escaped them. */
export function hideKnown(text: string): string {
  const { message } = (patterns ??= compile());
  return message ? text.replace(message, HIDDEN) : text;
}

/** As `hideKnown`, for what a user's command has printed. There a secret is hidden even if it is an ordinary word. */
export function hideKnownInOutput(text: string): string {
  const { output } = (patterns ??= compile());
  return output ? hideKnown(text).replace(output, HIDDEN) : hideKnown(text);
}

function compile(): NonNullable<typeof patterns> {
  const all = [...secrets.values()].toSorted((a, b) => b.value.length - a.value.length);
  const isName = (value: string): boolean => [...names].some((name) => name.includes(value));
  const inMessages = all.flatMap(({ value, before, isUnique }) => {
    const source = matchEscaped(value);
    if (!isUnique || isName(value))
      return before === '' ? [] : `${source}(?<=${matchEscaped(before)}${source})(?![A-Za-z\\d])`;
    return value.length > SHORTEST_START ? [source, matchEscaped(value.slice(0, SHORTEST_START)) + CUT] : source;
  });
  const inOutput = all
    .filter(({ value }) => value.length >= SHORTEST_ECHO && !isName(value))
    .map(({ value }) => `(?<![A-Za-z\\d])${matchEscaped(value)}(?![A-Za-z\\d])`);
  return { message: matchAny(inMessages), output: matchAny(inOutput) };
}

/** A stand-in matches too, so that no secret is found inside it. */
function matchAny(sources: readonly string[]): RegExp | null {
  return sources.length === 0 ? null : new RegExp(['\\[hidden\\]', ...new Set(sources)].join('|'), 'g');
}

function matchEscaped(text: string): string {
  return text.replaceAll(/\s+|[^A-Za-z\d]/gu, (character) => {
    if (/\s/.test(character)) return String.raw`(?:\s|\\{1,4}[nrt]|%20|\+)+`;
    const literal = RegExp.escape(character);
    const inUrl = Buffer.from(character).toString('hex').replaceAll(/../g, '%$&');
    const one = String.raw`(?:\\{0,7}${literal}|&#?\w{2,6};|${inUrl}|${inUrl.toUpperCase()}|(?:\\{1,4}u[\da-f]{4}){1,2})`;
    // A shell writes a quote as '\'', and SQL, YAML and CSV double it.
    return /['"]/.test(character) ? `${one}(?:\\\\{0,4}${one}){0,3}` : one;
  });
}
