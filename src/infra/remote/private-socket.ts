import { join } from 'node:path';
import { folderUntilExit } from '../../core/temporary-folder.js';
import { TUNNEL_SUFFIX } from '../../core/http.js';

let folder: Promise<string> | undefined;
let count = 0;

/** A new path for a Unix socket that only this user can reach. Every user of a machine can connect to its loopback. */
export async function newPrivateSocket(): Promise<string> {
  const name = `${(count += 1)}${TUNNEL_SUFFIX}`;
  return join(await (folder ??= folderUntilExit()), name);
}
