import { UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import type { Engine } from '../../infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { Journal } from '../../scenario/faults/journal.js';
import { projectResources } from '../../scenario/faults/undo/restore-project.js';
import { undo, type UndoRecord } from '../../scenario/faults/undo/registry.js';
import { readComposeFile, startProject, type ComposeFile } from '../../targets/compose/compose-file.js';
import { containersOf, runningProject } from '../../targets/compose/containers.js';
import { parseMap } from '../../targets/compose/map-option.js';
import { findProject, startTimeoutMs, type FoundProject, type ProjectOptions } from '../../targets/compose/project.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { readDsn } from '../../targets/compose/dsn.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import type { HostsOptions } from './hosts-project.js';

/** The options of `run` and `campaign` for the user's own compose project. */
export interface ComposeOptions extends HostsOptions {
  compose?: string | undefined;
  map?: readonly string[] | undefined;
  dsn?: string | undefined;
  allowFaults?: boolean | undefined;
  allowCommands?: boolean | undefined;
}

/** What a compose file is, before anything is asked of its containers. */
export type NamedProject = Omit<ProjectOptions, 'name'>;

export interface OpenProject {
  /** Waits until the cluster is whole after an earlier run, and asks again what there is. */
  find: () => Promise<FoundProject>;
  /** The `stack` of a scenario that runs on it. */
  stack: Scenario['stack'];
  /** Takes down what was started for it. */
  close: () => Promise<void>;
}

const ALLOW = 'patroni-chaos.allow';
/** For the answers of a project that runs. */
const ANSWER_MS = 15_000;

/** @throws UsageError `NO_COMPOSE_FILE` for options that mean nothing without `--compose`. */
export function refuseProjectOptions(options: ComposeOptions): void {
  const { compose, ssh, map, dsn, allowFaults = false, sshConfig, powerOff, powerOn, dryRun } = options;
  if ((ssh ?? options.kube) !== undefined) return;
  const ofHosts = { '--ssh-config': sshConfig, '--power-off': powerOff, '--power-on': powerOn, '--dry-run': dryRun };
  const [flag] = Object.entries(ofHosts).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw new UsageError(`expected --ssh HOSTS${flag === '--dry-run' ? ' or --kube' : ''} with ${flag}`, {
      code: 'NO_HOSTS',
    });
  if (compose !== undefined) return;
  const given = Object.entries({ '--map': map, '--dsn': dsn, '--allow-faults': allowFaults || undefined });
  const [option] = given.find(([, value]) => value !== undefined) ?? [];
  if (option === undefined) return;
  throw new UsageError(`expected --compose FILE with ${option}: stacks of our own do not need it`, {
    code: 'NO_COMPOSE_FILE',
  });
}

/**
 * Reads a compose file, and whether its project may be broken. Changes nothing.
 * @throws UsageError `NOT_ALLOWED` without the owner's permission, and as readComposeFile and parseMap.
 */
export async function nameProject(
  engine: Engine,
  { compose, map = [], dsn, allowFaults = false, allowCommands }: ComposeOptions & { compose: string },
): Promise<NamedProject> {
  const mappings = parseMap(map);
  const { login, shown } = dsn === undefined ? {} : readDsn(dsn);
  const given = [
    `--compose ${shellQuoted(compose)}`,
    ...map.map((word) => `--map ${shellQuoted(word)}`),
    ...(shown === undefined ? [] : [`--dsn ${shellQuoted(shown)}`]),
    ...(allowFaults ? ['--allow-faults'] : []),
    ...(allowCommands ? ['--allow-commands'] : []),
  ].join(' ');
  const read = await readComposeFile(compose, engine);
  const file = { ...read, project: await runningProject(engine, read) };
  if (!allowFaults) await requireLabels(engine, file);
  return { file, options: given, map: mappings, login };
}

/**
 * Finds the cluster of a project, and starts the project if it is not up.
 * @throws as startProject and findProject
 */
export async function openProject(
  engine: Engine,
  named: NamedProject,
  { log, signal, imageTag }: { log: (line: string) => void; signal: AbortSignal; imageTag: string },
): Promise<OpenProject> {
  const { file } = named;
  const options = { ...named, name: file.project };
  const containers = await containersOf(engine, file.project);
  const isUp = containers.some(({ inspected }) => inspected.State.Running);
  const close = isUp ? () => Promise.resolve() : await startIt(engine, file, { log, signal, imageTag });
  try {
    const found = await findProject(engine, options, { timeoutMs: isUp ? ANSWER_MS : startTimeoutMs(), signal });
    log(`compose project ${file.project}: ${found.lines.join(', ')}`);
    for (const note of found.routeNotes ?? []) log(note);
    const find = () => findProject(engine, options, { timeoutMs: timeout('recovered'), signal });
    return { find, stack: stackOfProject(found), close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** The `stack` of a scenario that runs on what was found. */
export function stackOfProject({ settings, ignored: changes, description: project }: FoundProject): Scenario['stack'] {
  // Patroni's own defaults: what differs is in force, and asked for.
  return scenarioSchema.shape.stack.parse({ profile: 'production', settings, project, changes });
}

/** Whether the options name a cluster of the user's, whose nodes and routes are known only once it is found. */
export function namesProject({ compose, ssh, kube }: ComposeOptions): boolean {
  return (compose ?? ssh ?? kube) !== undefined;
}

/** As its owner would, with `docker compose up -d`. Returns the way back, which is journaled first. */
async function startIt(
  engine: Engine,
  file: ComposeFile,
  { log, signal, imageTag }: Parameters<typeof openProject>[2],
): Promise<() => Promise<void>> {
  log(`${file.project} is not up: starting it with docker compose up, and taking it down at the end`);
  const runId = runLabelOf(newRunOwner(false));
  const journal = new Journal(runId, engine.place);
  const before = await projectResources(engine.docker, file.project);
  const record: UndoRecord = {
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
    await undo(remotesOf(engine, { runId }), record);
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
