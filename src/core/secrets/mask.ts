import { HIDDEN } from './hidden.js';
import { maskPasswords } from './places.js';

/** The values that this process knows to be secret, and the two functions that mask a field of text. */

/** Words, a number or a path, which a message of Patroni or of ours may have by chance. */
const ORDINARY = /^(?:.{0,5}|[A-Z]?[a-z]{1,12}(?:[_. -][a-z]{1,12})*|[\d.:]+|\.{0,2}\/[\w./-]*)$/s;
/** A shorter value of a variable, such as a port, occurs everywhere by chance. */
const SHORTEST_PRIVATE = 6;
const COMMON_NAMES = ['postgres', 'patroni', 'localhost', '127.0.0.1', '0.0.0.0'];

/** For each value, whether it is a secret. The others are hidden only in what a user's program prints. */
const known = new Map<string, boolean>();
let names = new Set(COMMON_NAMES);
let patterns: { message: RegExp; output: RegExp } | undefined;

/** Remembers a password, a token or a key. Returns the text that stands for it. */
export function rememberSecret(value: string): string {
  // A program prints a key line by line, and a token without its "Bearer".
  for (const part of value.split(/\n|^(?:Bearer|Basic|Token) /)) remember(part.trim(), true);
  return HIDDEN;
}

/** Remembers a text that we cannot read, such as the value of a variable, and the passwords that it shows. */
export function rememberPrivate(value: string): string {
  maskPasswords(value, rememberSecret);
  for (const line of value.split('\n')) if (line.trim().length >= SHORTEST_PRIVATE) remember(line.trim(), false);
  return HIDDEN;
}

function remember(value: string, isSecret: boolean): void {
  if (!/\w/.test(value) || value.includes(HIDDEN) || known.get(value) === true || known.get(value) === isSecret) return;
  known.set(value, isSecret);
  patterns = undefined;
}

/** The judge finds a cluster's nodes by their names, so a name is never hidden by its value alone. */
export function keepNames(more: Iterable<string>): void {
  names = names.union(new Set(more));
  patterns = undefined;
}

/** For tests, which share a process. */
export function forgetSecrets(): void {
  known.clear();
  [names, patterns] = [new Set(COMMON_NAMES), undefined];
}

/** Hides only the known secrets, for a text whose form has to stay, such as a name or JSON. */
export function maskValues(text: string): string {
  return text.replace((patterns ??= compile()).message, HIDDEN);
}

/**
 * Masks a text of ours, or of a program whose messages the judge reads. A known secret that is an ordinary word stays
 * outside a login or a field: the password `leader` must not change "promoted self to leader".
 */
export function maskMessage(text: string): string {
  return maskPasswords(maskValues(text));
}

/** Masks what a user's program has printed or answered. It may repeat anything that it was given. */
export function maskOutput(text: string): string {
  // A shell's trace is a copy of the command.
  const untraced = text.replaceAll(/^(\++ (?:[\w./-]+ )?)(?=\S).*/gm, `$1${HIDDEN}`);
  return maskPasswords(untraced.replace((patterns ??= compile()).output, HIDDEN));
}

function compile(): NonNullable<typeof patterns> {
  const values = [...known.keys()].filter((value) => !names.values().some((name) => name.includes(value)));
  const unusual = values.filter((value) => known.get(value) === true && !ORDINARY.test(value));
  return { message: matchAny(unusual), output: matchAny(values) };
}

/** A stand-in matches too, so that no secret is found inside it. */
function matchAny(values: readonly string[]): RegExp {
  const sources = [...new Set(values.flatMap(listEncodings))]
    .toSorted((a, b) => b.length - a.length)
    .map((one) => (ORDINARY.test(one) ? `(?<![A-Za-z\\d])${RegExp.escape(one)}(?![A-Za-z\\d])` : RegExp.escape(one)));
  return new RegExp([RegExp.escape(HIDDEN), ...sources].join('|'), 'g');
}

function listEncodings(value: string): string[] {
  const json = JSON.stringify(value).slice(1, -1);
  const inUrl = encodeURIComponent(value.toWellFormed());
  return [value, inUrl, json, json.replaceAll('/', '\\/'), value.replaceAll('&', '&amp;')];
}
