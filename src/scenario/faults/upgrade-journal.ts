import type { NodeRef } from '../../infra/remote/remote.js';
import type { Entry } from './journal.js';

/** Gives the entries of a stored undo journal today's shape, and leaves those of today as they are. */
export function upgradeJournal(stored: readonly Entry[]): Entry[] {
  return stored.flatMap((entry): Entry[] => {
    if (!('record' in entry)) return [entry];
    // Each record once named the image of the helper containers, if it needed one.
    const { toolsImage } = entry.record as { toolsImage?: string };
    return [{ ...entry, record: addRef(entry.record) }, ...(toolsImage === undefined ? [] : [{ toolsImage }])];
  });
}

/** A record once named its container by `containerId`, also in `members`. That of a whole project is empty. */
function addRef<T extends object>(stored: T): T {
  const { containerId: id, ...rest } = stored as { containerId?: string; project?: string; members?: object[] };
  if (id === undefined) return stored;
  const ref: NodeRef = id === '' ? { via: 'none', id: rest.project ?? '' } : { via: 'docker', id };
  return { ...rest, ref, ...(rest.members && { members: rest.members.map(addRef) }) } as T;
}
