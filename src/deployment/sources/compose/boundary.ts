import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { isFile } from '../folder/walk.js';
import { announceAccess } from '../../../core/file-access.js';

export const OUTSIDE = 'it lies outside the repository; to have it read, name it too';

/**
 * The files that a Compose project may have us read. A stranger may have written the project, so neither `../` nor a
 * link may bring another file of this machine into a report.
 */
export class Boundary {
  private readonly roots: string[];

  /** `named` are the files and folders of the command line. `homes` are the folders in which projects were found. */
  constructor(named: readonly string[], homes: readonly string[]) {
    const repositories = homes.flatMap(findRealPath).map((home) => findRepository(home) ?? home);
    this.roots = [...named.flatMap(findRealPath), ...repositories];
  }

  /** False for a path that leads nowhere. Git's own folder counts as outside, since a CI job keeps its token there. */
  excludes(path: string): boolean {
    announceAccess(path, 'probe');
    const isWithin = (real: string, root: string): boolean =>
      `${real}${sep}`.startsWith(join(root, sep)) && !relative(root, real).split(sep).includes('.git');
    return findRealPath(path).some((real) => !this.roots.some((root) => isWithin(real, root)));
  }

  hasFile(path: string): boolean {
    return isFile(path) && !this.excludes(path);
  }

  /** Returns no names for a path that is not a readable folder within the boundary. */
  list(folder: string): string[] {
    announceAccess(folder, 'list');
    try {
      return this.excludes(folder) ? [] : readdirSync(folder);
    } catch {
      return [];
    }
  }
}

function findRealPath(path: string): string[] {
  try {
    return path === '' ? [] : [realpathSync(path)];
  } catch {
    return [];
  }
}

/** A home folder that is under Git for its dotfiles is no project's repository. */
function findRepository(folder: string): string | undefined {
  if (folder === dirname(folder) || findRealPath(homedir()).includes(folder)) return undefined;
  return existsSync(join(folder, '.git')) ? folder : findRepository(dirname(folder));
}
