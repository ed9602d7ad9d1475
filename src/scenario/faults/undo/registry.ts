import type { Remotes } from '../../../infra/remote/remotes.js';
import { continueProcess } from './continue-process.js';
import type { UndoKind, UndoTarget } from './define-undo.js';
import { deleteRules } from './delete-rules.js';
import { dropTables } from './drop-tables.js';
import { endCommand } from './end-command.js';
import { endMaintenance } from './end-maintenance.js';
import { execute } from './execute.js';
import { liftLimits } from './lift-limits.js';
import { nothing } from './nothing.js';
import { removeContainer } from './remove-container.js';
import { restoreConfig } from './restore-config.js';
import { restoreProject } from './restore-project.js';
import { startContainer } from './start-container.js';
import { stopDelay } from './stop-delay.js';
import { unpauseContainer } from './unpause-container.js';
import { usersUndo } from './users-undo.js';
import { freeQuota } from './free-quota.js';
import { restoreDisk } from './restore-disk.js';
import { bootHost } from './boot-host.js';
import { hostScript } from './host-script.js';
import { awaitPod } from './await-pod.js';
import { deletePod } from './delete-pod.js';
import { releasePod } from './release-pod.js';

/** The only list of the ways to undo an injection. */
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
  dropTables,
  restoreProject,
  endCommand,
  usersUndo,
  restoreConfig,
  hostScript,
  bootHost,
  awaitPod,
  releasePod,
  deletePod,
  nothing,
] as const;

type DataOf<Kind> = Kind extends UndoKind<infer Data> ? Data : never;
export type UndoData = DataOf<(typeof UNDO_KINDS)[number]>;

/**
 * How to undo an injection. Plain data, written to disk before the injection, so that another process can undo it after
 * a kill -9 of the harness. Undoing what was never injected, or twice, must be harmless.
 */
export type UndoRecord = UndoTarget & UndoData;

const kinds: readonly UndoKind<UndoData>[] = UNDO_KINDS;

/** @throws Error for a record of a kind that this version does not know. */
export function undoKindOf(record: UndoRecord): UndoKind<UndoData> {
  const kind = kinds.find(({ name }) => name === record.undo);
  if (!kind) throw new Error(`this version cannot undo ${record.undo}`);
  return kind;
}

/** Undoes an injection by its record and proves that it is gone. Returns the proof as text. */
export function undo(remotes: Remotes, record: UndoRecord): Promise<string> {
  return undoKindOf(record).undo(remotes, record);
}

/** As `undo`, for a run that has ended, possibly in the middle of the injection. */
export async function undoOfEndedRun(remotes: Remotes, record: UndoRecord): Promise<string> {
  const kind = undoKindOf(record);
  if (kind.undoOfEndedRun) return kind.undoOfEndedRun(remotes, record);
  const finished = (await kind.finishInjection?.(remotes, record)) ?? null;
  const proof = await undo(remotes, record);
  return finished === null ? proof : `${finished}, and it was ${proof}`;
}

/** Describes what an undone injection still left in its node; null: nothing. */
export function residueOf(remotes: Remotes, record: UndoRecord): Promise<string | null> {
  return undoKindOf(record).leftover(remotes, record);
}
