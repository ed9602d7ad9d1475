import { sectionOf } from '../../../../cluster/components/patroni/values.js';
import { ensure, Unreadable } from './syntax.js';
import { matchesWord } from '../../../../core/glob.js';

/** What the shell's tools make of a text. Each knows only its usual options, and throws Unreadable for others. */

export type Result = { code: number; output: string };

/** Stands for output that is not known, such as a date. A script that decides by it is unreadable. */
export const OPAQUE = '\ufffd';

export function printed(lines: readonly string[], code = 0): Result {
  return { code, output: lines.map((line) => `${line}\n`).join('') };
}

export function passIf(isTrue: boolean, otherwise = 1): Result {
  return printed([], isTrue ? 0 : otherwise);
}

export interface Options {
  operands: string[];
  has: (...names: string[]) => boolean;
  get: (...names: string[]) => string | undefined;
}

/** @param known The names of its options, with spaces between them, and `=` after each that takes a value. */
export function parseOptions(args: readonly string[], known: string): Options {
  const names = known.split(' ');
  const found = new Map<string, string>();
  const [operands, rest]: [string[], string[]] = [[], [...args]];
  for (let word; (word = rest.shift()) !== undefined;) {
    const [, long, short] = /^--([\w-]+)|^-(\w)/.exec(word) ?? [];
    const name = long ?? short;
    const tail = word.slice((long === undefined ? 1 : 3) + (name?.length ?? 0));
    if (name === undefined) operands.push(word);
    else if (names.includes(`${name}=`)) found.set(name, tail || (rest.shift() ?? ''));
    else {
      ensure(names.includes(name));
      found.set(name, '');
      if (tail !== '') rest.unshift(`-${tail}`);
    }
  }
  const get = (...some: string[]): string | undefined => found.get(some.find((one) => found.has(one)) ?? '');
  return { operands, get, has: (...some) => get(...some) !== undefined };
}

function linesIn(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function literal(text: string): string {
  return text.replaceAll(/[^\w\s]/g, '\\$&');
}

/** A pattern with many repetitions could take very long. */
function toRegExp(source: string, flags = ''): RegExp {
  if (/\)[*+{]|\[:|\\[<>Kd]/.test(source) || (source.match(/(?<!\\)[*+{]/g) ?? []).length > 3) throw new Unreadable();
  return new RegExp(source, flags);
}

export function matchesGlob(text: string, pattern: string): boolean {
  ensure(!(text + pattern).includes(OPAQUE) && !pattern.includes('[') && pattern.split('*').length <= 4);
  return matchesWord(text, pattern.replaceAll('\\', '\\\\'));
}

function grep(args: readonly string[], input: string): Result {
  const { operands, has, get } = parseOptions(args, 'q quiet s c v i E P F w x o e=');
  const [written, ...files] = has('e') ? [get('e'), ...operands] : operands;
  if (written === undefined || files.length > 0) throw new Unreadable();
  const basic = written.replaceAll(/\\?[|()+?{}]/g, (one) => (one.length === 1 ? `\\${one}` : one.slice(1)));
  const source = has('F') ? literal(written) : (has('E', 'P') ? written : basic).replaceAll('[:space:]', '\\s');
  const [before, after] = has('x') ? ['^', '$'] : has('w') ? ['(?<!\\w)', '(?!\\w)'] : ['', ''];
  const pattern = toRegExp(`${before}(?:${source})${after}`, has('i') ? 'gi' : 'g');
  const found = linesIn(input).filter((line) => (line.match(pattern) === null) === has('v'));
  const shown = has('o') ? found.flatMap((line) => line.match(pattern) ?? []) : found;
  return printed(has('q', 'quiet') ? [] : has('c') ? [String(found.length)] : shown, Number(found.length === 0));
}

/** `.role` or `.role == "primary"`. */
function jq(args: readonly string[], input: string): Result {
  const { operands, has } = parseOptions(args, 'r raw-output e exit-status');
  const [, path, wanted] = /^\.(role|(?:replication_)?state)(?: *== *"(\w+)")?$/.exec(operands.join(' ').trim()) ?? [];
  if (path === undefined || !/^(\{.*\})?$/.test(input.trim())) throw new Unreadable();
  // Releases differ in their exit code for no input.
  ensure(input.trim() !== '' || !has('e', 'exit-status'));
  if (input.trim() === '') return passIf(true);
  const found = sectionOf(JSON.parse(input))[path] ?? null;
  const value = wanted === undefined ? found : found === wanted;
  const text = typeof value === 'string' && has('r', 'raw-output') ? value : JSON.stringify(value);
  return printed([text], Number(has('e', 'exit-status') && (value === null || value === false)));
}

/** `{print $2}`, also after a pattern. */
function awk(args: readonly string[], input: string): Result {
  const { operands, get } = parseOptions(args, 'F=');
  const [, pattern = '', field] = /^(?:\/([^/]*)\/)? *\{ *print +\$([1-9]) *;? *\}$/.exec(operands.join(' ')) ?? [];
  const separator = get('F');
  if (field === undefined || (separator ?? ' ').length !== 1) throw new Unreadable();
  const fieldsOf = (line: string): string[] => (separator ? line.split(separator) : line.trim().split(/\s+/));
  const lines = linesIn(input).filter((line) => toRegExp(pattern).test(line));
  return printed(lines.map((line) => fieldsOf(line)[Number(field) - 1] ?? ''));
}

function cut(args: readonly string[], input: string): Result {
  const { operands, get } = parseOptions(args, 'd= f=');
  if (operands.length > 0 || !/^\d+$/.test(get('f') ?? '')) throw new Unreadable();
  const rows = linesIn(input).map((line) => line.split(get('d') ?? '\t'));
  return printed(rows.map((row) => row[row.length === 1 ? 0 : Number(get('f')) - 1] ?? ''));
}

function tr([option, set = '']: readonly string[], input: string): Result {
  const characters = set.replaceAll(/\[:(space|blank):\]/g, ' \t\n').replaceAll('\\n', '\n');
  if (option !== '-d' || /\[:|\w-\w/.test(characters)) throw new Unreadable();
  return { code: 0, output: input.replaceAll(/./gs, (one) => (characters.includes(one) ? '' : one)) };
}

/** A filter that is known with these arguments only. */
function only(pattern: RegExp, filter: (lines: string[]) => string[]): (typeof FILTERS)[string] {
  return (args, input) => {
    if (!pattern.test(args.join(' '))) throw new Unreadable();
    return printed(filter(linesIn(input)));
  };
}

export const FILTERS: Record<string, (args: readonly string[], input: string) => Result> = {
  grep,
  egrep: (args, input) => grep(['-E', ...args], input),
  jq,
  awk,
  cut,
  tr,
  wc: only(/^-l$/, (lines) => [String(lines.length)]),
  head: only(/^-(n ?)?1$/, (lines) => lines.slice(0, 1)),
  tail: only(/^-(n ?)?1$/, (lines) => lines.slice(-1)),
  xargs: only(/^$/, (lines) => [lines.join(' ').trim()]),
};

/** The signs of the difference with which each comparison holds. */
const SIGNS = new Map(Object.entries({ '-eq': '=', '-ne': '<>', '-gt': '>', '-ge': '>=', '-lt': '<', '-le': '<=' }));

/** The exit code of `test`, or of `[[`, which has patterns and takes an empty word for 0. */
export function test(words: readonly string[], isExtended: boolean): number {
  for (const joint of [/^(\|\||-o)$/, /^(&&|-a)$/]) {
    const at = words.findIndex((word) => joint.test(word));
    if (at < 0) continue;
    const codes = [words.slice(0, at), words.slice(at + 1)].map((some) =>
      some.length > 1 ? test(some, isExtended) : 2,
    );
    ensure(!codes.includes(2) && words[at]?.startsWith('-') !== isExtended);
    return joint.test('-o') ? Math.min(...codes) : Math.max(...codes);
  }
  const [a = '', operator = '', b = ''] = words;
  if (a === '!' && words.length > 1 && !/^[!=]?=$/.test(operator))
    return [1, 0, 2][test(words.slice(1), isExtended)] ?? 2;
  if (words.length < 2) return Number(a === '');
  if (words.length === 2 && /^-[nz]$/.test(a)) return Number((operator === '') === (a === '-n'));
  // An unquoted variable was empty.
  if (words.length === 2 && (SIGNS.has(a) || /^[!=]?=$/.test(a))) return 2;
  if (words.length !== 3) throw new Unreadable();
  if (/^[!=]?=$/.test(operator)) return Number((isExtended ? matchesGlob(a, b) : a === b) === (operator === '!='));
  if (operator === '=~' && isExtended) return Number(!toRegExp(b).test(a));
  const areNumbers = [a, b].every((one) => (isExtended ? /^(0*|[1-9]\d*)$/ : /^ *-?\d+ *$/).test(one));
  ensure(SIGNS.has(operator) && (areNumbers || !isExtended));
  return areNumbers ? Number(!SIGNS.get(operator)?.includes('<=>'.charAt(Math.sign(Number(a) - Number(b)) + 1))) : 2;
}
