import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { sectionsOf, tokensOf } from '../config-file.js';
import { messageOf, UsageError } from '../../../../core/errors.js';
import { readUserTextOrLatin1 } from '../../../../core/user-text.js';

/** One of the files that HAProxy reads as one configuration. */
export interface HaproxyText {
  path: string;
  text: string;
  /** The folder that `--haproxy` names, if the file was found in one. */
  folder?: string;
}

/** Files in the order of reading. Their lines are numbered through, as in `joinedText`. */
export interface HaproxyFiles {
  files: readonly HaproxyText[];
}

const INVALID = { code: 'IMPORT_HAPROXY' };

/**
 * Reads files and folders as `haproxy -f` does (management guide, "Starting HAProxy"). A file that is named twice is
 * read once. @throws UsageError, also if there is no file.
 */
export async function readHaproxyFiles(paths: readonly string[]): Promise<HaproxyText[]> {
  const files = new Map<string, HaproxyText>();
  for (const file of (await Promise.all(paths.map(filesAt))).flat()) {
    // A pipe has no real path.
    const key = await realpath(file.path).catch(() => file.path);
    if (!files.has(key)) files.set(key, { ...file, text: await readUserTextOrLatin1(file.path, 'a haproxy.cfg') });
  }
  if (files.size === 0)
    throw new UsageError(`expected a haproxy.cfg, got ${paths.join(', ')}, which has no file *.cfg`, INVALID);
  return [...files.values()];
}

async function filesAt(path: string): Promise<Omit<HaproxyText, 'text'>[]> {
  const isFolder = async (one: string): Promise<boolean> => (await stat(one).catch(() => null))?.isDirectory() ?? false;
  if (!(await isFolder(path))) return [{ path }];
  const names = await readdir(path).catch((error: unknown) => {
    throw new UsageError(`cannot read the folder ${path}: ${messageOf(error)}`, { ...INVALID, cause: error });
  });
  const files = [];
  for (const name of names.filter((one) => /^[^.].*\.cfg$/s.test(one)).toSorted())
    if (!(await isFolder(join(path, name)))) files.push({ path: join(path, name), folder: path });
  return files;
}

export function joinedText({ files }: HaproxyFiles): string {
  return files.map(({ text }) => text).join('\n');
}

/** The file that has a line of the joined text, and the line's number there. */
export function fileLineOf({ files }: HaproxyFiles, number: number): { path: string; line: number } {
  let line = number;
  for (const { path, text } of files.slice(0, -1)) {
    const count = text.split('\n').length;
    if (line <= count) return { path, line };
    line -= count;
  }
  return { path: files.at(-1)?.path ?? '', line };
}

/** "conf.d/reads.cfg:12" */
export function exactPlace(source: HaproxyFiles, number: number): string {
  const { path, line } = fileLineOf(source, number);
  return `${path}:${line}`;
}

/** As `exactPlace`, without the folder unless two files have that name. */
export function shortPlace(source: HaproxyFiles, number: number): string {
  const { path, line } = fileLineOf(source, number);
  const namesakes = source.files.filter((one) => basename(one.path) === basename(path));
  return `${namesakes.length > 1 ? path : basename(path)}:${line}`;
}

/**
 * Refuses files that HAProxy would not read together: a section ends with its file, and a proxy's name is taken once.
 * `lines` are those of the joined text, with the values of their variables. @throws UsageError `IMPORT_HAPROXY`
 */
export function refuseMisfits(source: HaproxyFiles, lines: readonly string[]): void {
  const sections = sectionsOf(lines.join('\n'));
  const fileOf = ({ number }: { number: number }): string => fileLineOf(source, number).path;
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
    const first = sections.find((one) => one.kind === kind && one.name === name) ?? section;
    if (!/^(listen|frontend|backend)$/.test(kind) || fileOf(first) === fileOf(section)) continue;
    const twice = `expected one ${kind} ${name}, got a second; the first is at ${exactPlace(source, first.number)}`;
    throw new UsageError(`${exactPlace(source, number)}:1: ${twice}`, {
      ...INVALID,
      hint: 'All files of --haproxy are read as those of one HAProxy. Give the files of another host in a command of their own.',
    });
  }
}
