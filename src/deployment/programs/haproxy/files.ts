import { basename } from 'node:path';
import { cacheByFile, sectionsOf, tokensOf } from '../../../cluster/components/haproxy/config-file.js';
import { UsageError } from '../../../core/errors.js';
import { locateLine, type SourceFile } from '../../../cluster/source/source.js';

/** One of the files that HAProxy reads as one configuration. */
export interface HaproxyText extends SourceFile {
  /** The folder that `--haproxy` names, if the file was found in one. */
  folder?: string;
}

/** Files in the order of reading. Their lines are numbered through, as in `joinedText`. */
export interface HaproxyFiles {
  files: readonly HaproxyText[];
  /** Other hosts may have files of the same names. */
  hasNamesakes?: boolean;
}

const INVALID = { code: 'IMPORT_HAPROXY' };

export function joinedText({ files }: HaproxyFiles): string {
  return files.map(({ text }) => text).join('\n');
}

const countLines = cacheByFile(({ text }: HaproxyText): number => text.split('\n').length);

/** The file that has a line of the joined text, and the line's number there. */
export function fileLineOf({ files }: HaproxyFiles, number: number): { path: string; line: number } {
  let line = number;
  for (const file of files) {
    const count = countLines(file);
    if (line <= count || file === files.at(-1)) return locateLine(file, line);
    line -= count;
  }
  return { path: '', line };
}

/** "conf.d/reads.cfg:12" */
export function exactPlace(source: HaproxyFiles, number: number): string {
  const { path, line } = fileLineOf(source, number);
  return `${path}:${line}`;
}

/** As `exactPlace`, without the folder unless two files have that name. */
export function shortPlace(source: HaproxyFiles, number: number): string {
  const { path, line } = fileLineOf(source, number);
  const isAmbiguous =
    source.hasNamesakes || source.files.filter((one) => basename(one.path) === basename(path)).length > 1;
  return `${isAmbiguous ? path : basename(path)}:${line}`;
}

/**
 * Refuses files that HAProxy would not read together: a section ends with its file, and a proxy's name is taken once.
 * `lines` are those of the joined text, with the values of their variables. @throws UsageError `IMPORT_HAPROXY`
 */
export function refuseMisfits(source: HaproxyFiles, lines: readonly string[]): void {
  const sections = sectionsOf(lines.join('\n'));
  const owners = source.files.flatMap(({ text }, index) => text.split('\n').map(() => index));
  const fileOf = ({ number }: { number: number }): number | undefined => owners[number - 1];
  const firsts = new Map(sections.toReversed().map((one) => [`${one.kind} ${one.name}`, one]));
  for (const section of sections) {
    const { kind, name, number } = section;
    const stray = section.lines.find((line) => fileOf(line) !== fileOf(section) && !line.words[0]?.startsWith('.'));
    if (stray) {
      const [word] = tokensOf(lines[stray.number - 1] ?? '');
      throw new UsageError(`${exactPlace(source, stray.number)}:1: expected the start of a section, got ${word}`, {
        ...INVALID,
        hint: 'HAProxy does not continue a section in the next file.',
      });
    }
    const first = firsts.get(`${kind} ${name}`) ?? section;
    if (!/^(listen|frontend|backend)$/.test(kind) || fileOf(first) === fileOf(section)) continue;
    const twice = `expected one ${kind} ${name}, got a second; the first is at ${exactPlace(source, first.number)}`;
    throw new UsageError(`${exactPlace(source, number)}:1: ${twice}`, {
      ...INVALID,
      hint: 'These files are read as parts of one configuration. Give the whole configuration of each host a --haproxy of its own.',
      advises: ['--haproxy'],
    });
  }
}
