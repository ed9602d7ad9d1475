import { AsyncLocalStorage } from 'node:async_hooks';
import { resolve } from 'node:path';

/**
 * How a reader is about to use a path of the user's. `probe` asks only what is there, `list` looks at the entries of
 * a folder, and `walk` at all below it. `skim` learns what kind of file it is, and `read` takes its text.
 */
export type Access = 'probe' | 'list' | 'walk' | 'skim' | 'read';

/** Gets an absolute path. The reader goes on when it returns, so it can still put the file in place. */
export type AccessListener = (path: string, access: Access) => void;

const listeners = new AsyncLocalStorage<AccessListener>();

/** Calls `listener` for each access to the user's files that `work` makes. */
export function watchAccess<T>(listener: AccessListener, work: () => T): T {
  return listeners.run(listener, work);
}

/** Call it before you open a file of the user's, or look for one. The base of a change has only the files so named. */
export function announceAccess(path: string, access: Access): void {
  listeners.getStore()?.(resolve(path), access);
}
