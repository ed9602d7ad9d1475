import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import type { SourceLine } from '../../cluster/source/origin.js';
import { locateLine, splitLines, type Launch, type SourceFile } from '../../cluster/source/source.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import { isValue } from '../../core/secrets/places.js';
import { shownPath } from '../../core/shown-path.js';
import { OMITTED, type RecordedFile, type RecordedLine } from '../../scenario/file/configuration-record.js';
import type { Input } from './input.js';

/** A line or a value as the user has written it. */
interface Written extends SourceLine {
  name?: string;
  text: string;
}

const WORD = /[^\s=,]+/g;
const KEYWORD = /^\[?[a-z][a-z_.-]*(?:\d{1,2}[a-z_.-]*)?\]?$|^[A-Z][A-Z_]*$|^(?:[A-Z][a-z]+)+$/;
const QUANTITY = /^-?\d{1,6}(?:\.\d+)?(?:[um]?s|min|[mhd]|[kKMGT]B?|B)?$/;
/** Nothing after such a word is kept, or goes into a line's sum. */
const MAY_BE_SECRET = /pass|pwd|secret|token|key|auth|cookie|credential|sign|salt|pin\b/i;
/** Even a number may be a secret after these. */
const TAKES_ANYTHING = /command|cmd|script|callback|notify|exec|bootstrap$|env$|hdr|header|send|body|set-var|tags\./i;

/**
 * Returns the user's files in a form that can be published and compared. It keeps keywords, quantities, and the words
 * of `published`, a text that the reports have anyway. Any other word is omitted.
 */
export function recordFiles({ imported, stackFile }: Partial<Input>, published: string): RecordedFile[] {
  const known = new Set(published.split(/[\s=,"']+/));
  const { launches = [], dynamic, configCommands = [] } = imported?.source ?? {};
  const commands = configCommands.map((one) => ({ ...one, text: one.words.join(' ') }));
  const all = [
    ...(stackFile ? [readFile('stack', stackFile)] : []),
    ...launches.flatMap(readLaunch),
    ...(dynamic ? [readFile('patroni', dynamic)] : []),
    { program: 'patroni', name: 'commands', lines: commands },
  ];
  const files = all
    .filter(({ lines }) => lines.length > 0)
    .map((file) => ({ ...file, lines: file.lines.map((line) => recordLine(line, known)) }));
  // Several hosts can have the same file.
  return [...new Map(files.map((file) => [JSON.stringify(file), file])).values()];
}

/** Records a file that no program is started with, such as a proxy's unit. It keeps only keywords and quantities. */
export function recordOtherFile(file: SourceFile): RecordedFile {
  const { lines, ...named } = readFile('stack', file);
  return { ...named, lines: lines.map((line) => recordLine(line, new Set())) };
}

/** Returns the lines that would be recorded of a file, with all their words and without their places. Never store them. */
export function listWrittenLines(file: SourceFile): string[][] {
  return readFile('', file).lines.map(({ name = '', text }) => [name, text]);
}

type WrittenFile = Omit<RecordedFile, 'lines'> & { lines: readonly Written[] };

function readLaunch({ program, files, env, args = [] }: Launch): WrittenFile[] {
  const variables = env.map(({ file, line, name, value }) => ({ path: file, line, name, text: value }));
  return [
    ...files.map((file) => readFile(program, file)),
    { program, name: 'environment', lines: variables },
    { program, name: 'arguments', lines: args.slice(0, 1).map((one) => ({ ...one, text: joinWords(args) })) },
  ];
}

function joinWords(words: readonly { text: string }[]): string {
  return words.map(({ text }) => text).join(' ');
}

function readFile(program: string, file: SourceFile): WrittenFile {
  return { program, name: basename(file.path), lines: readYaml(file) ?? readLines(file) };
}

function readYaml(file: SourceFile): Written[] | undefined {
  const yaml = tryPyYaml(file.text);
  // A line of another format can pass for YAML, but its key then has spaces.
  if (!yaml || !isMapping(yaml.value) || Object.keys(yaml.value).some((key) => /\s/.test(key))) return undefined;
  const flatten = (value: unknown, path: string[], names: string[]): Written[] => {
    if (Array.isArray(value)) return value.flatMap((item, index) => flatten(item, [...path, String(index)], names));
    if (isMapping(value))
      return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key], [...names, key]));
    const name = names.map((key) => (/\s/.test(key) ? OMITTED : key)).join('.');
    return [{ ...locateLine(file, yaml.at(path).line), name, text: String(value) }];
  };
  return flatten(yaml.value, [], []);
}

function readLines(file: SourceFile): Written[] {
  const lines: Written[] = [];
  for (const { text, ...place } of splitLines(file)) {
    const code = text.replace(/^\s*[;!].*|(?:^|\s)#.*/s, '').trim();
    const last = lines.at(-1);
    if (last?.text.endsWith('\\')) last.text = `${last.text.slice(0, -1)} ${code}`;
    else if (code !== '') lines.push({ ...place, text: code });
  }
  return lines;
}

function recordLine({ path, line, name, text }: Written, known: ReadonlySet<string>): RecordedLine {
  const words = cutSecret(text.replaceAll(/\s+/g, ' ').trim(), name);
  const isOpen = TAKES_ANYTHING.test(name ?? words);
  const shown = words.replaceAll(WORD, (word, offset: number) => {
    const isKeyword = name === undefined && offset === 0 && KEYWORD.test(word);
    const isSwitch = /^(?:true|false|on|off|yes|no|null|[{}])$/i.test(word);
    return isKeyword || isSwitch || known.has(word) || (!isOpen && QUANTITY.test(word)) ? word : OMITTED;
  });
  const sum = createHash('sha256').update(words).digest('hex').slice(0, 2);
  return { at: `${shownPath(path)}:${line}`, ...(name !== undefined && { name }), text: shown, sum };
}

/** Omits all that follows the name of a secret. */
function cutSecret(text: string, name = ''): string {
  if (MAY_BE_SECRET.test(name) && isValue(text)) return OMITTED;
  const named = [...text.matchAll(WORD)].find(([word]) => MAY_BE_SECRET.test(word));
  if (!named) return text;
  // The word may be the secret itself, as in a URL with a login.
  const kept = named.index === 0 && name === '' && KEYWORD.test(named[0]) ? `${named[0]} ` : text.slice(0, named.index);
  return kept + OMITTED;
}
