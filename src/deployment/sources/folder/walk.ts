import { closeSync, openSync, readdirSync, readSync, realpathSync, statSync, type Dirent } from 'node:fs';
import { join, normalize, sep } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { AMBIGUOUS, type Leave } from './file-list.js';
import { announceAccess } from '../../../core/file-access.js';

/** A regular file. The walk is synchronous, which is several times quicker for thousands of small files. */
export interface Entry {
  path: string;
  realPath: string;
  isNamed: boolean;
  /** Its path below the folder that was named. */
  below: string;
}

const SKIPPED = ['.git', '.hg', '.svn', 'node_modules'];
/** By the files that mark it: a Python environment, and the results of a run, a change or an audit. */
const SKIPPED_WITH = [
  ['pyvenv.cfg'],
  ['history.ndjson'],
  ['change.json', 'report.html'],
  ['request.json', 'stack.yaml'],
];
/** All that counts in a data directory: the settings that Patroni does not write. */
const NOT_OF_PATRONI = ['postgresql.auto.conf', 'postgresql.base.conf'];
const MOST_ENTRIES = 200_000;
/** Each kind of file shows what it is long before that. */
const HEAD_BYTES = 128 * 1024;

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown error';
const byName = new Intl.Collator('en', { numeric: true }).compare;

/** The files at these paths and in their sub-folders, each once. No link to a folder is followed. @throws UsageError */
export function walk(paths: readonly string[], leave: Leave): Entry[] {
  const operands = paths.map(operandAt);
  const [entries, links]: [Entry[], Entry[]] = [[], []];
  let count = 0;
  const visit = (root: string, below: string, realFolder: string): void => {
    let children = childrenOf(join(root, below), leave);
    const has = (name: string): boolean => children.some((one) => one.name === name);
    if (below !== '' && SKIPPED_WITH.some((marks) => marks.every(has))) return;
    if (below !== '' && has('PG_VERSION')) children = children.filter(({ name }) => NOT_OF_PATRONI.includes(name));
    count += children.length;
    if (count > MOST_ENTRIES)
      throw new UsageError(`expected a folder with at most ${MOST_ENTRIES} files, got ${root}`, {
        ...AMBIGUOUS,
        hint: "Name the sub-folders that have the cluster's files.",
      });
    for (const child of children.filter(({ name }) => !SKIPPED.includes(name))) {
      const [own, realPath] = [join(below, child.name), join(realFolder, child.name)];
      const entry = { path: join(root, own), realPath, isNamed: false, below: own };
      if (child.isDirectory()) visit(root, own, realPath);
      else if (child.isFile()) entries.push(entry);
      else if (child.isSymbolicLink()) links.push(entry);
    }
  };
  for (const { isFolder, ...entry } of operands) if (!isFolder) entries.push(entry);
  for (const { isFolder, path, realPath } of operands) if (isFolder) visit(path, '', realPath);
  const roots = operands.map(({ realPath }) => realPath);
  const distinct = new Map<string, Entry>();
  for (const entry of [...entries, ...links.flatMap((link) => behind(link, roots, leave))])
    if (!distinct.has(entry.realPath)) distinct.set(entry.realPath, entry);
  return [...distinct.values()];
}

function operandAt(given: string): Entry & { isFolder: boolean } {
  const path = normalize(given);
  const refusal = (what: string, hint?: string): UsageError =>
    new UsageError(`expected a folder or a file, got ${given}, which ${what}`, {
      code: 'FILE_MISSING',
      ...(hint !== undefined && { hint }),
    });
  announceAccess(path, 'walk');
  let stats;
  try {
    stats = statSync(given);
  } catch (error) {
    throw refusal(codeOf(error) === 'ENOENT' ? 'is not there' : `cannot be read: ${codeOf(error)}`);
  }
  if (!stats.isFile() && !stats.isDirectory())
    throw refusal('can be read only once', 'Give a pipe with the option for its kind, such as --patroni.');
  return { path, realPath: realpathSync(path), isNamed: true, below: '', isFolder: stats.isDirectory() };
}

function childrenOf(path: string, leave: Leave): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true }).toSorted((a, b) => byName(a.name, b.name));
  } catch (error) {
    leave({ path }, `a folder that cannot be read (${codeOf(error)})`);
    return [];
  }
}

/** The file behind a link. A folder behind one is walked anyway, unless it lies outside the `roots`. */
function behind(link: Entry, roots: readonly string[], leave: Leave): Entry[] {
  announceAccess(link.path, 'skim');
  try {
    const [realPath, stats] = [realpathSync(link.path), statSync(link.path)];
    if (stats.isDirectory() && !roots.some((root) => `${realPath}${sep}`.startsWith(`${root}${sep}`)))
      leave(link, 'a link to a folder elsewhere; name it to have it read');
    return stats.isFile() ? [{ ...link, realPath }] : [];
  } catch {
    leave(link, 'a broken link');
    return [];
  }
}

export function isFile(path: string): boolean {
  announceAccess(path, 'probe');
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  } catch {
    return false;
  }
}

const buffer = Buffer.alloc(HEAD_BYTES);

/** The start of a file. One with a NUL byte, as in UTF-16, `isBinary` and has no text. */
export function headOf(path: string): { text: string; isBinary: boolean } | { error: string } {
  announceAccess(path, 'skim');
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    const bytes = buffer.subarray(0, readSync(descriptor, buffer));
    const isBinary = bytes.includes(0);
    return { text: isBinary ? '' : new TextDecoder().decode(bytes).replace(/\r\n?/g, '\n'), isBinary };
  } catch (error) {
    return { error: codeOf(error) };
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
