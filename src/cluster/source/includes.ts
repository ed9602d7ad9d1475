import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { UsageError } from '../../core/errors.js';
import type { FileLine } from '../../core/user-text.js';
import { refuseStatements } from './placeholders.js';
import { splitLines, type FileSystem, type SourceFile } from './source.js';
import { matchesName } from '../../core/glob.js';
import { announceAccess } from '../../core/file-access.js';

/** How a kind of file includes others. */
interface IncludeSyntax {
  /** The code of its errors. */
  code: string;
  /**
   * Matches an include. The group `path`, or else the first one, may have `{a,b}`, and `*`, `?` and `[…]` in its last
   * part. The group `prefix` goes before each included line.
   */
  include: RegExp;
}

/** A line with its origin, and the file whose text has it. */
export interface IncludedLine extends FileLine {
  file: SourceFile;
}

/** As in PgBouncer and PostgreSQL. */
const DEEPEST_INCLUDE = 10;
const MOST_ALTERNATIVES = 10;

/**
 * Returns the lines of a file, with those of other files in the place of each include. An include stays if no file is found.
 * @throws UsageError for a template or a loop, and what `fileSystem` throws.
 */
export async function expandIncludes(
  file: SourceFile,
  fileSystem: FileSystem,
  syntax: IncludeSyntax,
  depth = 0,
): Promise<IncludedLine[]> {
  const { code, include } = syntax;
  if (!file.renderedBy) refuseStatements(file.text, file.path, code);
  const lines: IncludedLine[] = [];
  for (const line of splitLines(file)) {
    const found = include.exec(line.text);
    const { path: written = found?.[1], prefix = '' } = found?.groups ?? {};
    const files: SourceFile[] = [];
    for (const pattern of written === undefined ? [] : expandBraces(written))
      files.push(...(await fileSystem.find(pattern, file)));
    if (files.length === 0) lines.push({ ...line, file });
    else if (depth === DEEPEST_INCLUDE)
      throw new UsageError(
        `${line.path}:${line.line}:1: expected at most ${DEEPEST_INCLUDE} nested includes, got more`,
        {
          code,
        },
      );
    for (const other of files)
      for (const one of await expandIncludes(other, fileSystem, syntax, depth + 1))
        lines.push({ ...one, text: prefix + one.text });
  }
  return lines;
}

function expandBraces(written: string): string[] {
  const [, before = '', list, after = ''] = /^(.*?)\{([^{}]*,[^{}]*)\}(.*)$/.exec(written) ?? [];
  if (list === undefined || written.split(',').length > MOST_ALTERNATIVES) return [written];
  return list.split(',').flatMap((one) => expandBraces(before + one + after));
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
  announceAccess(dirname(pattern), 'list');
  const names = await readdir(dirname(pattern)).catch(() => []);
  const paths = names
    .filter((name) => matchesName(name, basename(pattern)))
    .map((name) => join(dirname(pattern), name));
  const stats = await Promise.all(paths.map((path) => stat(path).catch(() => undefined)));
  return paths.filter((_path, index) => stats[index]?.isFile()).toSorted();
}
