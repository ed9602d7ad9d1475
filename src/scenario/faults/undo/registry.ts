import type { Remotes } from '../../../infra/remote/remotes.js';
import { continueProcess } from './continue-process.js';
import type { UndoKind, UndoTarget, StoredUndo, AnyUndoKind } from './define-undo.js';
import { deleteRules } from './delete-rules.js';
import { endCommand } from './end-command.js';
import { endMaintenance } from './end-maintenance.js';
import { execute } from './execute.js';
import { liftLimits } from './lift-limits.js';
import { nothing } from './nothing.js';
import { removeContainer } from './remove-container.js';
import { restoreConfig } from './restore-config.js';
import { startContainer } from './start-container.js';
import { stopDelay } from './stop-delay.js';
import { unpauseContainer } from './unpause-container.js';
import { usersUndo } from './users-undo.js';
import { freeQuota } from './free-quota.js';
import { restoreDisk } from './restore-disk.js';

/** The ways to undo what faults and steps do by themselves. A target lists those of its actions. */
export const UNDO_KINDS = [
  startContainer,
  deleteRules,
  continueProcess,
  unpauseContainer,
  execute,
  removeContainer,
  stopDelay,
  liftLimits,
  restoreDisk,
  freeQuota,
  endMaintenance,
  endCommand,
  usersUndo,
  restoreConfig,
  nothing,
] as const;

type DataOf<Kind> = Kind extends UndoKind<infer Data> ? Data : never;
export type UndoData = DataOf<(typeof UNDO_KINDS)[number]>;

/**
 * How to undo an injection. Plain data, written to disk before the injection, so that another process can undo it after
 * a kill -9 of the harness. Undoing what was never injected, or twice, must be harmless.
 */
export type UndoRecord = UndoTarget & UndoData;

/** @throws Error for a record of a kind that this version does not know. */
export function undoKindOf(record: StoredUndo, ofTargets: readonly AnyUndoKind[] = []): AnyUndoKind {
  const kind = [...UNDO_KINDS, ...ofTargets].find(({ name }) => name === record.undo);
  if (!kind) throw new Error(`this version cannot undo ${record.undo}`);
  return kind;
}

/** Undoes an injection by its record and proves that it is gone. Returns the proof as text. */
export function undo(remotes: Remotes, record: StoredUndo, ofTargets?: readonly AnyUndoKind[]): Promise<string> {
  return undoKindOf(record, ofTargets).undo(remotes, record);
}

/** As `undo`, for a run that has ended, possibly in the middle of the injection. */
export async function undoOfEndedRun(
  remotes: Remotes,
  record: StoredUndo,
  ofTargets?: readonly AnyUndoKind[],
): Promise<string> {
  const kind = undoKindOf(record, ofTargets);
  if (kind.undoOfEndedRun) return kind.undoOfEndedRun(remotes, record);
  const finished = (await kind.finishInjection?.(remotes, record)) ?? null;
  const proof = await kind.undo(remotes, record);
  return finished === null ? proof : `${finished}, and it was ${proof}`;
}
