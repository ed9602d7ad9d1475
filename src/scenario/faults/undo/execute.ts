import { retry } from '../../../core/wait.js';
import { execute as run } from '../../../infra/remote/remote.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface Execute {
  undo: 'execute';
  command: string[];
  /** Who runs it; by default root. */
  user?: string;
  /** The proof, as text, if the command succeeds. */
  proof: string;
}

/**
 * Runs a command on the node, to undo changes that outlive a restart: a program that was set aside, a full disk.
 * The command must fail if it cannot undo them. It is tried again for a while: in a container that was just started,
 * the supervisor may not listen yet.
 */
export const execute = defineUndo<Execute>({
  name: 'execute',
  order: 'in-running-node',
  undo: async ({ remoteOf, docker }, { ref, command, user, proof }) => {
    // A host that is down comes back with the change.
    if (docker && (await remoteOf(ref).state()).is === 'down') return 'it is gone with its container';
    await retry('the command that undoes it', () => run(remoteOf(ref), command, { user }));
    return proof;
  },
  leftover: nothingLeft,
});
