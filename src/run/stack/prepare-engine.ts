import type { Engine } from '../../infra/docker/engine.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { sweepServices } from '../../infra/docker/services.js';
import type { StackImages } from '../../infra/images/images.js';
import { withOverride } from '../../targets/compose/compose-file.js';
import { restoreProjects } from '../project/restore-projects.js';
import { sweepKilledRuns } from './killed-runs.js';
import { provideImages, type ImageNeeds } from '../../infra/setup/stack-images.js';
import { nameProject, openProject, type ComposeOptions, type OpenProject } from '../project/compose-project.js';
import { openHostsProject } from '../project/hosts-project.js';
import { openPodsProject } from '../project/pods-project.js';

/** What the runs of one command share. */
export interface ReadyEngine {
  /** Absent for runs on hosts, as are the images. */
  engine?: Engine | undefined;
  images?: StackImages | undefined;
  /** The user's own compose project; to be closed. */
  project: OpenProject | null;
}

/**
 * Makes the engine ready for runs: with the images for `needs`, without what killed runs left, and with the user's own
 * compose project, if the options name one.
 * @throws as connectEngine, nameProject, provideImages and openProject
 */
export async function prepareEngine(
  options: ComposeOptions,
  needs: readonly ImageNeeds[],
  { log, signal }: { log: (line: string) => void; signal: AbortSignal },
): Promise<ReadyEngine> {
  const { compose, ssh } = options;
  if (ssh !== undefined) return { project: await openHostsProject(options, { log, signal }) };
  if (options.kube !== undefined) return { project: await openPodsProject(options, { log, signal }) };
  const engine = await connectEngine();
  const named = compose === undefined ? null : await nameProject(engine, { ...options, compose });
  const own = named && [
    { composeFiles: withOverride(named.file.path), besides: needs.flatMap(({ besides = [] }) => besides) },
  ];
  const images = await provideImages(engine, own ?? needs, { log, signal });
  await sweep(engine, log, named?.file.project);
  const project = named && (await openProject(engine, named, { log, signal, imageTag: images.tag }));
  return { engine, images, project };
}

/**
 * Removes what killed runs left on the engine, and heals projects that are not ours. Takes down only `project`: the
 * owner of another one may use it by now.
 */
export async function sweep(engine: Engine, notify: (text: string) => void, project?: string): Promise<void> {
  for (const line of (await restoreProjects(engine, (started) => started === project)).lines) notify(line);
  await sweepOwn(engine, notify);
}

/** Removes what killed runs left of our own stacks. */
export async function sweepOwn(engine: Engine, notify: (text: string) => void): Promise<void> {
  if ((await sweepServices(engine)) > 0) notify('swept the workers of a killed campaign from the Swarm');
  for (const { containers, networks, volumes } of await sweepKilledRuns(engine)) {
    const counts = `${containers.length} containers, ${networks.length} networks, ${volumes.length} volumes`;
    notify(`swept what a killed run had left: ${counts}`);
  }
}
