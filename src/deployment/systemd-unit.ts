import type { FileLine } from '../core/user-text.js';
import { parseVariables, variablesOf, type EnvEntry } from '../cluster/source/env-file.js';
import { fillIn, type Variables } from '../cluster/source/placeholders.js';
import { splitLines, type FileSystem, type SourceFile } from '../cluster/source/source.js';

/** A line `Key=text` of a unit. */
export interface Directive extends FileLine {
  section: string;
  key: string;
  /** The value as it is written: one part for each continued line. */
  parts: FileLine[];
  file: SourceFile;
}

/** What a unit starts its program with. */
export interface UnitCommand {
  /** The words after the executable. Undefined if ExecStart runs another program, and empty without ExecStart. */
  args: FileLine[] | undefined;
  /** A later entry wins. A specifier such as %H stays in its value. */
  env: EnvEntry[];
}

export function isUnit(text: string): boolean {
  return /^[ \t]*(\[Service\]|ExecStart\s*=)/m.test(text);
}

/** Returns the directives of a unit and its drop-ins. An empty value resets the earlier ones of its key (systemd.syntax). */
export function parseUnit(files: readonly SourceFile[]): Directive[] {
  const all = files.flatMap((file) => {
    const directives: Directive[] = [];
    let [section, isContinued] = ['Service', false];
    for (const line of splitLines(file).filter(({ text }) => !/^\s*[#;]/.test(text))) {
      const text = line.text.trim().replace(/\\$/, '');
      const [, key, value = ''] = /^([\w-]+)\s*=\s*(.*)/.exec(text) ?? [];
      if (isContinued) directives.at(-1)?.parts.push({ ...line, text });
      else if (key) directives.push({ ...line, section, key, parts: [{ ...line, text: value }], file });
      else section = /^\[(.*)\]$/.exec(text)?.[1] ?? section;
      isContinued = line.text.trimEnd().endsWith('\\');
    }
    return directives.map((one) => ({
      ...one,
      text: one.parts
        .map(({ text }) => text)
        .join(' ')
        .trim(),
    }));
  });
  const resets = new Map(all.flatMap(({ key, text }, index) => (text === '' ? [[key, index]] : [])));
  return all.filter(({ key }, index) => index > (resets.get(key) ?? -1));
}

/** Returns the variables of each EnvironmentFile that is found. */
export async function readEnvironmentFiles(unit: readonly Directive[], fileSystem: FileSystem): Promise<EnvEntry[]> {
  const named = unit.filter(({ key }) => key === 'EnvironmentFile');
  const files = await Promise.all(named.map(({ text, file }) => fileSystem.find(text.replace(/^-/, ''), file)));
  return files.flat().flatMap((file) => parseVariables(file, 'systemd'));
}

/**
 * Returns the command line and the variables of `executable`, also behind `sh -c` or a wrapper such as `nice`.
 * @param ofFiles The variables of the unit's EnvironmentFile.
 * @param placeholders Values for a unit that is a template.
 */
export function readUnitCommand(
  unit: readonly Directive[],
  executable: string,
  ofFiles: readonly EnvEntry[],
  placeholders: Variables = {},
): UnitCommand {
  const assignments = unit.flatMap(({ key, parts }) => (key === 'Environment' ? splitWords(parts) : []));
  const own = assignments.flatMap(({ text, path, line }) => {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
    return name === undefined ? [] : { name, value: fillIn(value, placeholders), file: path, line };
  });
  const env = [...own, ...ofFiles];
  const known = { ...placeholders, ...variablesOf(env) };
  const written = splitWords(unit.findLast(({ key }) => key === 'ExecStart')?.parts ?? []);
  const words = written.flatMap((word, at) => (written[at - 1]?.text === '-c' ? splitWords([word]) : word));
  const start = words.findIndex(
    ({ text }, at) => text.split('/').at(-1) === executable && !/^--?\w[^=]+$/.test(words[at - 1]?.text ?? ''),
  );
  if (start < 0) return { env, args: words.length === 0 ? [] : undefined };
  const args = words.slice(start + 1).flatMap((word) => {
    // systemd splits `$NAME`, and drops it where it is not set.
    const name = /^\$(\w+)$/.exec(word.text)?.[1];
    if (name === undefined) return { ...word, text: fillIn(word.text, known) };
    const { file: path = word.path, line = word.line } = env.findLast((one) => one.name === name) ?? {};
    return splitWords([{ path, line, text: Object.hasOwn(known, name) ? `${known[name]}` : '' }]);
  });
  const end = args.findIndex(({ text }) => /^(\d?>|[|&;])/.test(text));
  return { env, args: end < 0 ? args : args.slice(0, end) };
}

/** Splits lines into words, as systemd and the shell do. Nothing is run: `$(…)` stays a text. */
export function splitWords(lines: readonly FileLine[]): FileLine[] {
  const joined = lines.map(({ text }) => text).join('\n');
  const words = joined.matchAll(/(?:\$\([^)\n]*\)|\{\{.*?\}\}|"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s\\])+/gs);
  return [...words].map(({ 0: word, index }) => {
    const row = joined.slice(0, index).split('\n').length - 1;
    // A quoted word that is split again may span lines.
    const { path = '', line } = lines[row] ?? { ...lines[0], line: (lines[0]?.line ?? 1) + row };
    const text = word.replaceAll(
      /"((?:\\.|[^"\\])*)"|'([^']*)'/gs,
      (_all, double?: string, single?: string) => single ?? double?.replaceAll(/\\(["\\])/g, '$1') ?? '',
    );
    return { path, line, text };
  });
}
