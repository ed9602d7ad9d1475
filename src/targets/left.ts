import { parseRunLabel } from '../infra/docker/labels.js';
import { openEntries } from '../scenario/faults/journal.js';
import type { StoredUndo } from '../scenario/faults/undo/define-undo.js';
import { undoKindOf } from '../scenario/faults/undo/registry.js';
import { UNDO_OF_TARGETS } from './registry.js';

/** What the drills of this process could not undo, and how to remove it. Empty if there is nothing. */
export function describeLeftOnHosts(): string {
  const own = openEntries().filter(({ runId, isOfHosts }) => isOfHosts && parseRunLabel(runId)?.pid === process.pid);
  const describe = (record: StoredUndo): string | never[] =>
    undoKindOf(record, UNDO_OF_TARGETS).describeLeft?.(record) ?? [];
  const lines = new Set(own.flatMap(({ records }) => records.flatMap(describe)));
  if (lines.size === 0) return '';
  const end = '`patroni-chaos heal` removes all of it, once the cluster answers.';
  return `\nNot known to be healed:\n${[...lines].map((line) => `  ${line}\n`).join('')}${end}\n`;
}
