import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { forgetJournal, openEntries } from '../../scenario/faults/journal.js';
import { listProcesses } from '../../core/process-identity.js';
import { ownerState, parseRunLabel } from '../../infra/docker/labels.js';
import type { Engine } from '../../infra/docker/engine.js';
import { composeProjectOf } from '../../targets/stack/stack.js';
import { listResources, removeRuns, sweepDeadRuns, type RunResources } from '../../infra/docker/sweep.js';
import type * as Restorer from '../../targets/restore-projects.js';

/**
 * Once nothing has appeared for this long, a run that was killed during bring-up counts as settled. On a saturated
 * machine the engine took 2 s to create a network.
 */
const QUIET_MS = 3000;
/**
 * The quiet period lasts at least this many times as long as a listing: an engine that lists slowly also creates
 * slowly. Beside three other stacks, a network appeared after more than 3 s.
 */
const LISTS_OF_QUIET = 10;

/**
 * Removes what killed runs left on the engine, and what the engine still creates for them. Kept stacks stay. Returns
 * what was removed.
 */
export async function sweepKilledRuns(
  { docker, place }: Pick<Engine, 'docker' | 'place'>,
  quietMs = QUIET_MS,
): Promise<RunResources[]> {
  const killed = runsKilledInBringUp(place).filter((runId) => parseRunLabel(runId)?.kept === false);
  const toHeal = (await loadRestorer(place))?.runsToHeal({ place }, { all: false }) ?? [];
  const swept = await sweepDeadRuns(docker, toHeal);
  forgetSwept(swept, place);
  return [...swept, ...(await removeLateResources(docker, killed, quietMs))];
}

/** Deletes the journals whose faults have gone with their containers. One with a fault on another cluster stays. */
function forgetSwept(swept: readonly RunResources[], place: string | undefined): void {
  for (const { runId, records, isUp } of openEntries(place)) {
    const removed = swept.find(({ run }) => run === runId);
    if (removed && isUp && records.every(({ ref }) => removed.containers.includes(ref.id))) forgetJournal(runId);
  }
}

/** What heals a user's cluster after a killed run; undefined without a journal. It loads all targets. */
export async function loadRestorer(place: string | undefined): Promise<typeof Restorer | undefined> {
  return openEntries(place).length === 0 ? undefined : import('../../targets/restore-projects.js');
}

/** Finds in the journals the runs on that engine whose process, of this machine, died during bring-up. */
export function runsKilledInBringUp(place?: string): string[] {
  return openEntries(place).flatMap(({ runId, isUp }) => {
    const owner = parseRunLabel(runId);
    return !isUp && owner !== null && ownerState(owner) === 'dead' ? [runId] : [];
  });
}

/**
 * Docker finishes creating containers after its client was killed. Ends the orphaned `docker compose`, removes
 * resources until none has appeared for QUIET_MS, and deletes the journal. Returns what it removed.
 * @throws EnvironmentError when resources keep appearing.
 */
export async function removeLateResources(
  docker: Docker,
  runIds: readonly string[],
  quietMs = QUIET_MS,
): Promise<RunResources[]> {
  if (runIds.length === 0) return [];
  const late: RunResources[] = [];
  let quietSince = performance.now();
  let slowestListMs = 0;
  const look = async () => {
    for (const runId of runIds) {
      const still = endComposeOf(composeProjectOf(runId));
      const askedMs = performance.now();
      const listed = await listResources(docker, runId);
      slowestListMs = Math.max(slowestListMs, performance.now() - askedMs);
      const came = await removeRuns(docker, listed);
      late.push(...came);
      if (still > 0 || came.length > 0) quietSince = performance.now();
    }
    const quiet = performance.now() - quietSince >= Math.max(quietMs, LISTS_OF_QUIET * slowestListMs);
    return quiet
      ? { done: true as const, value: null }
      : { done: false as const, saw: `removed late resources ${late.length} times` };
  };
  const what = 'the engine to stop creating resources for killed runs';
  await waitFor(look, { what, timeoutMs: timeout('composeUp'), intervalMs: 250 });
  runIds.forEach(forgetJournal);
  return late;
}

/** Ends every `docker compose` of a project whose run is dead. Returns their number. */
function endComposeOf(project: string): number {
  const mine = listProcesses().filter(
    ({ args }) => args.includes(project) && args.some((word) => /compose$/.test(word)),
  );
  for (const { pid } of mine) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
  return mine.length;
}
