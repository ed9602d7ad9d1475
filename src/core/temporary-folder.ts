import { rmSync } from 'node:fs';
import { mkdtemp, readdir, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasMountIn, readMounts } from './mounts.js';
import { processExists } from './process-identity.js';

/** The number is the process it belongs to. */
const NAME = /^patroni-chaos-(\d+)-\w{6}$/;

/**
 * Calls `use` with a new temporary folder in `parent`, and removes it afterwards. Folders of processes that were killed
 * before they could do so are removed first.
 */
export async function withTemporaryFolder<T>(use: (folder: string) => Promise<T>, parent = tmpdir()): Promise<T> {
  const folder = await newFolder(parent);
  try {
    return await use(folder);
  } finally {
    await removeUnlessMountedIn(folder);
  }
}

/** They share one listener, since Node warns of more than ten. */
const untilExit: string[] = [];

function removeAtExit(): void {
  for (const folder of untilExit) rmSync(folder, { recursive: true, force: true });
}

/** A temporary folder that only this user can enter, and that is removed when the process ends. */
export async function folderUntilExit(): Promise<string> {
  const folder = await newFolder(tmpdir());
  if (untilExit.length === 0) process.once('exit', removeAtExit);
  untilExit.push(folder);
  return folder;
}

async function newFolder(parent: string): Promise<string> {
  await removeAbandoned(parent);
  return mkdtemp(join(parent, `patroni-chaos-${process.pid}-`));
}

async function removeAbandoned(parent: string): Promise<void> {
  for (const name of await readdir(parent)) {
    const pid = Number(NAME.exec(name)?.[1]);
    if (Number.isNaN(pid) || processExists(pid)) continue;
    // Another user's folder stays where it is.
    await removeUnlessMountedIn(join(parent, name)).catch(() => undefined);
  }
}

/** A killed mmdebstrap may leave folders of this machine, such as /dev/shm, mounted in its own. They must stay. */
async function removeUnlessMountedIn(folder: string): Promise<void> {
  const real = await realpath(folder).catch(() => folder);
  if (hasMountIn(real, readMounts())) return;
  await rm(folder, { recursive: true, force: true });
}
