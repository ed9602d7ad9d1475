import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { readUserTextOrLatin1, type FileLine } from '../../core/user-text.js';
import { refuseStatements } from './placeholders.js';

/** A kind of file that can include others. */
interface Format {
  /** For messages: "a pgbouncer.ini". */
  what: string;
  code: string;
  /**
   * Its group `path`, or else its first one, may have `{a,b}`, and `*`, `?` and `[…]` in its last part. Its group `prefix`
   * goes before each included line.
   */
  include: RegExp;
}

/** As in PgBouncer. */
const DEEPEST_INCLUDE = 10;
const MOST_ALTERNATIVES = 10;

/**
 * The lines of a file, with those of other files in the place of each include. An include stays if no file is found.
 * @throws UsageError, as readUserTextOrLatin1, and for a template or a loop.
 */
export async function readWithIncludes(path: string, format: Format, depth = 0): Promise<FileLine[]> {
  const { what, code, include } = format;
  const whole = await readUserTextOrLatin1(path, what);
  refuseStatements(whole, path, code);
  const lines: FileLine[] = [];
  for (const [index, text] of whole.split('\n').entries()) {
    const found = include.exec(text);
    const { path: written = found?.[1], prefix = '' } = found?.groups ?? {};
    const files = written === undefined ? [] : await findAll(written, dirname(path));
    if (files.length === 0) lines.push({ path, line: index + 1, text });
    else if (depth === DEEPEST_INCLUDE)
      throw new UsageError(`${path}:${index + 1}:1: expected at most ${DEEPEST_INCLUDE} nested includes, got more`, {
        code,
      });
    for (const file of files)
      for (const line of await readWithIncludes(file, format, depth + 1))
        lines.push({ ...line, text: prefix + line.text });
  }
  return lines;
}

async function findAll(written: string, folder: string): Promise<string[]> {
  const [, before = '', list, after = ''] = /^(.*?)\{([^{}]*,[^{}]*)\}(.*)$/.exec(written) ?? [];
  if (list === undefined || written.split(',').length > MOST_ALTERNATIVES) return findIncluded(written, folder);
  return (await Promise.all(list.split(',').map((one) => findAll(before + one + after, folder)))).flat();
}

/** The user's files are often copies, so /etc/pgbouncer/more.ini is looked for beside them first. */
export async function findIncluded(written: string, folder: string): Promise<string[]> {
  const parts = written.split('/').filter(Boolean);
  const beside = parts.map((_part, from) => join(folder, ...parts.slice(from)));
  for (const pattern of isAbsolute(written) ? [...beside, written] : beside.slice(0, 1)) {
    const files = await filesMatching(pattern);
    if (files.length > 0) return files;
  }
  return [];
}

async function filesMatching(pattern: string): Promise<string[]> {
  const matches = compileGlob(basename(pattern));
  const names = await readdir(dirname(pattern)).catch(() => []);
  const paths = names.filter((name) => matches.test(name)).map((name) => join(dirname(pattern), name));
  const stats = await Promise.all(paths.map((path) => stat(path).catch(() => undefined)));
  return paths.filter((_path, index) => stats[index]?.isFile()).toSorted();
}

/** Returns a pattern for the file names that a glob matches. */
export function compileGlob(glob: string): RegExp {
  const source = glob
    .replaceAll(/\[(?:\w|0-\d|1-[1-9]|a-[a-z])+\]|[^\w*?]/g, (found) => (found.length > 1 ? found : `\\${found}`))
    .replaceAll('?', '.')
    .replaceAll(/\*+/g, '.*');
  return new RegExp(`^${source.startsWith('.') ? '(?!\\.)' : ''}${source}$`);
}
