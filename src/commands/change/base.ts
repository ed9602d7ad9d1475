import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../core/errors.js';
import type { AccessListener } from '../../core/file-access.js';
import { shownPath } from '../../core/shown-path.js';
import { isWithin } from './paths.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';

/** The configuration before a change: a folder, or a revision that is checked out into one. */
export interface Base {
  /** As the user has typed it: origin/main. */
  name: string;
  /** Where it has those of `--config`. One that the change adds is not there. */
  paths: string[];
  /** The files and folders that stand for each other. The first pair that contains a path counts, and else the last. */
  places: FilePair[];
  /** The bits of a file's mode that it keeps. */
  modeMask: number;
  /** Of a revision: the temporary folder that stands for the repository's. */
  root?: string;
  /** Of a revision that is ahead of the change: the last commit that both have. */
  mergeBase?: string;
  /** Puts a path of its own in place. */
  fetch?: AccessListener;
  /** Of the change's files that it lacks, returns those that the change has not added either, such as ignored ones. */
  listUntracked?: (paths: readonly string[]) => string[];
  /** Gives it a copy of such a file. */
  lend?: (pair: FilePair) => void;
}

/** The absolute paths of one file or folder on both sides. */
export interface FilePair {
  before: string;
  now: string;
}

export const INVALID_BASE = { code: 'BASE_INVALID' };

/** Takes a folder or a file as the base. `paths` are those of `--config`, and exist. @throws UsageError `BASE_INVALID` */
export function openFolder(name: string, paths: readonly string[]): Base {
  const pairs = paths.map((path) => ({ now: resolve(path), before: resolve(locateIn(name, path, paths.length)) }));
  if (pairs.every(({ before, now }) => existsSync(before) && realpathSync(before) === realpathSync(now)))
    throw new UsageError(`expected --against with other files than those of --config, got ${name}`, INVALID_BASE);
  const [first = ''] = paths;
  const folder = resolve(isFile(name) ? dirname(name) : name);
  const isOfWorkingDirectory = !isFile(name) && hasCopy(name, first);
  const own = isOfWorkingDirectory ? '.' : isFile(first) ? dirname(first) : first;
  // Copies of single files need not come with the answers of the working directory.
  const hasAnswers = isOfWorkingDirectory || existsSync(join(folder, ANSWERS_FILE));
  const answers = { now: resolve(ANSWERS_FILE), before: resolve(hasAnswers ? folder : '.', ANSWERS_FILE) };
  return {
    name,
    paths: pairs.map(({ before }) => relative('.', before) || '.'),
    places: [...pairs, ...(paths.every(isFile) ? [answers] : []), { now: resolve(own), before: folder }],
    modeMask: 0o777,
  };
}

function isFile(path: string): boolean {
  return statSync(path).isFile();
}

function hasCopy(base: string, path: string): boolean {
  return existsSync(join(base, relative('.', path))) && !relative('.', path).startsWith('..');
}

/** The folder is a copy of the working directory, of the only folder of `--config`, or of the folder of its files. */
function locateIn(base: string, path: string, count: number): string {
  if (isFile(base)) {
    if (count === 1 && isFile(path)) return base;
    throw new UsageError(`expected --against with a folder or a git revision, got the file ${base}`, INVALID_BASE);
  }
  if (hasCopy(base, path)) return join(base, relative('.', path));
  return count === 1 && statSync(path).isDirectory() ? base : join(base, basename(path));
}

/** Returns an absolute path of one side with its counterpart on the other. */
export function pairPath({ places }: Base, side: keyof FilePair, path: string): FilePair {
  const place = places.find((pair) => isWithin(path, pair[side])) ?? places.at(-1) ?? { before: path, now: path };
  const below = relative(place[side], path);
  return { before: join(place.before, below), now: join(place.now, below) };
}

/** Names the files of a revision in a text as git does: origin/main:cluster/db1.yml. */
export function showInBase({ root, name }: Base, text: string): string {
  if (root === undefined) return text;
  const pattern = new RegExp(`(?:${RegExp.escape(root)}|${RegExp.escape(shownPath(root))})(/?)`, 'g');
  return text.replaceAll(pattern, (_all, slash: string) => `${name}:${slash ? '' : '.'}`);
}
