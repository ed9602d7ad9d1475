import { messageOf } from '../core/errors.js';
import type { Engine } from '../infra/docker/engine.js';
import { reasonToLeave } from '../infra/docker/labels.js';
import { forgetJournal, openEntries } from '../scenario/faults/journal.js';
import { runOnHost } from './scripts/run-script.js';
import { undoKindOf, undoOfEndedRun } from '../scenario/faults/undo/registry.js';
import { removeClients } from '../infra/docker/sweep.js';
import { isOfRemovedLab } from './lab/files.js';
import { remotesOf } from '../infra/remote/remotes.js';
import type { NodeRef } from '../infra/remote/remote.js';
import { type StoredUndo, isUndoOf, type UndoTarget } from '../scenario/faults/undo/define-undo.js';
import { UNDO_OF_TARGETS, remoteOfAnyTarget } from './registry.js';
import { hostScript } from './scripts/host-script.js';
import { type RestoreProject, restoreProject } from './compose/restore-project.js';

/** `all` is as for `reasonToLeave`. With `isNamed`, runs that touched any other node are left alone. */
interface Which {
  all: boolean;
  isNamed?: (ref: NodeRef) => boolean;
}

/** Whether a journal is that of a run on a compose project that is not ours. */
export function isOfProject(records: readonly StoredUndo[]): boolean {
  return records.some((record) => undoKindOf(record, UNDO_OF_TARGETS).restoresProject);
}

/** The journals of killed runs on compose projects that are not ours; without an engine, on hosts. `all`: as for `reasonToLeave`. */
function journalsOfProjects(engine: Pick<Engine, 'place'> | undefined, options: Which) {
  const isNamed = ({ ref }: StoredUndo): boolean => options.isNamed?.(ref) ?? true;
  return openEntries(engine?.place).filter(
    ({ runId, records, isOfHosts }) =>
      (engine ? isOfProject(records) : isOfHosts && records.every(isNamed)) && reasonToLeave(runId, options) === null,
  );
}

/** The killed runs that still have a fault in such a project. What is left of them on the engine belongs to it. */
export function runsToHeal(engine: Pick<Engine, 'place'>, options: { all: boolean }): string[] {
  return journalsOfProjects(engine, options)
    .filter(({ records }) => records.some((record) => !takesDown(record)))
    .map(({ runId }) => runId);
}

/**
 * Undoes what killed runs left in compose projects that are not ours: their faults, their tables, and what they had
 * started. Call it before the sweep, which removes helpers that faults still need.
 * Without an engine it does that for the runs on hosts.
 * `mayTakeDown` says which projects may be taken down: their owner may use them by now.
 * @returns a line for each, and whether all succeeded. What failed is tried again by the next command.
 */
export async function restoreProjects(
  engine: Engine | undefined,
  mayTakeDown: (project: string) => boolean = () => true,
  options: Which = { all: false },
): Promise<{ lines: string[]; isDone: boolean }> {
  const lines: string[] = [];
  let isDone = true;
  // The project is taken down last: its nodes have to run for the rest.
  const isLast = ({ records }: { records: readonly StoredUndo[] }) => Number(records.some(takesDown));
  for (const journal of journalsOfProjects(engine, options).sort((a, b) => isLast(a) - isLast(b))) {
    const { runId, records } = journal;
    if (records.some(({ ref }) => isOfRemovedLab(ref))) {
      forgetJournal(runId);
      continue;
    }
    const remotes = remotesOf(engine, journal, remoteOfAnyTarget);
    // A failure must not keep the faults in place. The sweep tries again, and reports it.
    if (engine) await removeClients(engine.docker, runId).catch(() => undefined);
    // A program may answer only once the faults on other hosts are gone. What fails here is tried again below.
    for (const record of records) {
      if (!isUndoOf(hostScript, record) || !record.asked) continue;
      await runOnHost(remotes, record, record.late ?? record.script).catch(() => undefined);
    }
    let isUndone = true;
    const unhealed = new Set<string>();
    for (const record of records) {
      if (takesDown(record) && !mayTakeDown(record.project)) {
        isUndone = false;
        lines.push(`${record.node} was started by a killed run: \`patroni-chaos heal\` takes it down, with its data`);
        continue;
      }
      // What is still to be healed needs its nodes.
      if (!isDone && takesDown(record)) {
        isUndone = false;
        break;
      }
      try {
        const proof = await undoOfEndedRun(remotes, record, UNDO_OF_TARGETS);
        // The release of a host's guard does not heal a host whose program is down.
        if (!isUndoOf(hostScript, record) || !unhealed.has(record.ref.id))
          lines.push(`healed ${record.node}: ${proof}`);
      } catch (error) {
        unhealed.add(record.ref.id);
        [isUndone, isDone] = [false, false];
        lines.push(`could not heal ${record.node}: ${messageOf(error)}`);
      }
    }
    if (isUndone) forgetJournal(runId);
  }
  return { lines, isDone };
}

function takesDown(record: StoredUndo): record is UndoTarget & RestoreProject {
  return isUndoOf(restoreProject, record);
}
