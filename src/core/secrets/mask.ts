import { HIDDEN } from './hidden.js';
import { findInUrl, findSecrets, maskPasswords, maskUrl, type FoundSecret } from './places.js';

/** The values that this process knows to be secret, and the two functions that mask a field of text. */

/** Words, a number or a path, which a message of Patroni or of ours may have by chance. */
const ORDINARY = /^(?:.{0,5}|[A-Z]?[a-z]{1,12}(?:[_. -][a-z]{1,12})*|[\d.:]+|\.{0,2}\/[\w./-]*)$/s;
/** A shorter value of a variable, such as a port, occurs everywhere by chance. */
const SHORTEST_PRIVATE = 6;
/** The characters at which a shell, or a parser of URLs or of connection strings, splits a password. */
const SEPARATOR = /[\s/\\@:?#&%=,;$'"`|<>()]+/;
const SHORTEST_PART = 5;
/** What a program may have left of a password that it has split or shortened. */
const FRAGMENT = /[A-Za-z\d][\w.+~-]{4,}[A-Za-z\d]/g;
const PLAIN_FRAGMENT = /[A-Za-z\d]{6,}/g;
/** A word such as PostgreSQL or PASSWORD, which a password and a message may both have. */
const WORD = /^(?:[A-Z]+|(?=.*[a-z]{4})[A-Za-z]+)$/;
const COMMON_NAMES = ['postgres', 'patroni', 'localhost', '127.0.0.1', '0.0.0.0'];

/** For each value, whether it is a secret. The others are hidden only in what a user's program prints. */
const known = new Map<string, boolean>();
let names = new Set(COMMON_NAMES);
let patterns: { message: RegExp; output: RegExp; secrets: string } | undefined;

/** Remembers a password, a token or a key. Returns the text that stands for it. */
export function rememberSecret(value: string): string {
  // A program prints a key line by line, and a token without its "Bearer".
  for (const part of value.split(/\n|^(?:Bearer|Basic|Token) /)) remember(part.trim(), true);
  const isPath = value.startsWith('/') && ORDINARY.test(value);
  for (const part of isPath ? [] : value.split(SEPARATOR)) if (part.length >= SHORTEST_PART) remember(part, false);
  return HIDDEN;
}

/** Remembers a text that we cannot read, such as the value of a variable, and the passwords that it shows. */
export function rememberPrivate(value: string): string {
  rememberFound(findSecrets(value));
  rememberLines(value);
  return HIDDEN;
}

/** Remembers the passwords of a text and the values of its queries. Returns the text without them. */
export function rememberPasswords(text: string): string {
  rememberFound(findSecrets(text));
  return maskPasswords(text);
}

/** The same for a text that is one URL. */
export function rememberUrl(url: string): string {
  rememberFound(findInUrl(url));
  return maskUrl(url);
}

/** A program repeats a part of a URL as it was written, or decoded. */
function rememberFound(found: readonly FoundSecret[]): void {
  for (const { value, isPassword } of found)
    for (const form of [value, decodeValue(value), decodeValue(value.replaceAll('+', '%2B'))])
      if (isPassword) rememberSecret(form);
      else rememberLines(form);
}

/** Unlike decodeURIComponent, it accepts a % that begins no code. */
function decodeValue(value: string): string {
  return new URLSearchParams(`value=${value.replaceAll('&', '%26')}`).get('value') ?? value;
}

function rememberLines(value: string): void {
  for (const line of value.split('\n')) if (line.trim().length >= SHORTEST_PRIVATE) remember(line.trim(), false);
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
  return maskPasswords(maskValues(text)).replace(PLAIN_FRAGMENT, (one) => (WORD.test(one) ? one : hideFragment(one)));
}

/** Masks what a user's program has printed or answered. It may repeat anything that it was given. */
export function maskOutput(text: string): string {
  // A shell's trace is a copy of the command.
  const untraced = text.replaceAll(/^(\++ (?:[\w./-]+ )?)(?=\S).*/gm, `$1${HIDDEN}`);
  const { output } = (patterns ??= compile());
  // A part of a password comes after its place, which would otherwise count as hidden already.
  const placed = maskPasswords(untraced.replace(output, (one) => (isPart(one) ? one : HIDDEN)));
  return placed.replace(output, HIDDEN).replace(FRAGMENT, hideFragment).replace(PLAIN_FRAGMENT, hideFragment);
}

function isPart(text: string): boolean {
  return known.get(text) === false && (patterns ??= compile()).secrets.includes(text);
}

function hideFragment(text: string): string {
  const isOfSecret = (patterns ??= compile()).secrets.includes(text) && !ORDINARY.test(text) && !isInName(text);
  return isOfSecret ? HIDDEN : text;
}

function isInName(text: string): boolean {
  return names.values().some((name) => name.includes(text));
}

function compile(): NonNullable<typeof patterns> {
  const values = [...known.keys()].filter((value) => !isInName(value));
  const unusual = values.filter((value) => known.get(value) === true && !ORDINARY.test(value));
  return { message: matchAny(unusual), output: matchAny(values), secrets: unusual.join('\n') };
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
