import type { Cleanup } from '../../core/cleanup.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { newRunOwner, runLabelOf } from '../../docker/labels.js';
import { Journal } from '../../faults/journal.js';
import { bringUp, removeStack, type StackOptions } from '../../stack/stack.js';
import type { FoundProject } from '../../user-compose/project.js';
import type { Cluster } from '../../components/cluster.js';
import { orphansOnEngine } from './residue-and-orphans.js';
import { useProject } from '../project/use-project.js';

/** Where a run has its stack, if not on one that it brings up. */
export interface UserProject {
  /** The user's own compose project. */
  project?: FoundProject | undefined;
}

/** A running stack with the journal of its faults. */
export interface RunningStack {
  cluster: Cluster;
  journal: Journal;
}

/**
 * Brings up a stack, or takes the project that is there. `cleanup` removes the stack, unless it is to be kept, and
 * knows of it before any part of it is created. `removed` is called with what is left on the engine after the removal.
 * @throws EnvironmentError when it does not come up.
 */
export async function startStack(
  options: Omit<StackOptions, 'runId'> & UserProject,
  cleanup: Cleanup,
  removed: (left: string[]) => void = () => undefined,
): Promise<RunningStack> {
  const { engine, keep, project, images } = options;
  if (project) return useProject({ engine, project, toolsImage: images.names.tools }, cleanup, removed);
  const runId = runLabelOf(newRunOwner(keep));
  const journal = new Journal(runId, engine.place);
  cleanup.add('the stack', async () => {
    if (keep) return;
    await within(removeStack(engine, runId), 'the tear-down of the stack', timeout('tearDown'));
    journal.discard();
    removed(await orphansOnEngine(engine, runId));
  });
  const { cluster } = await bringUp({ ...options, runId });
  journal.stackIsUp(cluster.toolsImage);
  return { cluster, journal };
}
