import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { formatJson } from '../json-output.js';
import { EnvironmentError, NotPossibleError, ExitCode, messageOf, UsageError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { forgetJournal, Journal, openEntries } from '../../scenario/faults/journal.js';
import { isOfProject, restoreProjects, runsToHeal } from '../../targets/restore-projects.js';
import { removeLateResources, runsKilledInBringUp } from '../../run/stack/killed-runs.js';
import { undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { sweepServices } from '../../infra/docker/services.js';
import { requireRoutesInReach } from '../../cluster/components/vip/bridge-access.js';
import { provideImages } from '../../infra/setup/stack-images.js';
import { socketFolder } from '../../infra/setup/trial-swarm.js';
import { pinPatroniSource } from '../../infra/images/patroni-source.js';
import { forgetLab } from '../../targets/lab/files.js';
import { newRunOwner, reasonToLeave, runLabelOf } from '../../infra/docker/labels.js';
import { composeProjectOf, removeStack } from '../../targets/stack/stack.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import { NoClusterError } from '../../targets/stack/no-cluster.js';
import { locateProblems } from '../../run/stack/locate-problems.js';
import { bringUpWatched } from '../../run/stack/start-stack.js';
import { NETWORK_IN_USE } from '../../infra/docker/remove-network.js';
import {
  hasOnlyNetworks,
  listResources,
  removeRuns,
  removeStacks,
  type RunResources,
} from '../../infra/docker/sweep.js';
import { imageNeeds, resolveStack } from '../../cluster/topology/resolve-stack.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { targetsOf } from '../../run/load/targets.js';
import { refuseUnknownSettings, versionProblems } from '../../cluster/topology/versions.js';
import { addProxy } from '../../scenario/file/added-proxy.js';
import { isolateByDefault } from '../../scenario/file/commands.js';
import { fileOfScenario, findScenario } from '../../scenario/file/find.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { forgetKeptStack, listKeptStacks, storeKeptStack, type KeptOptions } from '../../run/stack/kept-stack.js';
import { listStackUsers } from '../../run/stack/stack-lease.js';
import { describeAccess, inspectAccess, type Access } from './stack-access.js';
import { describeRunningStack, formatStackOptions } from './up-text.js';
import { applySettings, makeBareScenario, stackFrom } from '../../scenario/file/stack-file.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { sweep, sweepOwn } from '../../run/stack/prepare-engine.js';
import { loadData } from '../../run/data/load-data.js';
import { hasData } from '../../scenario/file/data.js';
import { withDataChoices } from '../../scenario/file/data-files.js';
import { dumpNeedsOf, withDumpNeeds } from '../../scenario/file/dumps/dump-needs.js';
import { makeLeader } from '../../run/parts/first-leader.js';
import { remotesOf, type Remotes } from '../../infra/remote/remotes.js';
import type { StoredUndo } from '../../scenario/faults/undo/define-undo.js';
import { mergeVersions, resolveBinaries } from '../../cluster/topology/origins.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { withoutReplication } from '../../cluster/topology/replication.js';
import { summarizeConfig } from '../run/config-summary.js';
import { maskOptions } from '../../commands/request/mask-options.js';
import { rememberCluster } from '../../run/stack/kept-cluster.js';
import { wallNow } from '../../core/clock.js';
import { formatDuration } from '../../core/units.js';
import { nameNode } from '../../core/node-names.js';

const notify = (text: string) => void process.stderr.write(`${text}\n`);

export interface UpCommandOptions extends KeptOptions {
  json: boolean;
}

/**
 * Brings up a stack and leaves it running; prints how to reach it. A port that only one node has is published under
 * its own number where that is free.
 */
export async function upCommand(options: UpCommandOptions): Promise<CommandResult> {
  const { stack: named, userOptions, expect } = await chooseStack(options);
  const [typed, chosen] = [formatStackOptions(maskOptions(options)), await pinOptions(options)];
  // The user, or a run that attaches, may run any command on it.
  const { topology, settings } = await resolveStack(isolateByDefault(named));
  (await dumpNeedsOf(named)).warnings.forEach(notify);
  if (named.background) notify('left out: the background load, which lasts only as long as a run');
  if (named.changes)
    notify(
      summarizeConfig({ stack: named, userOptions }, await tabulateCluster({ stack: named }), { topology, settings }),
    );
  const [problem] = versionProblems({ settings, topology });
  if (problem) throw new UsageError(problem.message, { code: 'SETTINGS_REFUSED' });
  const signal = interruptible(notify);
  const engine = await connectEngine();
  try {
    requireRoutesInReach(engine, topology);
  } catch (error) {
    failWithoutBridge(error);
  }
  const images = await provideImages(engine, imageNeeds([{ topology, settings }]), { log: notify, signal });
  await sweep(engine, notify);
  const others = (await listKeptStacks(engine)).map(composeProjectOf);
  if (others.length > 0) notify(`also running: ${others.join(', ')}. \`patroni-chaos up --list\` shows them.`);
  const runId = runLabelOf(newRunOwner(true));
  // For `down`, should this process be killed while the engine still creates containers.
  const journal = new Journal(runId, engine.place);
  const { cluster, times } = await bringUpWatched({
    runId,
    engine,
    images,
    topology,
    settings,
    keep: true,
    ownPortNumbers: true,
    seed: freshSeed(),
    signal,
  })
    .catch(async (error: unknown) => {
      if (error instanceof NoClusterError) throw await locateProblems(error, named);
      return failWithoutBridge(error);
    })
    .finally(() => journal.discard());
  const canAttach = chosen.for === undefined || (!named.fresh && expect?.rejoin !== 'never');
  if (!canAttach) notify(`${options.for} needs a new cluster or leaves one broken, so it cannot attach to this one`);
  const kept = { cluster, scenario: canAttach ? (chosen.for ?? 'leader-kill') : null };
  let access: Access;
  try {
    refuseUnknownSettings(settings, cluster);
    if (hasData(named)) {
      const { direct } = targetsOf(cluster);
      await loadData(named, {
        docker: engine.docker,
        cluster,
        direct,
        settings,
        used: false,
        signal,
        onProgress: notify,
      });
    }
    if (named.firstLeader !== undefined)
      await makeLeader(cluster, nameNode(named.firstLeader, named.nodeNames), signal);
    access = await inspectAccess(engine, kept);
    const open = await topologyOf({ ...named, isolated: false });
    storeKeptStack(access.cluster, settings, { options: typed, chosen }, open);
    rememberCluster({ ...kept, startedAt: wallNow().toISOString(), command: `patroni-chaos up ${typed}`.trimEnd() });
  } catch (error) {
    // It is kept: no sweep would remove it.
    await removeStack(engine, cluster.runId);
    forgetKeptStack(cluster.runId);
    throw error;
  }
  const stdout = options.json
    ? formatJson({ ...describeAccess(access), times })
    : describeRunningStack(access, `is up after ${formatDuration(times.streamingMs)}`);
  return { exitCode: ExitCode.pass, stdout };
}

/** The options with absolute paths, and the commit of a branch: a run may attach later, from another folder. */
async function pinOptions({ json: _json, ...options }: UpCommandOptions): Promise<KeptOptions> {
  const pin = (path: string): string => (existsSync(path) ? resolve(path) : path);
  const { for: scenario, config, stack, data, patroniSource } = options;
  return {
    ...resolveBinaries(options, '.'),
    for: scenario && (fileOfScenario(scenario) === undefined ? pin(scenario) : scenario),
    config: config?.map(pin),
    stack: stack && pin(stack),
    data: data?.map(pin),
    patroniSource: patroniSource && (await pinPatroniSource(patroniSource)),
  };
}

/** The stack of the scenario that `--for` names, or else that of the other options alone. */
async function chooseStack({
  json: _json,
  for: scenario,
  ...asked
}: UpCommandOptions): Promise<Pick<Scenario, 'stack' | 'userOptions'> & Partial<Pick<Scenario, 'expect'>>> {
  const { patroniSource } = asked;
  const pinned = patroniSource === undefined ? {} : { patroniSource: await pinPatroniSource(patroniSource) };
  const choices = await resolveChoices(asked, { log: notify });
  if (scenario !== undefined)
    return loadToRun(await findScenario(scenario), { ...choices, ...pinned, needsProxy: true });
  const {
    stack: _name,
    consultRules: _consultRules,
    recordConfiguration: _record,
    fitFailure: _fit,
    listLeftOut: _leftOut,
    userStack,
    userOptions,
    ...others
  } = choices;
  const { data, extension, locale, settings, furtherSettings, ...chosen } = others;
  const own = userStack ? addProxy(userStack) : await stackFrom({}, '');
  if (chosen.replication) own.settings = withoutReplication(own.settings);
  const given = Object.fromEntries(Object.entries({ ...chosen, ...pinned }).filter(([, value]) => value !== undefined));
  const merged = withDataChoices({ ...own, ...given, ...mergeVersions(own, chosen) }, { data, extension, locale });
  const stack = await withDumpNeeds(await applySettings(makeBareScenario(merged), { settings, furtherSettings }, true));
  return { stack, userOptions };
}

/** A run is skipped without the bridge. `up` has nothing to skip, and exits with 3. */
function failWithoutBridge(error: unknown): never {
  if (!(error instanceof NotPossibleError && error.code === 'NO_WAY_TO_BRIDGE')) throw error;
  throw new EnvironmentError(error.message, { code: error.code, hint: error.hint ?? '', cause: error });
}

/** Removes all of these stacks, or none. @throws EnvironmentError for one that is not there, or has to stay. */
async function removeNamedStacks(
  { docker }: Engine,
  names: readonly string[],
  options: { all: boolean },
): Promise<CommandResult> {
  const all = await listResources(docker);
  const chosen = [...new Set(names)].map((name) => {
    const stack = all.find(({ run }) => composeProjectOf(run) === name);
    if (!stack) {
      const running = all.map(({ run }) => composeProjectOf(run)).join(', ');
      const hint = running === '' ? undefined : `These are running: ${running}.`;
      throw new EnvironmentError(`there is no running stack ${name}`, { code: 'NO_RUNNING_STACK', hint });
    }
    const reason = listStackUsers(stack.run).length > 0 ? 'a run is attached to it' : reasonToLeave(stack.run, options);
    if (reason !== null) throw new EnvironmentError(`${name} is left alone: ${reason}`, { code: 'STACK_IN_USE' });
    return stack;
  });
  const removed = await removeRuns(docker, chosen);
  for (const { run } of removed) forgetStack(run);
  return { exitCode: ExitCode.pass, stdout: removed.map((stack) => `${describeRemoved(stack)}\n`).join('') };
}

function forgetStack(run: string): void {
  forgetJournal(run);
  forgetLab(run);
  forgetKeptStack(run);
  rmSync(socketFolder(run), { recursive: true, force: true });
}

function describeRemoved({ run, containers, networks, volumes }: RunResources): string {
  const counts = `${containers.length} containers, ${networks.length} networks, ${volumes.length} volumes`;
  return `removed ${run.slice(0, 8)}: ${counts}`;
}

/**
 * Removes our stacks, except those of living runs and those kept by another scope. `all` also removes the latter, and
 * stacks that another host or an unknown owner made. With `names`, only those are removed.
 */
export async function downCommand(names: readonly string[], options: { all: boolean }): Promise<CommandResult> {
  const engine = await connectEngine();
  if (names.length > 0) return removeNamedStacks(engine, names, options);
  const { lines: restored, isDone } = await restoreProjects(engine, () => false, options);
  // Read before any journal is forgotten: a second process that cleans up has to wait for late resources too.
  const killed = runsKilledInBringUp(engine.place).filter((run) => reasonToLeave(run, options) === null);
  // First: workers take their stacks down.
  const swarmServices = await sweepServices(engine, options);
  const inUse = (await listResources(engine.docker))
    .map(({ run }) => run)
    .filter((run) => listStackUsers(run).length > 0);
  const removed = await removeStacks(engine.docker, options, [...runsToHeal(engine, options), ...inUse]);
  removed.push(...(await removeLateResources(engine.docker, killed)));
  for (const { run } of removed) forgetStack(run);
  const described = removed.map(describeRemoved);
  const workers = swarmServices === 0 ? [] : ['removed the workers of a campaign from the Swarm'];
  const lines = [...restored, ...workers, ...described];
  for (const left of await listResources(engine.docker)) {
    const obstacle = inUse.includes(left.run)
      ? 'a run is attached to it'
      : hasOnlyNetworks(left)
        ? NETWORK_IN_USE
        : null;
    const reason = reasonToLeave(left.run, options) ?? obstacle;
    if (reason !== null) lines.push(`left alone ${left.run.slice(0, 8)}: ${reason}`);
  }
  return {
    exitCode: isDone ? ExitCode.pass : ExitCode.environment,
    stdout: lines.length === 0 ? 'nothing of ours is there\n' : `${lines.join('\n')}\n`,
  };
}

/**
 * Undoes the faults that journals of ended runs list as in force, then sweeps what killed runs left. A failed undo is
 * no error if the stack is gone by then, removed by this sweep or by another process: a fault affects the stack's own
 * containers only.
 */
export async function healCommand(options: { all: boolean }): Promise<CommandResult> {
  const journals = openEntries();
  const onHosts = journals.filter(({ isOfHosts }) => isOfHosts);
  const { lines, isDone } = await restoreProjects(undefined, () => true, options);
  const addLine = (line: string) => void lines.push(line);
  for (const { runId } of onHosts) {
    const reason = reasonToLeave(runId, options);
    if (reason !== null) addLine(`left alone ${runId.slice(0, 8)}: ${reason}`);
  }
  // Drills on hosts need no engine, so this machine may have none.
  const engine = await connectEngine().catch((error: unknown) => {
    if (onHosts.length === 0) throw error;
    if (journals.length > onHosts.length) addLine(`could not heal the runs on Docker: ${messageOf(error)}`);
    return null;
  });
  const isEngineDone = engine ? await healOnEngine(engine, options, addLine) : journals.length === onHosts.length;
  return {
    exitCode: isDone && isEngineDone ? ExitCode.pass : ExitCode.environment,
    stdout: lines.length === 0 ? 'nothing to heal\n' : `${lines.join('\n')}\n`,
  };
}

/** Returns whether nothing is left to heal there. */
async function healOnEngine(
  engine: Engine,
  options: { all: boolean },
  addLine: (line: string) => void,
): Promise<boolean> {
  const unhealed: string[] = [];
  const projects = await restoreProjects(engine, () => true, options);
  projects.lines.forEach(addLine);
  for (const journal of openEntries(engine.place)) {
    const { runId, records, isUp } = journal;
    // Nothing to undo for a stack that never came up; the sweep removes it. Older journals do not record `isUp`.
    if (!isUp && records.length === 0) continue;
    const reason = reasonToLeave(runId, options);
    if (reason !== null) addLine(`left alone ${runId.slice(0, 8)}: ${reason}`);
    else if (isOfProject(records)) continue;
    else if (await undoAll(remotesOf(engine, journal), records, addLine)) forgetJournal(runId);
    else unhealed.push(runId);
  }
  await sweepOwn(engine, addLine);
  let failed = !projects.isDone;
  for (const runId of unhealed) {
    if (!(await listResources(engine.docker, runId)).every(hasOnlyNetworks)) {
      failed = true;
      continue;
    }
    forgetJournal(runId);
    addLine(`nothing is left to heal of ${runId.slice(0, 8)}: its stack is gone`);
  }
  return !failed;
}

/** Undoes all records; returns whether every undo succeeded. */
async function undoAll(
  remotes: Remotes,
  records: readonly StoredUndo[],
  addLine: (line: string) => void,
): Promise<boolean> {
  let undone = 0;
  for (const record of records) {
    try {
      addLine(`healed ${record.node}: ${await undoOfEndedRun(remotes, record)}`);
      undone += 1;
    } catch (error) {
      addLine(`could not heal ${record.node}: ${messageOf(error)}`);
    }
  }
  return undone === records.length;
}
