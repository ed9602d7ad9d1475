import { nodeOf, patroniNodes, portOf, type Cluster } from '../../cluster/components/cluster.js';
import { awaitArchiver } from '../../cluster/state/await-archiver.js';
import { consentName, primaryOf } from '../../cluster/state/kind.js';
import { findLostRoutes, isStreaming, listDelayedMembers } from '../../cluster/state/kinds/routes.js';
import type { Obstacle, StateReading } from '../../cluster/state/reading.js';
import { firstLine, InterruptedError, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import type { HistoryEvent } from '../../history/events.js';
import { isLacking, lackingNames, stakesOf } from '../../targets/shared/stakes.js';
import { readMemberState, reopened } from '../../targets/shared/state.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { RowDifference } from '../../verdict/measure/writes/row-difference.js';
import type { RunState } from '../run-state.js';
import { switchOver } from '../steps/switch-over.js';
import { readUntil } from './read-until.js';

/**
 * Switches back to the first leader if a route is dead under the present one. Call it once the faults are healed. It
 * goes on after Ctrl-C, since the plan has promised it. Returns all that has kept it from switching back.
 */
export async function restoreRoutes(
  run: RunState,
  cluster: Cluster,
  project: FoundProject,
  before: StateReading,
): Promise<Obstacle[]> {
  const { clock } = run;
  const first = run.options.scenario.stack.project?.leader ?? before.dcs?.leader;
  if (!first || !project.deadRoutes?.length) return [];
  const restoration = { run, project, before, first };
  // After Ctrl-C, an election or a rejoin may still be under way.
  const state = await readUntil(project, { clock, waitMs: timeout('stateSettled') }, (now) => {
    const isServed = Boolean(now.dcs?.leader) && findLostRoutes(now, first).length === 0;
    return isServed || listUnfitness(now, restoration).length === 0;
  });
  const leader = state.dcs?.leader;
  if (!leader || findLostRoutes(state, first).length === 0) return [];
  const harms = listHarmsOfRun(leader, restoration);
  const obstacles = [
    ...(harms.length > 0 ? harms : await findArchiveGap(leader, restoration)),
    ...listUnfitness(state, restoration),
  ];
  if (obstacles.length > 0) return obstacles;
  run.options.stateListener?.onRestore(leader, first);
  return switchBack(cluster, state, restoration).catch((error: unknown): Obstacle[] => [
    { kind: 'other', text: firstLine(messageOf(error)) },
  ]);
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
function listUnfitness(state: StateReading, { run, project, first }: Restoration): Obstacle[] {
  const found: Obstacle[] = [];
  const astray = state.members.find(({ name }) => name !== state.dcs?.leader && !isStreaming(state, name));
  if (astray) found.push({ kind: 'other', text: `${astray.name} does not replicate` });
  const { scenario } = run.options;
  const handover = { ...scenario, steps: [], stack: { ...scenario.stack, firstLeader: first } };
  const lacking = stakesOf(handover, project, state).filter((stake) => isLacking(stake, project.target.consent));
  // A gap in the archive is to be prevented, and not accepted.
  const leader = state.dcs?.leader ?? '';
  const stakes = lacking.filter(({ consent }) => consent !== consentName('archive', leader));
  if (stakes.length < lacking.length) found.push(buildArchiveObstacle(leader));
  if (stakes.length === 0) return found;
  const text = `a switchover now needs consent for ${lackingNames(stakes).join(', ')}`;
  return [...found, { kind: 'other', text, risks: stakes.map((stake) => stake.text) }];
}

/** Returns what the run's own history has against a switchover. */
function listHarmsOfRun(leader: string, { run, first }: Restoration): Obstacle[] {
  const { signal, recorder } = run;
  const found: Obstacle[] = [];
  // Its lease may be gone, and another run may have the hosts.
  if (signal.aborted && !(signal.reason instanceof InterruptedError))
    found.push({ kind: 'other', text: 'the run was aborted by an error' });
  if (hasFaultLeft(recorder.events)) found.push({ kind: 'fault', text: 'a fault could not be undone' });
  const reads = recorder.events.filter((event) => event.kind === 'final-read');
  const [ofLeader, ofFirst] = [leader, first].map((name) => reads.findLast(({ node }) => node === name)?.present);
  if (ofLeader && ofFirst && new RowDifference(ofLeader, ofFirst).count > 0)
    found.push({ kind: 'rows', text: `${first} lacks rows that ${leader} has` });
  return found;
}

function hasFaultLeft(events: readonly HistoryEvent[]): boolean {
  if (events.some((event) => event.kind === 'leftovers' && event.items.length > 0)) return true;
  const stages = events.filter((event) => event.kind === 'fault');
  const healed = new Set(stages.filter(({ stage }) => stage === 'healed').map(({ injection }) => injection));
  return stages.some(({ stage, injection }) => stage === 'healing' && !healed.has(injection));
}

/** A replica never archives the WAL that it has kept as the leader. */
async function findArchiveGap(leader: string, { run, project, before }: Restoration): Promise<Obstacle[]> {
  if ((primaryOf(before)?.archiver?.mode ?? 'off') === 'off') return [];
  const known = run.recorder.events.filter((event) => event.kind === 'archiver-read').at(-1);
  const time = { now: () => run.clock.now(), sleep: (ms: number) => sleep(ms) };
  const read = (): Promise<StateReading> => readMemberState(project, leader, ['server', 'archiver']);
  const found = known?.node === leader ? known : await awaitArchiver(read, time);
  // With archive_mode off, no WAL waits there, and the gap only grows.
  if (found?.outcome === 'works' || found?.outcome === 'off') return [];
  if (found?.outcome === 'fails') return [buildArchiveObstacle(leader)];
  return [{ kind: 'other', text: `it is unknown whether ${leader} has archived its WAL` }];
}

function buildArchiveObstacle(leader: string): Obstacle {
  return { kind: 'archive', text: `${leader} has not archived its WAL` };
}

async function switchBack(stale: Cluster, state: StateReading, restoration: Restoration): Promise<Obstacle[]> {
  const { run, project, first } = restoration;
  const cluster = await reopenRestPorts(stale);
  let obstacles: Obstacle[] = [];
  const { failure } = await switchOver(nodeOf(cluster, first), {
    cluster,
    signal: new AbortController().signal,
    timeoutMs: timeout('firstLeader'),
    readDelayed: () => Promise.resolve(listDelayedMembers(state)),
    // Called under each member that leads on the way.
    awaitWhole: async () => {
      const isFit = (now: StateReading): boolean => listUnfitness(now, restoration).length === 0;
      const now = await readUntil(project, { clock: run.clock, waitMs: timeout('stateSettled') }, isFit);
      const gap = await findArchiveGap(now.dcs?.leader ?? first, restoration);
      obstacles = [...gap, ...listUnfitness(now, restoration)];
      return obstacles.length === 0;
    },
  });
  return failure ? [{ kind: 'other', text: failure.text }] : obstacles;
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
