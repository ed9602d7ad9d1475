import { nodeOf, patroniNodes, portOf, type Cluster } from '../../cluster/components/cluster.js';
import { awaitArchiver } from '../../cluster/state/await-archiver.js';
import { primaryOf } from '../../cluster/state/kind.js';
import { findLostRoutes, isStreaming, listDelayedMembers } from '../../cluster/state/kinds/routes.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { firstLine, InterruptedError, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import type { HistoryEvent } from '../../history/events.js';
import { lackingNames, stakesOf } from '../../targets/shared/stakes.js';
import { readMemberState, reopened } from '../../targets/shared/state.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { RowDifference } from '../../verdict/judge/writes/row-difference.js';
import type { RunState } from '../run-state.js';
import { switchOver } from '../steps/switch-over.js';
import { readUntil } from './read-until.js';

/**
 * Switches back to the first leader if a route is dead under the present one. Call it once the faults are healed. It
 * goes on after Ctrl-C, since the plan has promised it. Returns why it has not switched back, if it should have.
 */
export async function restoreRoutes(
  run: RunState,
  cluster: Cluster,
  project: FoundProject,
  before: StateReading,
): Promise<string | undefined> {
  const { clock } = run;
  const first = run.options.scenario.stack.project?.leader ?? before.dcs?.leader;
  if (!first || !project.deadRoutes?.length) return undefined;
  const restoration = { run, project, before, first };
  // After Ctrl-C, an election or a rejoin may still be under way.
  const state = await readUntil(project, { clock, waitMs: timeout('stateSettled') }, (now) => {
    const isServed = Boolean(now.dcs?.leader) && findLostRoutes(now, first).length === 0;
    return isServed || findUnfitness(now, restoration) === undefined;
  });
  const leader = state.dcs?.leader;
  if (!leader || findLostRoutes(state, first).length === 0) return undefined;
  const obstacle =
    findHarmOfRun(leader, restoration) ??
    (await findArchiveGap(leader, restoration)) ??
    findUnfitness(state, restoration);
  if (obstacle !== undefined) return obstacle;
  run.options.stateListener?.onRestore(leader, first);
  return switchBack(cluster, state, restoration).catch((error: unknown) => firstLine(messageOf(error)));
}

interface Restoration {
  run: RunState;
  project: FoundProject;
  /** The reading with which the run began. */
  before: StateReading;
  /** The member that led when the command began. */
  first: string;
}

/** Returns what a reading has against a switchover. That may pass. */
function findUnfitness(state: StateReading, { run, project, first }: Restoration): string | undefined {
  const astray = state.members.find(({ name }) => name !== state.dcs?.leader && !isStreaming(state, name));
  if (astray) return `${astray.name} does not replicate`;
  const { scenario } = run.options;
  const handover = { ...scenario, steps: [], stack: { ...scenario.stack, firstLeader: first } };
  const lacking = lackingNames(stakesOf(handover, project, state), project.target.consent);
  return lacking.length === 0 ? undefined : `a switchover now needs consent for ${lacking.join(', ')}`;
}

/** Returns what the run's own history has against a switchover. */
function findHarmOfRun(leader: string, { run, first }: Restoration): string | undefined {
  const { signal, recorder } = run;
  // Its lease may be gone, and another run may have the hosts.
  if (signal.aborted && !(signal.reason instanceof InterruptedError)) return 'the run was aborted by an error';
  if (hasFaultLeft(recorder.events)) return 'a fault could not be undone';
  const reads = recorder.events.filter((event) => event.kind === 'final-read');
  const [ofLeader, ofFirst] = [leader, first].map((name) => reads.findLast(({ node }) => node === name)?.present);
  if (ofLeader && ofFirst && new RowDifference(ofLeader, ofFirst).count > 0)
    return `${first} lacks rows that ${leader} has`;
  return undefined;
}

function hasFaultLeft(events: readonly HistoryEvent[]): boolean {
  if (events.some((event) => event.kind === 'leftovers' && event.items.length > 0)) return true;
  const stages = events.filter((event) => event.kind === 'fault');
  const healed = new Set(stages.filter(({ stage }) => stage === 'healed').map(({ injection }) => injection));
  return stages.some(({ stage, injection }) => stage === 'healing' && !healed.has(injection));
}

/** A replica never archives the WAL that it has kept as the leader. */
async function findArchiveGap(leader: string, { run, project, before }: Restoration): Promise<string | undefined> {
  if ((primaryOf(before)?.archiver?.mode ?? 'off') === 'off') return undefined;
  const known = run.recorder.events.filter((event) => event.kind === 'archiver-read').at(-1);
  const time = { now: () => run.clock.now(), sleep: (ms: number) => sleep(ms) };
  const read = (): Promise<StateReading> => readMemberState(project, leader, ['server', 'archiver']);
  const found = known?.node === leader ? known : await awaitArchiver(read, time);
  // With archive_mode off, no WAL waits there, and the gap only grows.
  if (found?.outcome === 'works' || found?.outcome === 'off') return undefined;
  return `${leader} has not archived its WAL, and a switchover before it has leaves a gap in the archive`;
}

async function switchBack(stale: Cluster, state: StateReading, restoration: Restoration): Promise<string | undefined> {
  const { run, project, first } = restoration;
  const cluster = await reopenRestPorts(stale);
  let obstacle: string | undefined;
  const { failure } = await switchOver(nodeOf(cluster, first), {
    cluster,
    signal: new AbortController().signal,
    timeoutMs: timeout('firstLeader'),
    readDelayed: () => Promise.resolve(listDelayedMembers(state)),
    // Called under each member that leads on the way.
    awaitWhole: async () => {
      const isFit = (now: StateReading): boolean => findUnfitness(now, restoration) === undefined;
      const now = await readUntil(project, { clock: run.clock, waitMs: timeout('stateSettled') }, isFit);
      obstacle = findUnfitness(now, restoration) ?? (await findArchiveGap(now.dcs?.leader ?? first, restoration));
      return obstacle === undefined;
    },
  });
  return failure?.text ?? obstacle;
}

/** The tunnel to a member has ended if a fault has hit its host. */
async function reopenRestPorts(cluster: Cluster): Promise<Cluster> {
  const nodes = patroniNodes(cluster).map(async (node) => {
    const rest = await reopened(portOf(node, 'rest'));
    if (!rest) throw new Error(`the REST API of ${node.name} cannot be reached`);
    return { ...node, ports: new Map(node.ports).set('rest', rest) };
  });
  return { ...cluster, nodes: await Promise.all(nodes) };
}
