import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import type { Mapping } from '../../cluster/components/patroni/values.js';
import { DYNAMIC_NAMES, dynamicConfig, patroniNameOf } from '../../cluster/components/patroni/dynamic-settings.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import type { Cleanup } from '../../core/cleanup.js';
import { EnvironmentError, NotPossibleError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { removeClients } from '../../infra/docker/sweep.js';
import { containerIdOf, requireDocker } from '../../infra/remote/docker.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { remotesOf } from '../../infra/remote/remotes.js';
import { forgetJournal, Journal, openEntries } from '../../scenario/faults/journal.js';
import { undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { discover } from '../../targets/stack/discover.js';
import { reachPorts } from '../../targets/stack/engine-tunnel.js';
import { reconfigure } from '../config/reconfigure.js';
import { readStoredConfig, restoreConfig } from '../config/restore-config.js';
import {
  findKeptStack,
  hashTopology,
  locateKeptStack,
  restoreNodes,
  storeNodes,
  type KeptStack,
} from './kept-stack.js';
import { leaseStack } from './stack-lease.js';
import type { StackRequest } from './stack-pool.js';
import type { RunningStack, StartOptions } from './start-stack.js';

type Log = (line: string) => void;

/** The running stack is not the one that a scenario needs. */
export class OtherStackError extends NotPossibleError {}

const START_AGAIN = '`patroni-chaos down` and `patroni-chaos up` give you a new one.';

/**
 * Takes the stack that `up` left running, in the place of `startStack`. `cleanup` gives it back with the settings of
 * `up`, and never removes it.
 * @throws NotPossibleError if the run needs another stack; EnvironmentError if there is none, or it is broken.
 */
export async function attachStack(
  request: StartOptions & StackRequest & { name?: string | undefined },
  cleanup: Cleanup,
  log: Log,
): Promise<RunningStack> {
  const { topology, settings, signal } = request;
  const engine = requireDocker(request.engine, 'a running stack');
  const kept = await reachKeptStack(engine, await findKeptStack(engine, request.name));
  requireSameStack(kept, request);
  const { runId } = kept.cluster;
  // A label of this process: `heal` takes the faults of a journal for left over once its process is dead.
  const user = runLabelOf(newRunOwner(false));
  cleanup.add('the lease of the running stack', await leaseStack(runId, user, { signal, log }));
  await healKilledRuns(engine, kept, log);
  // A container may have a new address since its last start.
  const found = await discover(engine, topology, runId);
  const nodes = kept.nodes.map((node, index) => ({
    ...node,
    ...found.nodes[index],
    ports: new Map(Object.entries(node.ports)),
  }));
  const cluster = { ...kept.cluster, topology: { ...topology, isIsolated: kept.topology.isIsolated }, nodes };
  await requireRunning(engine, cluster);
  await restoreAfterKilledRun(kept);
  const journal = new Journal(user, engine.place);
  journal.stackIsUp(cluster.toolsImage);
  cleanup.add('the journal', () => journal.end());
  const config = await readStoredConfig(listMembers(kept));
  writeFileSync(locateConfigBefore(runId), JSON.stringify(config));
  cleanup.add('the note of the settings', () => rmSync(locateConfigBefore(runId), { force: true }));
  const changed = describeChanges(kept.settings, settings);
  if (changed.length > 0) {
    log(`for this run, the running stack gets ${changed.join(', ')}`);
    // Also after Ctrl-C. Its waits have deadlines.
    const restore = (): Promise<void> => reconfigure(cluster, kept.settings, new AbortController().signal);
    cleanup.add('the settings of the running stack', restore);
  }
  return { cluster, journal, used: true };
}

/** Undoes what killed runs left on the stack of `up`, as the next run there would. */
export async function healKeptStack(engine: Engine, log: Log, name?: string): Promise<void> {
  const kept = await reachKeptStack(engine, await findKeptStack(engine, name));
  const { signal } = new AbortController();
  const release = await leaseStack(kept.cluster.runId, runLabelOf(newRunOwner(false)), { signal, log });
  try {
    await healKilledRuns(engine, kept, log);
    await restoreAfterKilledRun(kept);
  } finally {
    release();
  }
}

/** The same stack, with ports that this process reaches. */
async function reachKeptStack(engine: Engine, kept: KeptStack): Promise<KeptStack> {
  const nodes = await reachPorts(engine, { runId: kept.cluster.runId, nodes: restoreNodes(kept.nodes) });
  return { ...kept, nodes: storeNodes(nodes) };
}

/** The dynamic configuration that a run has found. The file is there until that run has ended in order. */
function locateConfigBefore(runId: string): string {
  return join(locateKeptStack(runId), 'config-before.json');
}

async function restoreAfterKilledRun(kept: KeptStack): Promise<void> {
  const file = locateConfigBefore(kept.cluster.runId);
  if (!existsSync(file)) return;
  await restoreConfig(listMembers(kept), JSON.parse(readFileSync(file, 'utf8')) as Mapping);
  rmSync(file);
}

/** The Patroni nodes of the first site. Another site has a configuration of its own. */
function listMembers(kept: KeptStack): StackNode[] {
  const members = patroniNodes({ nodes: restoreNodes(kept.nodes) });
  return members.filter(({ site }) => site === members[0]?.site);
}

/** Only Patroni's dynamic settings may differ: a reload of a proxy would leave the user's sessions behind. */
export function requireSameStack(
  kept: Pick<KeptStack, 'topology' | 'settings' | 'options'>,
  { topology, settings, fresh }: Pick<StackRequest, 'topology' | 'settings' | 'fresh'>,
): void {
  if (fresh) {
    const hint = 'Run it without attaching.';
    throw new NotPossibleError('it needs a new stack, or leaves one broken, so the running stack is spared', { hint });
  }
  const names = Object.keys({ ...kept.settings, ...settings }) as (keyof StackSettings)[];
  const differing = names
    .filter((name) => patroniNameOf(name) === undefined)
    .filter((name) => JSON.stringify(kept.settings[name]) !== JSON.stringify(settings[name]))
    .map((name) => `${name} ${JSON.stringify(settings[name] ?? 'unset')}`);
  if (topology.name !== kept.topology.name) differing.unshift(`the topology ${topology.name}`);
  else if (topology.isIsolated && !kept.topology.isIsolated) differing.unshift('isolation');
  else if (![kept.topology.hash, kept.topology.openHash].includes(hashTopology(topology)))
    differing.unshift('other nodes, programs or add-ons');
  if (differing.length === 0) return;
  const started = `patroni-chaos up ${kept.options}`.trimEnd();
  throw new OtherStackError(`it needs another stack than the running one: ${differing.slice(0, 3).join(', ')}`, {
    hint: `That was started with \`${started}\`. Choose the same stack for both, or do not attach.`,
  });
}

/** "synchronous_mode true", for each dynamic setting that a run changes. */
function describeChanges(before: StackSettings, after: StackSettings): string[] {
  const [old, wanted] = [dynamicConfig(before), dynamicConfig(after)];
  return DYNAMIC_NAMES.filter((name) => old[name] !== wanted[name]).map((name) => `${name} ${String(wanted[name])}`);
}

/** Undoes what earlier runs left in force. With the lease in hand, every run with a fault on this stack has ended. */
async function healKilledRuns(engine: Engine, { cluster, nodes }: KeptStack, log: Log): Promise<void> {
  await removeClients(engine.docker, cluster.runId);
  for (const journal of openEntries(engine.place)) {
    if (!journal.records.some(({ ref }) => nodes.some((node) => isSameRef(node.ref, ref)))) continue;
    for (const record of journal.records) {
      const proof = await undoOfEndedRun(remotesOf(engine, journal), record).catch((cause: unknown) => {
        const message = `a fault that an earlier run left on ${record.node} cannot be healed`;
        throw new EnvironmentError(message, { code: 'HEAL_FAILED', cause, hint: START_AGAIN });
      });
      if (record.undo !== 'nothing') log(`healed ${record.node} after an earlier run: ${proof}`);
    }
    forgetJournal(journal.runId);
  }
}

/** What the user has stopped by hand is theirs to start. */
async function requireRunning({ docker }: Engine, { nodes }: Cluster): Promise<void> {
  const containers = await Promise.all(nodes.map((node) => docker.getContainer(containerIdOf(node)).inspect()));
  const commands = containers
    .filter(({ State }) => !State.Running || State.Paused)
    .map(({ State, Name }) => `\`docker ${State.Paused ? 'unpause' : 'start'} ${Name.replace(/^\//, '')}\``);
  if (commands.length === 0) return;
  throw new EnvironmentError('a container of the running stack is stopped or paused', {
    code: 'STACK_UNFIT',
    hint: `Run ${commands.join(' and ')}, and try again.`,
  });
}
