import { isSwitch } from '../../../topology/programs/etcd/flags.js';
import type { EnvEntry } from '../../../deployment/env-file.js';
import { fillIn, type Variables } from '../../../deployment/placeholders.js';
import type { Written } from './source.js';

/** A word of a command line, with the line on which it stands. */
export interface Word {
  text: string;
  line: number;
}

/** The words after `etcd`, as Go's package `flag` reads them. */
export function flagsOf(words: readonly Word[], path: string): Written[] {
  const settings: Written[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const { text = '', line = 1 } = words[at] ?? {};
    const [, name, value] = /^--?([^=-][^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    const next = words[at + 1]?.text;
    const takesNext = name !== undefined && value === undefined && !isSwitch(name) && next?.startsWith('--') === false;
    if (takesNext) at += 1;
    settings.push(
      name === undefined
        ? { way: 'argument', name: '', value: text, path, line }
        : { way: 'flag', name, value: takesNext ? next : value, path, line },
    );
  }
  return settings;
}

/** etcd takes an empty variable for none. Debian's unit passes DAEMON_ARGS on as flags. */
export function variablesIn(entries: readonly EnvEntry[]): Written[] {
  const last = entries.filter((one) => entries.findLast(({ name }) => name === one.name) === one && one.value !== '');
  return last.flatMap(({ name, value, file: path, line }): Written[] => {
    if (name === 'DAEMON_ARGS') return flagsOf(splitWords(value, line), path);
    return /^ETCD_\w+$/.test(name) ? [{ way: 'variable', name, value, path, line }] : [];
  });
}

/** Splits as systemd and the shell do. Nothing is run: `$(…)` stays a text. */
function splitWords(text: string, firstLine: number): Word[] {
  const joined = text.replaceAll(/\\[ \t]*\n/g, ' \n');
  const words = joined.matchAll(/(?:\$\([^)\n]*\)|\{\{.*?\}\}|"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s\\])+/gs);
  return [...words].map(({ 0: word, index }) => ({
    text: word.replaceAll(
      /"((?:\\.|[^"\\])*)"|'([^']*)'/gs,
      (_all, double?: string, single?: string) => single ?? double?.replaceAll(/\\(["\\])/g, '$1') ?? '',
    ),
    line: firstLine + joined.slice(0, index).split('\n').length - 1,
  }));
}

export function isUnit(text: string): boolean {
  return /^\s*(\[Service\]|ExecStart\s*=)/m.test(text);
}

/** The values of a key of a unit, each with the lines that continue it. */
function valuesOf(text: string, key: string): Word[][] {
  const plain = text.replaceAll('\r', '').replaceAll(/^[ \t]*[#;].*/gm, (comment) => (comment === '' ? '' : '\\'));
  const found = plain.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=((?:.*\\\\[ \\t]*\\n)*.*)`, 'gm'));
  return [...found].map(({ 1: value = '', index }) => splitWords(value, plain.slice(0, index).split('\n').length));
}

/**
 * What a systemd unit gives etcd, with the variables of its EnvironmentFile. Undefined if it starts another program.
 * `variables` fill in what is left.
 */
export function parseUnit(
  { path, text }: { path: string; text: string },
  ofFile: readonly EnvEntry[],
  variables: Variables,
): Written[] | undefined {
  const own = valuesOf(text, 'Environment')
    .flat()
    .flatMap(({ text: word, line }): EnvEntry[] => {
      const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(word) ?? [];
      // A specifier such as %H is the host's name, which no file tells.
      return name === undefined || /^%\w$/.test(value)
        ? []
        : [{ name, value: fillIn(value, variables), file: path, line }];
    });
  const entries = [...own, ...ofFile].filter(({ name }) => name !== 'DAEMON_ARGS');
  const known = { ...variables, ...Object.fromEntries([...own, ...ofFile].map(({ name, value }) => [name, value])) };
  const written = valuesOf(text, 'ExecStart').at(-1);
  if (written === undefined) return variablesIn([...own, ...ofFile]);
  const words = written.flatMap((word, at) =>
    written[at - 1]?.text === '-c' ? splitWords(word.text, word.line) : word,
  );
  const start = words.findIndex(
    (word, at) => /(^|\/)etcd$/.test(word.text) && !/^--?\w[^=]+$/.test(words[at - 1]?.text ?? ''),
  );
  if (start < 0) return undefined;
  const filled = words.slice(start + 1).flatMap(({ text: word, line }) => {
    // systemd splits `$NAME`, and drops it where it is not set.
    const name = /^\$(\w+)$/.exec(word)?.[1];
    return name === undefined ? { text: fillIn(word, known), line } : splitWords(known[name] ?? '', line);
  });
  const end = filled.findIndex((word) => /^(\d?>|[|&;])/.test(word.text));
  return [...variablesIn(entries), ...flagsOf(end < 0 ? filled : filled.slice(0, end), path)];
}
