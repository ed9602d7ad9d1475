import type { Edit } from '../../cluster/source/edit.js';
import { isSetBySql } from '../../cluster/state/commits.js';
import { editSource } from '../load.js';
import { importSource } from '../sources/import-stack.js';
import { checkedStack, withEdits } from './edit-stack.js';
import type { Input } from './input.js';

const edited = new WeakMap<Input, Map<string, Promise<Input>>>();

/** Returns the cluster as it is after some fixes. @throws UsageError if it is then not valid. */
export function editInput(input: Input, edits: readonly Edit[]): Promise<Input> {
  if (edits.length === 0) return Promise.resolve(input);
  const [known, key] = [edited.get(input) ?? new Map<string, Promise<Input>>(), JSON.stringify(edits)];
  const result = known.get(key) ?? loadEdited(applyToCommits(input, edits), edits);
  edited.set(input, known.set(key, result));
  return result;
}

async function loadEdited(input: Input, edits: readonly Edit[]): Promise<Input> {
  if (!input.imported) return { ...input, stack: await withEdits(input.stack, edits) };
  const { source, deployment } = input.imported;
  const imported = await importSource(editSource(source, edits, deployment));
  // Options may have chosen the twin's packages.
  const { suite, versions, patroniSource, changes, clusterName, nodeNames } = input.stack;
  const stack = await checkedStack(
    { ...imported.stack, suite, versions, patroniSource, changes, clusterName, nodeNames },
    '',
  );
  // Without any file of a node, only the twin can take a node's setting.
  const ofTwin = edits.filter(({ of }) => of === 'node' && deployment.nodes.files.size === 0);
  return { ...input, imported, stack: ofTwin.length > 0 ? await withEdits(stack, ofTwin) : stack };
}

/** An edit of synchronous_commit replaces the value in force, unless SQL has set that. */
function applyToCommits(input: Input, edits: readonly Edit[]): Input {
  const { wal } = input;
  const isEdited = edits.some((edit) => edit.of === 'dynamic' && edit.path.at(-1) === 'synchronous_commit');
  if (!isEdited || !wal?.commits) return input;
  const skipping = wal.commits.skipping.filter(isSetBySql);
  return { ...input, wal: { ...wal, commits: skipping.length > 0 ? { ...wal.commits, skipping } : undefined } };
}
