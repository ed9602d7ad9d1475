import { execute } from '../../../infra/remote/remote.js';
import { runScript, type Remotes } from '../../../infra/remote/remotes.js';
import { defineUndo, type UndoTarget } from './define-undo.js';

export interface DeleteRules {
  undo: 'delete-rules';
  /** The comment of each rule of this injection, and of no other. */
  tag: string;
  /** Starts again in the node what was stopped for as long as the rules stood. */
  resume?: string[];
}

/** The data needed to delete tagged rules. Shared by several kinds of undo. */
type TaggedRules = Pick<DeleteRules, 'tag' | 'resume'> & UndoTarget;

/** Deletes the packet filter rules of one injection in the node's network namespace. */
export const deleteRules = defineUndo<DeleteRules>({
  name: 'delete-rules',
  order: 'any-time',
  undo: deleteTaggedRules,
  leftover: taggedRulesLeft,
});

export async function deleteTaggedRules(remotes: Remotes, record: TaggedRules): Promise<string> {
  if ((await remotes.remoteOf(record.ref).state()).is === 'down')
    return 'its network namespace, and the rules, are gone';
  await runScript(remotes, record, 'network', deleteRulesScript(record.tag));
  if (record.resume) await execute(remotes.remoteOf(record.ref), record.resume);
  return 'no rule of ours is left';
}

export async function taggedRulesLeft(remotes: Remotes, record: TaggedRules): Promise<string | null> {
  if ((await remotes.remoteOf(record.ref).state()).is === 'down') return null;
  const output = await runScript(remotes, record, 'network', `iptables-save | grep -c -- ${record.tag} || true`);
  const count = Number(output.trim());
  return count === 0 ? null : `${count} packet filter rules in ${record.node}`;
}

/** Deletes exactly the rules with that tag, and proves that none is left. Prints the time of the deletion. */
export function deleteRulesScript(tag: string): string {
  return `
for table in filter nat; do
  deletions=$(iptables-save -t $table | grep -- ${tag} | sed 's/^-A/-D/' || true)
  { echo "*$table"; echo "$deletions"; echo COMMIT; } | iptables-restore --noflush
done
echo "after $EPOCHREALTIME"
! iptables-save | grep -- ${tag}`;
}
