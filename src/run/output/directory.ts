import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { requireReplaceableLink } from '../../core/replaceable.js';

export interface RunDirectory {
  path: string;
  file(name: string): string;
}

/**
 * Makes `DIR/<scenario>/<UTC time>-<seed>/` with its `logs/`. `latest` leads to it at once, so that it does not stay at
 * an earlier pass if this run is killed. If another run has that name, the time is the next free second.
 * @throws EnvironmentError RUN_DIRECTORY when it cannot be made; and as requireReplaceableLink.
 */
export function createRunDirectory(out: string, scenario: string, seed: number, startedAt: Date): RunDirectory {
  const parent = join(out, scenario);
  requireReplaceableLink(join(parent, 'latest'));
  const directory = makeFirstFree((seconds) =>
    join(parent, directoryName(new Date(startedAt.getTime() + 1000 * seconds), seed)),
  );
  try {
    linkLatest(parent, basename(directory.path));
  } catch (error) {
    const message = `cannot make the link ${join(parent, 'latest')}: ${messageOf(error)}`;
    throw new EnvironmentError(message, { code: 'RUN_DIRECTORY', cause: error, hint: 'Choose another --out DIR.' });
  }
  return directory;
}

/** Only `mkdir` can tell which of two processes came first. */
function makeFirstFree(pathAt: (attempt: number) => string): RunDirectory {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return makeRunDirectory(pathAt(attempt));
    } catch (error) {
      const cause = (error as Error).cause as NodeJS.ErrnoException;
      if (cause.code !== 'EEXIST' || cause.path !== pathAt(attempt)) throw error;
    }
  }
}

/**
 * Makes `PARENT/<UTC time>-<seed>/` for a command of many runs, and points `latest` to it.
 * @throws EnvironmentError RUN_DIRECTORY; and as requireReplaceableLink.
 */
export function createCommandDirectory(
  parent: string,
  { startedAt, seed }: { startedAt: string; seed: number },
  code = 'RUN_DIRECTORY',
): string {
  requireReplaceableLink(join(parent, 'latest'));
  const first = join(parent, directoryName(new Date(startedAt), seed));
  let path = first;
  for (let number = 2; existsSync(path); number += 1) path = `${first}-${number}`;
  try {
    mkdirSync(path, { recursive: true });
    linkLatest(parent, basename(path));
  } catch (error) {
    const hint = 'Choose a writable directory with --out DIR.';
    throw new EnvironmentError(`cannot create ${path}: ${messageOf(error)}`, { code, hint });
  }
  return path;
}

/** The path of a run's report.html; undefined if it has none, since it was killed or the disk was full. */
export function findReport(directory: string): string | undefined {
  const report = join(directory, 'report.html');
  return existsSync(report) ? report : undefined;
}

/** Name of a run directory: `20260101T120000Z-42`. */
export function directoryName(startedAt: Date, seed: number): string {
  const time = startedAt
    .toISOString()
    .replace(/[-:]/g, '')
    .replace(/\.\d+Z$/, 'Z');
  return `${time}-${seed}`;
}

/** The start and the seed that the name of a run directory gives; undefined for any other name. */
export function parseDirectoryName(name: string): { startedAt: string; seed: number } | undefined {
  const match = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)Z-(\d+)$/.exec(name);
  if (!match) return undefined;
  const [, year, month, dayAndHour, minute, second, seed] = match;
  return { startedAt: `${year}-${month}-${dayAndHour}:${minute}:${second}.000Z`, seed: Number(seed) };
}

/**
 * Makes a run directory at a given path, without a link `latest`.
 * @throws EnvironmentError RUN_DIRECTORY when it cannot be made or exists already.
 */
export function makeRunDirectory(path: string): RunDirectory {
  try {
    mkdirSync(dirname(path), { recursive: true });
    mkdirSync(path);
    mkdirSync(join(path, 'logs'));
  } catch (error) {
    const hint = 'Choose a writable directory with --out DIR.';
    throw new EnvironmentError(`cannot create the run directory ${path}: ${messageOf(error)}`, {
      code: 'RUN_DIRECTORY',
      cause: error,
      hint,
    });
  }
  return { path, file: (file) => join(path, file) };
}

/** As `makeRunDirectory`, in the place of what an earlier attempt has left. */
export function replaceRunDirectory(path: string): RunDirectory {
  rmSync(path, { recursive: true, force: true });
  return makeRunDirectory(path);
}

/** Points `parent/latest` to a path relative to `parent`. The replacement is atomic. @throws as requireReplaceableLink */
export function linkLatest(parent: string, name: string): void {
  mkdirSync(parent, { recursive: true });
  const link = join(parent, 'latest');
  requireReplaceableLink(link);
  const fresh = join(parent, `.latest-${process.pid}`);
  rmSync(fresh, { force: true });
  symlinkSync(name, fresh);
  renameSync(fresh, link);
}
