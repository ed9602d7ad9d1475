import type { Engine } from '../../infra/docker/engine.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { sweepServices } from '../../infra/docker/services.js';
import type { StackImages } from '../../infra/images/images.js';
import { loadRestorer, sweepKilledRuns } from './killed-runs.js';
import { provideImages, type ImageNeeds } from '../../infra/setup/stack-images.js';
import type { NamedTarget, OpenContext } from '../../targets/shared/target.js';
import type { GuardedProject } from '../state/guard.js';

/** What the runs of one command share. */
export interface ReadyEngine {
  /** Absent for runs on hosts, as are the images. */
  engine?: Engine | undefined;
  images?: StackImages | undefined;
  /** The user's own cluster; to be closed. */
  project: GuardedProject | null;
}

/**
 * Makes the engine ready for runs: with the images for `needs`, without what killed runs left, and with the user's own
 * cluster, if there is a `target`.
 * @throws as connectEngine, provideImages and the target's `open`
 */
export async function prepareEngine(
  target: NamedTarget | undefined,
  needs: readonly ImageNeeds[],
  { log, signal }: { log: (line: string) => void; signal: AbortSignal },
): Promise<ReadyEngine> {
  const provide = async (engine: Engine, file?: { paths: string[]; project: string }): Promise<StackImages> => {
    const own = file && [{ composeFiles: file.paths, besides: needs.flatMap(({ besides = [] }) => besides) }];
    const images = await provideImages(engine, own ?? needs, { log, signal });
    await sweep(engine, log, file?.project);
    return images;
  };
  if (!target) {
    const engine = await connectEngine();
    return { engine, images: await provide(engine), project: null };
  }
  const restore: OpenContext['restore'] = async (isNamed) => {
    const { restoreProjects } = await import('../../targets/restore-projects.js');
    const { lines } = await restoreProjects(undefined, () => true, { all: false, isNamed });
    lines.forEach(log);
    return lines.length > 0;
  };
  const { guardProject } = await import('../state/guard.js');
  const project = guardProject(await target.open({ log, signal, restore, prepareEngine: provide }), log);
  return { engine: project.engine, images: project.images, project };
}

/**
 * Removes what killed runs left on the engine, and heals projects that are not ours. Takes down only `project`: the
 * owner of another one may use it by now.
 */
export async function sweep(engine: Engine, notify: (text: string) => void, project?: string): Promise<void> {
  const restored = await (await loadRestorer(engine.place))?.restoreProjects(engine, (started) => started === project);
  for (const line of restored?.lines ?? []) notify(line);
  await sweepOwn(engine, notify);
}

/** Removes what killed runs left of our own stacks. */
export async function sweepOwn(engine: Engine, notify: (text: string) => void): Promise<void> {
  if ((await sweepServices(engine)) > 0) notify('removed the workers of a killed campaign from the Swarm');
  for (const { containers, networks, volumes } of await sweepKilledRuns(engine)) {
    const counts = `${containers.length} containers, ${networks.length} networks, ${volumes.length} volumes`;
    notify(`removed what a killed run had left: ${counts}`);
  }
}
