import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { requireConfig } from '../request/require-config.js';
import { checkOutRevision, findRevision } from './revision.js';

/** The configuration before a change. */
export interface Base {
  /** As the user has typed it: origin/main. */
  name: string;
  /** Those of `--config` that it has, in its own place. None if the change adds the configuration. */
  paths: string[];
  /** The files that may differ. A file that only one side has is not there on the other. */
  candidates: FilePair[];
  /** Of a revision: the folder that stands for the repository's. */
  root?: string;
  /** Until this is called, only the candidates need be there. */
  complete: () => Promise<void>;
}

/** The absolute paths of one file. */
export interface FilePair {
  before: string;
  now: string;
}

const INVALID = { code: 'BASE_INVALID' };

/** Finds what `--against` names. `paths` are those of `--config`. @throws UsageError `BASE_INVALID` */
export async function findBase(name: string, paths: readonly string[]): Promise<Base> {
  requireConfig(paths);
  if (!existsSync(name)) return checkOutRevision(name, paths);
  if (await findRevision(name, '.'))
    throw new UsageError(`--against: ${name} is both a git revision and a path`, {
      ...INVALID,
      hint: `Write ./${name} for the path, or ${name}~0 for the revision.`,
    });
  const pairs = paths.map((path) => ({ now: resolve(path), before: resolve(locateIn(name, path, paths.length)) }));
  if (pairs.every(({ before, now }) => existsSync(before) && realpathSync(before) === realpathSync(now)))
    throw new UsageError(`expected --against with other files than those of --config, got ${name}`, INVALID);
  return {
    name,
    paths: pairs.flatMap(({ before }) => (existsSync(before) ? relative('.', before) || '.' : [])),
    candidates: pairs.flatMap(pairFiles),
    complete: () => Promise.resolve(),
  };
}

/** Names the files of a revision in a text as git does: origin/main:cluster/db1.yml. */
export function showInBase({ root, name }: Base, text: string): string {
  return root === undefined
    ? text
    : [root, shownPath(root)].reduce((rest, one) => rest.replaceAll(`${one}/`, () => `${name}:`), text);
}

/** The folder is a copy of the working directory, of the only folder of `--config`, or of the folder of its files. */
function locateIn(base: string, path: string, count: number): string {
  if (statSync(base).isFile()) {
    if (count === 1 && statSync(path).isFile()) return base;
    throw new UsageError(`expected --against with a folder or a git revision, got the file ${base}`, INVALID);
  }
  const copy = join(base, relative('.', path));
  if (existsSync(copy) && !relative('.', path).startsWith('..')) return copy;
  return count === 1 && statSync(path).isDirectory() ? base : join(base, basename(path));
}

function pairFiles({ before, now }: FilePair): FilePair[] {
  if (statSync(now).isFile()) return [{ before, now }];
  const names = new Set([...listFiles(before, now), ...listFiles(now, before)]);
  return [...names].map((name) => ({ before: join(before, name), now: join(now, name) }));
}

/** One side may lie in the folder of the other. */
function listFiles(folder: string, other: string, below = ''): string[] {
  const path = join(folder, below);
  if (!existsSync(path) || path === other) return [];
  return readdirSync(path, { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === '.git' || entry.name === 'node_modules') return [];
    return entry.isDirectory() ? listFiles(folder, other, join(below, entry.name)) : join(below, entry.name);
  });
}
