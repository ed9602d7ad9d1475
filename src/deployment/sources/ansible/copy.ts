import { existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-fs';
import { UsageError } from '../../../core/errors.js';
import { imagesDirectory } from '../../../core/paths.js';
import { headOf } from '../folder/walk.js';
import { INVALID } from './rendering.js';
import { announceAccess } from '../../../core/file-access.js';

/** In the container, each file has its absolute path below this folder. */
export const COPY_ROOT = '/repository';
export const RENDERER_ROOT = '/renderer';

const MOST_FILE_BYTES = 1024 * 1024;
/** Ansible loads these without a task, so nothing would tell that one was left out for its size. */
const OF_VARIABLES = /\/(group_vars|host_vars|defaults|vars)\//;
const MOST_BYTES = 200 * 1024 * 1024;
const SKIPPED = /^(\.git|\.terraform|node_modules|site-packages)$/;

export function locateInCopy(path: string): string {
  return join(COPY_ROOT, resolve(path));
}

/** Returns the path of a copied file as the command line would spell it. */
export function locateOriginal(copied: string, roots: readonly string[]): string {
  const root = roots.find((one) => `${copied}/`.startsWith(`${locateInCopy(one)}/`)) ?? '.';
  return join(root, relative(locateInCopy(root), copied));
}

/** Returns tar archives with the renderer and the text files at these paths. Links below them stay links. */
export async function packCopy(roots: readonly string[]): Promise<Buffer[]> {
  const renderer = join(imagesDirectory(), 'ansible', 'renderer');
  for (const root of roots) announceAccess(root, 'walk');
  const folders = roots.filter((root) => existsSync(root)).map((root) => [realpathSync(root), locateInCopy(root)]);
  let bytes = 0;
  const list = (path: string): string[] => {
    const stats = lstatSync(path);
    if (stats.isDirectory()) return listFolder(path).flatMap((name) => list(join(path, name)));
    if (stats.isSymbolicLink()) return [path];
    const head =
      stats.isFile() && (stats.size <= MOST_FILE_BYTES || OF_VARIABLES.test(path)) ? headOf(path) : { error: '' };
    if ('error' in head ? head.error === '' : head.isBinary) return [];
    if ('error' in head && !/\.ya?ml$|_vars\//.test(path)) return [];
    if ('error' in head) throw new UsageError(`cannot read ${path}: ${head.error}`, { code: 'FILE_UNREADABLE' });
    bytes += stats.size;
    if (bytes <= MOST_BYTES) return [path];
    throw new UsageError(`expected at most 200 MB of text in ${roots[0]}, got more`, {
      ...INVALID,
      hint: 'Name the sub-folder that has the playbooks and their roles.',
    });
  };
  const archives: Buffer[] = [];
  for (const [from = '', to = ''] of [[renderer, RENDERER_ROOT], ...folders]) {
    const entries = list(from).map((path) => relative(dirname(from), path));
    if (entries.length === 0) continue;
    const tar = pack(dirname(from), {
      entries,
      map: (header) => ({
        ...header,
        name: join('.', to, relative(basename(from), header.name)),
        mode: 0o444,
        uid: 0,
        gid: 0,
      }),
    });
    archives.push(await buffer(tar as AsyncIterable<Buffer>));
  }
  return archives;
}

/** The walk of the repository has already named each folder that cannot be read. */
function listFolder(path: string): string[] {
  try {
    return readdirSync(path).filter((name) => !SKIPPED.test(name));
  } catch {
    return [];
  }
}
