import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { archiveOf } from './archive.js';
import { filesBelow } from './build-context.js';

/** A checkout of Patroni and a commit of it; without one, its files as they are. */
interface PatroniSource {
  directory: string;
  ref?: string;
}

/** `DIR@ref`, unless that is itself the name of a folder. */
function parse(written: string): PatroniSource {
  const at = written.lastIndexOf('@');
  if (at <= 0 || existsSync(written)) return { directory: resolve(written) };
  return { directory: resolve(written.slice(0, at)), ref: written.slice(at + 1) };
}

/**
 * The same source with the absolute path and the commit that its ref names now, so that a run can be repeated.
 * @throws UsageError `PATRONI_SOURCE` when it is no checkout of Patroni, or has no such ref.
 */
export async function pinPatroniSource(written: string): Promise<string> {
  const { directory, ref } = parse(written);
  if (!existsSync(join(directory, 'patroni', 'version.py')) && ref === undefined) {
    throw refused(`expected a git checkout of Patroni, DIR or DIR@ref, got ${written}, without patroni/version.py`);
  }
  if (ref === undefined) return directory;
  const commit = await git(directory, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${ref}^{commit}`);
  return `${directory}@${commit.toString().trim()}`;
}

/** Patroni's Python package as a tar archive of the folder `patroni`. @throws as pinPatroniSource */
export async function packPatroniSource(pinned: string): Promise<Buffer> {
  const { directory, ref } = parse(pinned);
  if (ref !== undefined) return git(directory, 'archive', '--format=tar', ref, 'patroni');
  const files = filesBelow(join(directory, 'patroni')).filter((path) => !path.includes('__pycache__'));
  return archiveOf({ folder: directory, paths: files.map((path) => relative(directory, path)) });
}

async function git(directory: string, ...args: string[]): Promise<Buffer> {
  // Loaded here, since an audit of files needs none of its many modules.
  const { execa } = await import('execa');
  const result = await execa('git', ['-C', directory, ...args], { encoding: 'buffer', reject: false });
  if (!result.failed) return Buffer.from(result.stdout);
  const why = new TextDecoder().decode(result.stderr).trim();
  const asked = args.at(-1)?.replace('^{commit}', '') ?? '';
  throw refused(`expected a git checkout of Patroni with ${asked}, got ${directory}${why && `: ${why}`}`, result);
}

function refused(message: string, cause?: unknown): UsageError {
  return new UsageError(message, {
    code: 'PATRONI_SOURCE',
    hint: 'Clone Patroni, and give its folder: --patroni-source ../patroni@v4.1.0',
    cause,
  });
}
