import { UsageError } from '../../core/errors.js';
import { nearestTo } from '../../core/nearest-path.js';
import { readProgramText } from '../../core/user-text.js';
import { describeOtherSource } from './foreign-files.js';
import { fillIn, type Variables } from './placeholders.js';
import { locateLine, type SourceFile } from './source.js';

/** A variable of an env file, and where it stands. */
export interface EnvEntry {
  name: string;
  /** What a YAML file calls it. */
  key?: string;
  value: string;
  file: string;
  line: number;
  /** Each line of the value has a line of its own in `file`, as in a literal block of YAML. */
  isBlock?: true;
  /** What systemd would read instead, where no source tells whether systemd reads the file. */
  systemdValue?: string;
}

const ASSIGNMENT = /[^\S\n]*(?:export\s+)?([\w.-]+)[^\S\n]*=/y;
const VALUE = /[ \t]*(?:'([^']*)'|"((?:\\[^]|[^"\\])*)")[^\S\n]*(?:#[^\n]*)?(?:\n|$)|((?:\\\n|[^\n])*)\n?/y;
/** A name alone tells Docker to pass on the caller's value. */
const NOTHING = /[^\S\n]*(?:[#;][^\n]*|(?:export +)?\w+ *|set [-+]\w+)?(?:\n|$)/y;
/** Variables that repeat each other grow exponentially. */
const MAX_LENGTH = 65_536;

/** Reads a file as Compose, systemd and the shell write them. @throws UsageError `IMPORT_ENV_FILE` */
export async function readEnvFile(path: string): Promise<EnvEntry[]> {
  return parseEnvFile(await readProgramText(path, 'an env file'), path);
}

/** As `parseVariables`, for a text whose reader is unknown. */
export function parseEnvFile(text: string, path: string): EnvEntry[] {
  return parseVariables({ path, text });
}

/**
 * Reads a file of variables. Only systemd skips a heading, and only the shell and Compose know `export`. Where nothing
 * tells the reader, each value is theirs, and `systemdValue` marks the difference.
 * @throws UsageError `IMPORT_ENV_FILE`
 */
export function parseVariables(file: SourceFile, reader?: 'systemd'): EnvEntry[] {
  const bySystemd = parseAsSystemd(file);
  const hasHeading = /^\[[\w ]+\]\s*\n(?:\s*[#;].*\n)*\s*[A-Z][A-Z\d_]* *=/m.test(file.text);
  if (reader === 'systemd') return bySystemd;
  if (/^[ \t]*export[ \t]/m.test(file.text)) return parseAsShell(file);
  if (hasHeading) return bySystemd;
  const others = new Map(bySystemd.map(({ name, line, value }) => [`${name}:${line}`, value]));
  return parseAsShell(file).map((entry) => {
    const systemdValue = others.get(`${entry.name}:${entry.line}`) ?? entry.value;
    return systemdValue === entry.value ? entry : { ...entry, systemdValue };
  });
}

const QUOTED = /[ \t]*(?:'([^']*)'?|"((?:\\[^]|[^"\\])*)"?)/g;
const SYSTEMD_LINE = new RegExp(
  String.raw`[ \t]*(?:(?<name>[^\s#;=][^=\n]*)=(?<quoted>(?:${QUOTED.source})*)(?<plain>(?:\\[^]|[^\n])*)|[^\n]*)\n?`,
  'g',
);

/** systemd skips what is no assignment, expands no variable, and knows no comment after a value (src/basic/env-file.c). */
function parseAsSystemd(file: SourceFile): EnvEntry[] {
  let next = 1;
  return [...file.text.matchAll(SYSTEMD_LINE)].flatMap(
    ({ 0: all, groups: { name = '', quoted = '', plain = '' } = {} }) => {
      const { path, line } = locateLine(file, next);
      next += all.split('\n').length - 1;
      const start = quoted.replaceAll(
        QUOTED,
        (_all, single?: string, double: string = '') => single ?? double.replaceAll(/\\(?:\n|(["\\`$]))/g, '$1'),
      );
      const value = start + plain.trim().replaceAll(/\\(?:\n|(.))/g, '$1');
      return /^[a-z_]\w*[ \t]*$/i.test(name) ? { name: name.trim(), value, file: path, line } : [];
    },
  );
}

/** Takes what the shell or Compose takes. Node's `parseEnv` has no line numbers, and skips a bad line without a word. */
function parseAsShell(source: SourceFile): EnvEntry[] {
  const { text } = source;
  const entries: EnvEntry[] = [];
  const known: Record<string, string> = {};
  const cursor = { offset: 0, line: 1 };
  const next = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = cursor.offset;
    const match = pattern.exec(text);
    cursor.offset += match?.[0].length ?? 0;
    cursor.line += match?.[0].match(/\n/g)?.length ?? 0;
    return match;
  };
  while (cursor.offset < text.length) {
    if (next(NOTHING)) continue;
    const { path: file, line } = locateLine(source, cursor.line);
    const refusal = (message: string) => new UsageError(`${file}:${line}:1: ${message}`, { code: 'IMPORT_ENV_FILE' });
    const name = next(ASSIGNMENT)?.[1];
    if (name === undefined)
      throw refusal(`expected NAME=value, got ${describeOtherSource(text) ?? 'another kind of line'}`);
    const [, literal, quoted, plain = ''] = next(VALUE) ?? [];
    if (/^\s*('[^']*|"[^"]*)$/.test(plain)) throw refusal(`expected a closing quote for ${name}, got none`);
    const unescaped = quoted?.replaceAll(/\\(?:\n|([n"\\]))/g, (_all, sign: string = '') =>
      sign === 'n' ? '\n' : sign,
    );
    const value = literal ?? fillIn(unescaped ?? plain.replaceAll('\\\n', '').replace(/\s#.*/, '').trim(), known);
    if (value.length > MAX_LENGTH) throw refusal(`expected at most ${MAX_LENGTH} characters in ${name}, got more`);
    known[name] = value;
    entries.push({ name, value, file, line });
  }
  return entries;
}

/** The last value of each name. */
export function variablesOf(entries: readonly EnvEntry[]): Variables {
  return Object.fromEntries(entries.map(({ name, value }) => [name, value]));
}

/**
 * The env files that apply to each host, if every host has one that lies nearer to its files than to the others'. That
 * one comes last, and so wins. Undefined otherwise.
 */
export function envFilesOfHosts(
  hosts: readonly (readonly { path: string }[])[],
  envFiles: readonly EnvEntry[][],
): EnvEntry[][][] | undefined {
  const all = envFiles.map((entries) => ({ entries, owners: nearestTo(entries[0]?.file ?? '', hosts, (own) => own) }));
  const byHost = hosts.map((host) =>
    all.filter(({ owners }) => owners.includes(host)).toSorted((a, b) => b.owners.length - a.owners.length),
  );
  const hasOwn = hosts.length > 1 && byHost.every((own) => own.at(-1)?.owners.length === 1);
  return hasOwn ? byHost.map((own) => own.map(({ entries }) => entries)) : undefined;
}

/** Returns the variables for one of the files that a program has on several hosts. */
export function findHostEnv(
  files: readonly { path: string }[],
  index: number,
  envFiles: readonly EnvEntry[][],
): EnvEntry[] {
  const hosts = files.map((file) => [file]);
  return (envFilesOfHosts(hosts, envFiles)?.[index] ?? envFiles).flat();
}
