import { readFileSync } from 'node:fs';

/** A mounted file system. */
export interface Mount {
  path: string;
  type: string;
  options: string[];
}

/** What this process sees mounted, oldest first; empty on a system without /proc. */
export function readMounts(): Mount[] {
  try {
    return parseMounts(readFileSync('/proc/self/mounts', 'utf8'));
  } catch {
    return [];
  }
}

/** Parses the format of fstab(5), in which a space in a path is `\040`. */
export function parseMounts(text: string): Mount[] {
  return text.split('\n').flatMap((line) => {
    const [, escaped, type, options] = line.split(' ');
    if (escaped === undefined || type === undefined || options === undefined) return [];
    const path = escaped.replace(/\\([0-7]{3})/g, (_all, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    );
    return [{ path, type, options: options.split(',') }];
  });
}

/** Whether anything is mounted below a folder, which is given without symbolic links. */
export function hasMountIn(folder: string, mounts: readonly Mount[]): boolean {
  return mounts.some(({ path }) => path.startsWith(`${folder}/`));
}
