import type { Clock } from '../../core/clock.js';
import { isRefusedLogin } from '../../core/sqlstates.js';
import { timeout, type TimeoutName } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import type { RecordEvent } from '../../history/events.js';
import { routerPrograms } from '../../cluster/components/routers.js';
import {
  followsArchive,
  isLeader,
  isStreaming,
  missingSynchronous,
  patroniStatus,
  type PatroniStatus,
} from '../../cluster/components/patroni/client.js';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { Session, type SessionTarget } from '../../scenario/workload/session.js';
import { withPatience, type Targets } from '../load/targets.js';
import type { ClusterView } from '../observe/view.js';
import { WriteProof, type RunningLoad, type WholeCluster } from '../load/write-proof.js';
import { eachSite } from '../../cluster/components/sites.js';

export interface ConditionContext {
  clock: Clock;
  record: RecordEvent;
  signal: AbortSignal;
  /** Names the node that is no longer waited for (stuck-node.ts). */
  stuckNode?: () => string | null;
  /** Whether the wait for that state can end, since the run has failed and nothing moves (follow-verdict.ts). */
  isDecided?: ((what: string) => Promise<boolean>) | undefined;
  /** Added to each deadline, in ms. */
  allowanceMs?: () => number;
  /** The scenario's own deadlines, in ms. */
  timeouts?: Partial<Record<TimeoutName, number | undefined>>;
}

/** The states that a run waits for, by their names in the history. */
const CONDITIONS = {
  failover: 'a failover',
  recovered: 'a healthy cluster',
  routes: 'a write on every route',
  reads: 'reads to be answered again',
  'caught-up': 'the replicas to catch up',
  'consumer-caught-up': 'the subscribers to catch up',
} as const;

/**
 * Waits for a state of the cluster and records whether it was reached. A missing state is a result for the judge, not
 * an error of the harness: it may be just what the scenario tests.
 */
export async function awaitCondition(
  what: keyof typeof CONDITIONS,
  limit: TimeoutName,
  check: () => Promise<Seen<string>> | Seen<string>,
  { clock, record, signal, stuckNode, isDecided, allowanceMs, timeouts }: ConditionContext,
): Promise<boolean> {
  const fromMs = clock.now();
  const timeoutMs = (timeouts?.[limit] ?? timeout(limit)) + (allowanceMs?.() ?? 0);
  const done = (reached: boolean, saw: string, isCutShort = false) => {
    const stuck = stuckNode?.() ?? null;
    const more = { ...(stuck !== null && { without: stuck }), ...(isCutShort && { isCutShort }) };
    record({ kind: 'waited', t: clock.now(), unc: 0, src: 'runner', what, fromMs, reached, saw, ...more });
    return reached;
  };
  let lastSaw: string | undefined;
  const look = async (): Promise<Seen<{ saw: string; reached: boolean }>> => {
    if (lastSaw !== undefined && (await isDecided?.(what)))
      return { done: true, value: { saw: lastSaw, reached: false } };
    lastSaw ??= 'nothing';
    const seen = await check();
    if (seen.done) return { done: true, value: { saw: seen.value, reached: true } };
    lastSaw = seen.saw;
    return seen;
  };
  try {
    const { reached, saw } = await waitFor(look, {
      what: CONDITIONS[what],
      timeoutMs,
      signal,
      intervalMs: 50,
      isDeciding: isRefusedLogin,
    });
    return done(reached, saw, !reached);
  } catch (error) {
    if (error instanceof WaitTimeout) return done(false, error.saw);
    throw error;
  }
}

/**
 * The condition: a node other than `before` holds the leader key and has acknowledged a write of the load. Where it
 * takes none before the old leader is back, its promotion is enough.
 */
export function failedOver(view: ClusterView, before: string | null, sinceMs: number): Seen<string> {
  const { leader, lastWrite, lastPrimary, awaitsOldLeader } = view;
  const moved = leader !== null && leader !== before;
  const writes = lastWrite !== null && lastWrite.t > sinceMs && lastWrite.node === leader;
  if (moved && writes) return { done: true, value: `${leader} is the leader and takes writes` };
  const isPromoted = lastPrimary !== null && lastPrimary.t > sinceMs && lastPrimary.node === leader;
  if (moved && awaitsOldLeader && isPromoted) {
    return { done: true, value: `${leader} is the leader, and takes no write before the old leader is back` };
  }
  const saw = leader === null ? 'no node has the leader key' : `${leader} has the leader key`;
  return { done: false, saw: moved ? `${saw}, which has acknowledged no write yet` : saw };
}

/** The members that neither lead nor follow. */
type Astray = { astray?: string[] };

/**
 * Returns the check for a whole cluster:
 * - One leader. Every other member streams on its timeline and has received the WAL that the leader had written when
 *   the check first saw it. The state `streaming` alone proves nothing: a replica that was cut off still reports it
 *   (docs/reference/findings.md#silent-replica).
 * - In synchronous mode, enough standbys are synchronous.
 * - The proxy sends writes only to the leader, and reads to at least one node.
 * - During a run, the leader holds the leader key and has acknowledged a write of the load since. The role alone proves
 *   nothing: in failsafe mode a leader goes on without its key.
 */
export function recovery(
  cluster: Cluster,
  running?: RunningLoad,
  stuckNode?: () => string | null,
): () => Promise<Seen<string> & Astray> {
  const proof = running && new WriteProof(running);
  let goal: { leader: string; timeline: number | undefined; bytes: number } | null = null;

  const hasReceived = (status: PatroniStatus): boolean => {
    const bytes = followsArchive(status) ? status.xlog?.replayed_location : status.xlog?.received_location;
    return goal === null || (bytes ?? Infinity) >= goal.bytes;
  };
  const look = async (): Promise<Seen<WholeCluster> & Astray> => {
    const members = patroniNodes(cluster).filter(({ name }) => name !== stuckNode?.());
    const seen = await Promise.all(
      members.map(async (node) => ({ node, status: await patroniStatus(node, timeout('attempt')).catch(() => null) })),
    );
    const leaders = seen.filter(({ status }) => status && isLeader(status));
    const [leader] = leaders;
    const timeline = leader?.status?.timeline ?? undefined;
    const isNew = leader && (goal?.leader !== leader.node.name || goal.timeline !== timeline);
    if (isNew) goal = { leader: leader.node.name, timeline, bytes: leader.status?.xlog?.location ?? 0 };
    const text = seen.map(({ node, status }) => {
      if (!status) return `${node.name} silent`;
      const behind = !isLeader(status) && !hasReceived(status) ? ' (behind)' : '';
      return (
        `${node.name} ` +
        `${status.role}/${status.replication_state ?? status.state}/${status.timeline ?? '?'}${behind}`
      );
    });
    const following = seen.filter(
      ({ node, status }) =>
        status &&
        isStreaming(node.name, status, ...seen.map((sender) => sender.status)) &&
        (status.timeline ?? timeline) === timeline &&
        hasReceived(status),
    );
    const standbyLeaders = following.filter(({ status }) => status?.role === 'standby_leader').length;
    const complete =
      standbyLeaders === eachSite(cluster).length - 1 &&
      leaders.length === 1 &&
      following.length === members.length - 1;
    const astray = seen.filter((one) => one !== leader && !following.includes(one)).map(({ node }) => node.name);
    if (!complete || !leader) return { done: false, saw: text.join(', '), astray };
    const holder = running?.view.leader;
    if (holder !== undefined && holder !== leader.node.name)
      return { done: false, saw: `${text.join(', ')}, the leader key: ${holder ?? 'no node'}` };
    const replicas = following.filter(({ node }) => node.site === leader.node.site);
    const missing = await missingSynchronous(leader.node, replicas.length);
    if (missing > 0) return { done: false, saw: `${text.join(', ')}, ${missing} synchronous standby to be named` };
    // The only replica may be the one that stays out.
    const elsewhere = await notRoutedTo(leader.node.name, cluster, following.length > 0 || !stuckNode?.());
    return elsewhere === null
      ? { done: true, value: { leader: leader.node.name, members: text.join(', ') } }
      : { done: false, saw: elsewhere };
  };
  return async () => {
    const seen = await look();
    if (!seen.done) {
      proof?.reset();
      return seen;
    }
    return proof?.check(seen.value) ?? { done: true, value: seen.value.members };
  };
}

/** Waits until the cluster is whole. @throws EnvironmentError `WAIT_TIMEOUT` */
export async function awaitWhole(cluster: Cluster, signal: AbortSignal): Promise<void> {
  await waitFor(recovery(cluster), { what: 'a healthy cluster', timeoutMs: timeout('recovered'), signal });
}

/**
 * Where a program sends writes and reads that does not send writes to the leader, or reads to no node; null if there is
 * none. A route without a program has no view.
 */
async function notRoutedTo(leader: string, cluster: Cluster, needsReads: boolean): Promise<string | null> {
  for (const { program, nodes, route } of routerPrograms(cluster)) {
    const { writes, reads } = await program.routedTo(nodes, { route, cluster });
    if (!writes.includes(leader) || (needsReads && reads.length === 0))
      return `${route.service ?? 'route'} sends writes to: ${writes.join(', ')}, reads to: ${reads.join(', ')}`;
  }
  return null;
}

/**
 * Waits until every replica has replayed all that the leader has written, and every consumer has it too. The load must
 * have ended; other clients may go on writing. Returns whether that was reached. The members in `down` are left out.
 */
export async function awaitCaughtUp(
  { direct: all, consumers }: Pick<Targets, 'direct' | 'consumers'>,
  context: ConditionContext,
  down: readonly string[] = [],
): Promise<boolean> {
  const left = [context.stuckNode?.(), ...down];
  const direct = Object.fromEntries(Object.entries(all).filter(([name]) => !left.includes(name)));
  const members = await awaitCondition('caught-up', 'caughtUp', caughtUp(direct), context);
  if (consumers.length === 0) return members;
  let goal: number | undefined;
  const have = async (): Promise<Seen<string>> => {
    const wal = (goal ??= await writtenBy(direct));
    if (wal === undefined) return { done: false, saw: 'no member gives its WAL position' };
    const seen = await Promise.all(consumers.map(({ has }) => has(wal)));
    const text = seen.map((one) => (one.done ? one.value : one.saw)).join(', ');
    return seen.every(({ done }) => done) ? { done: true, value: text } : { done: false, saw: text };
  };
  return (await awaitCondition('consumer-caught-up', 'caughtUp', have, context)) && members;
}

/** The highest position of any member that answers, in bytes of WAL; undefined if none does. */
async function writtenBy(direct: Record<string, SessionTarget>): Promise<number | undefined> {
  const answers = await Promise.allSettled(Object.entries(direct).map(([name, target]) => position(name, target)));
  const positions = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value.lsn : []));
  return positions.length === 0 ? undefined : Math.max(...positions);
}

/** Returns the check that every member has reached the highest position of its first look. */
function caughtUp(direct: Record<string, SessionTarget>): () => Promise<Seen<string>> {
  let goal: number | undefined;
  return async () => {
    const seen = await Promise.all(Object.entries(direct).map(([name, target]) => position(name, target)));
    const highest = (goal ??= Math.max(...seen.map(({ lsn }) => lsn)));
    const text = seen.map(({ name, lsn }) => `${name} at ${lsn.toString(16)}`).join(', ');
    return seen.every(({ lsn }) => lsn >= highest) ? { done: true, value: text } : { done: false, saw: text };
  };
}

async function position(name: string, target: SessionTarget): Promise<{ name: string; lsn: number }> {
  const session = await Session.open(withPatience(target));
  try {
    const text = `SELECT pg_wal_lsn_diff(
      CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, '0/0')::float8 AS lsn`;
    const [row] = await session.query<{ lsn: number | null }>({ name: 'position', text, values: [] });
    if (typeof row?.lsn !== 'number') throw new Error(`${name} gives no WAL position`);
    return { name, lsn: row.lsn };
  } finally {
    session.drop();
  }
}
