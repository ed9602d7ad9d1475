import { dirname, posix } from 'node:path';
import { readProgramText } from '../../core/user-text.js';
import { findIncluded } from './includes.js';
import type { FileSystem, SourceFile } from './source.js';
import { matchesName } from '../../core/glob.js';

/** The files of this machine. Each is read once, so that the check of a fix sees what the audit has seen. */
export function openLocalFiles(): FileSystem {
  const found = new Map<string, Promise<SourceFile[]>>();
  const read = async (pattern: string, folder: string): Promise<SourceFile[]> => {
    const paths = await findIncluded(pattern, folder);
    return Promise.all(paths.map(async (path) => ({ path, text: await readProgramText(path, 'a file') })));
  };
  return {
    find: (pattern, { path }) => {
      const key = JSON.stringify([pattern, dirname(path)]);
      const files = found.get(key) ?? read(pattern, dirname(path));
      found.set(key, files);
      return files;
    },
  };
}

/** The files of one host, found by `deployedAt`. */
export function openDeployedFiles(files: readonly SourceFile[]): FileSystem {
  return {
    find: (pattern, from) => {
      const { dir, base } = posix.parse(posix.resolve(from.deployedAt ?? '/', '..', pattern));
      const matches = ({ deployedAt = '' }: SourceFile): boolean =>
        posix.dirname(deployedAt) === dir && matchesName(posix.basename(deployedAt), base);
      return Promise.resolve(
        files.filter(matches).toSorted((a, b) => (`${a.deployedAt}` < `${b.deployedAt}` ? -1 : 1)),
      );
    },
  };
}
