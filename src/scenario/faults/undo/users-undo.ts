import { randomUUID } from 'node:crypto';
import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import { closeMarked } from '../journal.js';
import { describeResult, endNodeCommand, runNodeCommand, type NodeCommand, type SqlLogin } from '../node-command.js';
import type { RemoteOf } from '../../../infra/remote/remote.js';
import { defineUndo, nothingLeft, type UndoTarget } from './define-undo.js';

export interface UsersUndo {
  undo: 'users-undo';
  command: NodeCommand;
  mark: string;
  timeoutMs: number;
  /** SQL runs on the primary among these, and without them on the node of the record. */
  members?: UndoTarget[] | undefined;
}

/** The undo ran and failed. It is not tried again. */
export class UndoFailed extends Error {}

/** Runs the `undo` of an `sql` or `exec` step. Only once: unlike ours, it may do harm the second time. */
export const usersUndo = defineUndo<UsersUndo>({
  name: 'users-undo',
  order: 'in-running-node',
  undo: async ({ remoteOf }, record) => {
    const { command, mark, timeoutMs } = record;
    if ((await remoteOf(record.ref).state()).isGone) return 'it is gone with its container';
    const { ref, node } = 'sql' in command ? await awaitServer(remoteOf, record, command.login) : record;
    const result = await runNodeCommand(remoteOf(ref), command, { mark, timeoutMs });
    closeMarked(mark);
    if (result.exitCode === null) await endNodeCommand(remoteOf(ref), command, mark).catch(() => undefined);
    const text = `the step's undo on ${node}: ${describeResult(command, result)}`;
    if (result.exitCode !== 0) throw new UndoFailed(text);
    return text;
  },
  leftover: nothingLeft,
});

/** The node for an undo in SQL, once it answers. A leader that was just thawed is a second primary for a moment. */
function awaitServer(remoteOf: RemoteOf, record: UsersUndo & UndoTarget, login: SqlLogin): Promise<UndoTarget> {
  const nodes = record.members ?? [record];
  const sql = record.members ? 'SELECT NOT pg_is_in_recovery()' : 'SELECT true';
  const fits = ({ ref }: UndoTarget): Promise<boolean> =>
    runNodeCommand(remoteOf(ref), { sql, login }, { mark: randomUUID(), timeoutMs: timeout('answer') }).then(
      ({ stdout }) => stdout.trim() === 't',
      () => false,
    );
  const look = async (): Promise<Seen<UndoTarget>> => {
    const answers = await Promise.all(nodes.map(fits));
    const [value, another] = nodes.filter((_node, index) => answers[index]);
    return value && !another ? { done: true, value } : { done: false, saw: value ? 'several' : 'none' };
  };
  const what = `${record.members ? 'one primary' : `a session on ${record.node}`}, for the undo of a step`;
  return waitFor(look, { what, timeoutMs: timeout('recovered'), intervalMs: 500 });
}
