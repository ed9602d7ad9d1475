import { existsSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';

/** Whether an absolute path is that folder, or lies below it. No link is followed. */
export function isWithin(path: string, folder: string): boolean {
  return `${path}${sep}`.startsWith(join(folder, sep));
}

/** A path that leads nowhere stays as it is. */
export function followLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
