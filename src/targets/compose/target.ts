import { UsageError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { type Engine, connectEngine } from '../../infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { Journal } from '../../scenario/faults/journal.js';
import { projectResources, restoreProject, type RestoreProject } from './restore-project.js';
import { readComposeFile, startProject, type ComposeFile, withOverride } from '../../infra/docker/compose-file.js';
import { containersOf, requireRunning, runningProject } from './containers.js';
import { findProject, startTimeoutMs, type ProjectOptions } from './project.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import {
  type Target,
  type FoundProject,
  type OpenContext,
  type OpenProject,
  stackOfProject,
} from '../shared/target.js';
import { IN_PROJECT } from './effects.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import { readCommitState } from '../shared/state.js';

const ALLOW = 'patroni-chaos.allow';
/** For the answers of a project that runs. */
const ANSWER_MS = 15_000;

/** A compose project on this machine's engine. */
export const composeTarget: Target = {
  option: 'compose',
  undoKinds: [...IN_PROJECT.undoKinds, restoreProject],
  name: ({ compose = '', allowFaults = false }, given) => {
    const locate = async (engine: Engine): Promise<ProjectOptions> => {
      const read = await readComposeFile(compose, engine);
      const name = await runningProject(engine, read);
      return { ...given, name, file: { ...read, project: name } };
    };
    return {
      find: async (signal) => {
        const engine = await connectEngine();
        const options = await locate(engine);
        await requireRunning(engine, compose, options.name);
        return findProject(engine, options, { timeoutMs: ANSWER_MS, signal });
      },
      open: async (context) => {
        const engine = await connectEngine();
        const options = await locate(engine);
        if (!allowFaults && given.consent.length === 0) await requireLabels(engine, options.file);
        return openProject(engine, options, context);
      },
    };
  },
};

/**
 * Finds the cluster of a project, and starts the project if it is not up.
 * @throws as startProject and findProject
 */
async function openProject(engine: Engine, options: ProjectOptions, context: OpenContext): Promise<OpenProject> {
  const { file } = options;
  const { log, signal } = context;
  const images = await context.prepareEngine(engine, { paths: withOverride(file.path), project: file.project });
  const containers = await containersOf(engine, file.project);
  const isUp = containers.some(({ inspected }) => inspected.State.Running);
  const close = isUp ? () => Promise.resolve() : await startIt(engine, file, { log, signal, imageTag: images.tag });
  try {
    const look = async (timeoutMs: number): Promise<FoundProject> => {
      const seen = await findProject(engine, options, { timeoutMs, signal });
      if (!isUp && seen.description.identity) seen.description.identity.wasDown = true;
      return seen;
    };
    const found = await look(isUp ? ANSWER_MS : startTimeoutMs());
    log(`compose project ${file.project}: ${found.lines.join(', ')}`);
    for (const note of found.routeNotes ?? []) log(note);
    const find = () => look(timeout('recovered'));
    return { find, stack: stackOfProject(found, await readCommitState(found)), close, engine, images };
  } catch (error) {
    await close();
    throw error;
  }
}

/** As its owner would, with `docker compose up -d`. Returns the way back, which is journaled first. */
async function startIt(
  engine: Engine,
  file: ComposeFile,
  { log, signal, imageTag }: Pick<OpenContext, 'log' | 'signal'> & { imageTag: string },
): Promise<() => Promise<void>> {
  log(`${file.project} is not up: starting it with docker compose up, and taking it down at the end`);
  const runId = runLabelOf(newRunOwner(false));
  const journal = new Journal(runId, engine.place);
  const before = await projectResources(engine.docker, file.project);
  const record: UndoTarget & RestoreProject = {
    undo: 'restore-project',
    ref: { via: 'none', id: file.project },
    node: `project ${file.project}`,
    project: file.project,
    before,
  };
  journal.open(record);
  // What cannot be undone now is tried again by the next command.
  journal.stackIsUp();
  const close = async () => {
    await restoreProject.undo(remotesOf(engine, { runId }), record);
    journal.discard();
  };
  try {
    await startProject(file, engine, { signal, imageTag });
    return close;
  } catch (error) {
    await close();
    throw error;
  }
}

/** Every service that is broken must say that it may be. @throws UsageError `NOT_ALLOWED` */
async function requireLabels(engine: Engine, { path, project, services }: ComposeFile): Promise<void> {
  const running = await containersOf(engine, project);
  const labels =
    running.length > 0
      ? running.map(({ service, inspected }) => ({ service, labels: inspected.Config.Labels }))
      : Object.entries(services).map(([service, own]) => ({ service, labels: own.labels }));
  const without = labels.filter((one) => one.labels[ALLOW] !== 'true').map(({ service }) => service);
  if (without.length === 0) return;
  throw new UsageError(`expected permission to break ${path}, got none for ${without.join(', ')}`, {
    code: 'NOT_ALLOWED',
    hint:
      `A run kills and cuts off its containers. Add --allow-faults, or the label ${ALLOW}=true to each service and ` +
      'run `docker compose up -d` again.',
  });
}
