import { join } from 'node:path';
import { folderUntilExit } from '../../core/temporary-folder.js';

let folder: Promise<string> | undefined;
let count = 0;

/** A new path for a Unix socket that only this user can reach. Every user of a machine can connect to its loopback. */
export async function newPrivateSocket(): Promise<string> {
  const name = String((count += 1));
  return join(await (folder ??= folderUntilExit()), name);
}
