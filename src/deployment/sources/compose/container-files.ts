import { join, posix } from 'node:path';
import { matchesName } from '../../../core/glob.js';
import type { FileSystem, SourceFile } from '../../../cluster/source/source.js';
import { readProgramFile } from '../../../core/user-text.js';
import { isFile } from '../folder/walk.js';
import type { Boundary } from './boundary.js';

/** A file or a folder that is mounted or copied into a container. */
export interface Mount {
  target: string;
  /** A path in the repository, or a text. Undefined if the repository does not have the content. */
  source: string | SourceFile | undefined;
  /** A copied folder adds to what is there, while a mounted one hides it. */
  isCopy?: boolean;
}

/** The files that a container has from the repository. A later mount hides an earlier one. */
export class ContainerFiles implements FileSystem {
  /** The paths that were asked for, and whose files lie outside the boundary. */
  readonly withheld: string[] = [];

  constructor(
    readonly mounts: Mount[],
    private readonly boundary: Boundary,
  ) {}

  /** @throws as readProgramFile */
  async read(deployedAt: string): Promise<SourceFile | undefined> {
    for (const { target, source, isCopy } of this.mounts.toReversed()) {
      const below = posix.relative(target, deployedAt);
      if (below.startsWith('..')) continue;
      if (typeof source !== 'string') return source && below === '' ? { ...source, deployedAt } : undefined;
      const path = join(source, below);
      if (this.boundary.excludes(path)) {
        this.withheld.push(deployedAt);
        return undefined;
      }
      if (isFile(path)) return { path, deployedAt, ...(await readProgramFile(path, 'a configuration')) };
      if (!isCopy) return undefined;
    }
    return undefined;
  }

  /** Returns the paths that a folder may have, in the order of their names. */
  list(folder: string): string[] {
    const names = this.mounts.flatMap(({ target, source }) => {
      const below = posix.relative(target, folder);
      if (below === '..') return posix.basename(target);
      return typeof source === 'string' && !below.startsWith('..') ? this.boundary.list(join(source, below)) : [];
    });
    return [...new Set(names)].toSorted().map((name) => posix.join(folder, name));
  }

  async readAll(paths: readonly string[]): Promise<SourceFile[]> {
    return (await Promise.all(paths.map((path) => this.read(path)))).filter((file) => file !== undefined);
  }

  readonly find: FileSystem['find'] = (pattern, from) => {
    const { dir, base } = posix.parse(posix.resolve(from.deployedAt ?? '/', '..', pattern));
    return this.readAll(this.list(dir).filter((path) => matchesName(posix.basename(path), base)));
  };
}
