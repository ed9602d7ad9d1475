import type { Cleanup } from '../../core/cleanup.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { Journal } from '../../scenario/faults/journal.js';
import { bringUp, removeStack, type Stack, type StackOptions } from '../../targets/stack/stack.js';
import type { Cluster } from '../../cluster/components/cluster.js';
import { requireDocker } from '../../infra/remote/docker.js';
import { orphansOnEngine } from '../../targets/stack/orphans.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { awaitFailedStart } from './watch-start.js';

/** Where a run has its stack, if not on one that it brings up. */
export interface UserProject {
  /** The user's own compose project. */
  project?: FoundProject | undefined;
  /** As for `useProject`. */
  firstLeader?: string | undefined;
  /** Ends the run with an error of work in the background. */
  crash?: ((error: Error) => void) | undefined;
}

/** A run on hosts has neither an engine nor images. */
export type StartOptions = Omit<StackOptions, 'runId' | 'engine' | 'images'> &
  UserProject & { engine?: StackOptions['engine'] | undefined; images?: StackOptions['images'] | undefined };

/** A running stack with the journal of its faults. */
export interface RunningStack {
  cluster: Cluster;
  journal: Journal;
  /** It was not brought up for this run. */
  used?: boolean;
}

/**
 * Brings up a stack, or takes the project that is there. `cleanup` removes the stack, unless it is to be kept, and
 * knows of it before any part of it is created. `removed` is called with what is left on the engine after the removal.
 * @throws EnvironmentError when it does not come up.
 */
export async function startStack(
  options: StartOptions,
  cleanup: Cleanup,
  removed: (left: string[]) => void = () => undefined,
): Promise<RunningStack> {
  const { keep, project } = options;
  const toolsImage = options.images?.names.tools;
  if (project) {
    const { useProject } = await import('../../targets/shared/use-project.js');
    return useProject({ ...options, engine: options.engine, project, toolsImage }, cleanup, removed);
  }
  const engine = requireDocker(options.engine, 'a stack of our own');
  const images = requireDocker(options.images, 'a stack of our own');
  const runId = runLabelOf(newRunOwner(keep));
  const journal = new Journal(runId, engine.place);
  cleanup.add('the stack', async () => {
    if (keep) return;
    await within(removeStack(engine, runId), 'the tear-down of the stack', timeout('tearDown'));
    journal.discard();
    removed(await orphansOnEngine(engine, runId));
  });
  const { cluster } = await bringUpWatched({ ...options, engine, images, runId });
  journal.stackIsUp(cluster.toolsImage);
  return { cluster, journal };
}

/** As `bringUp`, but it gives up as soon as a node has failed for good. */
export function bringUpWatched(options: StackOptions): Promise<Stack> {
  const { engine, settings } = options;
  return bringUp({
    ...options,
    awaitFailure: (cluster, signal) => awaitFailedStart({ docker: engine.docker, cluster, settings }, signal),
  });
}
