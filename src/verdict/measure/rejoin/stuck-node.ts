import { LOGIN_REFUSED } from '../../../core/sqlstates.js';
import type { LogLine, LogTag, Member } from '../../../history/events.js';
import { fingerprintError } from '../../../history/log-error.js';
import type { Facts } from '../events/facts.js';
import { interruptedRewindIn } from './interrupted-rewind.js';
import { wouldLogRepair } from './rejoin-means.js';
import type { Recovery } from './rejoin.js';
import { REWIND_CHECK, wasCheckedTooEarly } from './early-check.js';
import { findUnknownTimeline } from './unknown-timeline.js';

/** What keeps a node from following its leader. */
export interface Obstacle {
  /** A clause: "the leader has removed the WAL that it needs". */
  reason: string;
  evidence: number[];
  /** The kind of its log lines, unless the history contradicts them. */
  tag?: LogTag;
  /** The node ran into it again and again, and Patroni did nothing about it: waiting does not help. */
  isLasting: boolean;
}

const REASONS: Partial<Record<LogTag, string>> = {
  'wal-removed': 'the leader has removed the WAL that it needs',
  'timeline-forked': "its WAL has diverged from the leader's",
  'wal-ahead': "it has written WAL of its own on the leader's timeline",
  'data-unusable': 'its data directory is incomplete or belongs to another cluster',
  'data-damaged': 'its data is damaged',
  'slot-missing': 'its replication slot does not exist on the leader',
  'login-refused': 'the leader refuses its login for replication',
};
/** PostgreSQL 18 refuses such a slot, also one that was merely idle for too long. */
const SLOT_LOST = 'the leader has invalidated its replication slot, and keeps no WAL for it';
const REPAIRS: readonly LogTag[] = ['rewind-start', 'basebackup-start'];
/** Lines that Patroni itself writes in its cycles. */
const AT_WORK: readonly LogTag[] = [...REPAIRS, 'holdup', 'following'];
export const REPAIRED: readonly LogTag[] = ['rewind-done', 'basebackup-done'];

/** How a cycle of Patroni ends if it cannot query its PostgreSQL, and if all is well (ha.py, _run_cycle). */
const LACKS_POSTGRESQL = 'Error communicating with PostgreSQL';
const CYCLE_END = new RegExp(`^(?:${LACKS_POSTGRESQL}|no action)`);

/** Two attempts of a standby, 5 s apart (wal_retrieve_retry_interval). */
export const RETRIES_MS = 10_000;
/** A start can fail while the last processes of the old server end, or its port is still in use. */
const FAILED_STARTS_MS = 30_000;
/** How long a node that logs no obstacle is given; the default of `rejoin.within`. */
const WATCHED_MS = 60_000;

/** Whether a line says why its node cannot follow the leader. */
export function isObstacle(tag: LogTag): boolean {
  return tag in REASONS || tag === 'rewind-failed';
}

/** The time in which Patroni and PostgreSQL each try twice. */
export function twoAttemptsMs({ config }: Facts): number {
  return 2 * (config?.patroni.loopWaitMs ?? 0) + RETRIES_MS;
}

/** Why a node that is known not to follow does not, by what was seen of it since `fromMs`; null: nothing tells. */
export function obstacleOf(facts: Facts, node: string, fromMs: number): Obstacle | null {
  const all = facts.logs.filter((log) => log.node === node);
  // Whatever else such a node logs follows from that.
  const interrupted = interruptedRewindIn(all);
  if (interrupted) {
    const { reason, evidence, failedMs } = interrupted;
    return { reason, evidence, isLasting: facts.load.toMs - (failedMs ?? Infinity) >= twoAttemptsMs(facts) };
  }
  const lockout = findLockout(facts, node, fromMs);
  if (lockout) return lockout;
  const own = all.filter(({ t }) => t >= fromMs);
  const logs = own.slice(own.findLastIndex(({ tag }) => REPAIRED.includes(tag)) + 1);
  const last = logs.findLast(({ tag }) => tag in REASONS);
  // An obstacle is logged with every attempt. One that no longer is has gone.
  if (!last || last.t < facts.load.toMs - twoAttemptsMs(facts)) return unloggedObstacle(facts, node, logs, fromMs);
  const isLogged = wouldLogRepair(facts, node, { fromMs, toMs: facts.load.toMs });
  const isOff = facts.nodesWithoutRewind?.includes(node) === true;
  const repairMs = logs.findLast(({ tag }) => REPAIRS.includes(tag))?.t ?? 0;
  const first = logs.find(({ tag, t }) => tag === last.tag && t > repairMs) ?? last;
  const seen = { evidence: [...new Set([first.id, last.id])], isLasting: last.t - first.t >= twoAttemptsMs(facts) };
  const unknown = last.tag === 'timeline-forked' ? findUnknownTimeline(facts, node) : undefined;
  if (unknown !== undefined) return { ...seen, reason: `it asked for timeline ${unknown}, which no primary had` };
  return {
    ...seen,
    tag: last.tag,
    reason: `${last.line.includes('can no longer access') ? SLOT_LOST : (REASONS[last.tag] ?? '')}${last.tag === 'timeline-forked' ? describeRewind(own, isLogged, isOff) : ''}`,
  };
}

/** The obstacle of a node since the first fault, if waiting does not help against it. */
export function lastingObstacleOf(facts: Facts, node: string): Obstacle | null {
  const obstacle = obstacleOf(facts, node, facts.firstFaultMs ?? 0);
  return obstacle?.isLasting ? obstacle : null;
}

/** A Patroni that has failed to reach its PostgreSQL in every cycle, since that began to refuse a login. */
function findLockout(facts: Facts, node: string, fromMs: number): Obstacle | null {
  const failures = facts.decisions.filter((one) => one.node === node && one.message.startsWith(LACKS_POSTGRESQL));
  const last = facts.decisions.findLast((one) => one.node === node && CYCLE_END.test(one.message));
  if (!last || last !== failures.at(-1)) return null;
  const refusals = facts.logMessages.filter(
    (one) => one.node === node && one.program === 'postgresql' && one.t >= fromMs && LOGIN_REFUSED.test(one.message),
  );
  const first = failures.find(({ t }) => t >= (refusals[0]?.t ?? Infinity));
  const lastRefusalMs = refusals.at(-1)?.t ?? -Infinity;
  if (!first || Math.min(last.t, lastRefusalMs) < facts.load.toMs - twoAttemptsMs(facts)) return null;
  const isLasting = last.t - first.t >= twoAttemptsMs(facts);
  return { reason: 'its Patroni cannot log in to PostgreSQL', evidence: [first.id, last.id], isLasting };
}

/** The nodes that have met a lasting obstacle since the run last acted on the cluster. */
export function listStuckNodes(facts: Facts): string[] {
  const actedMs = Math.max(facts.faults.at(-1)?.t ?? 0, facts.steps.at(-1)?.t ?? 0);
  return facts.patroniNodes.filter((node) => obstacleOf(facts, node, actedMs)?.isLasting);
}

function describeRewind(logs: readonly LogLine[], isLogged: boolean, isOff: boolean): string {
  if (logs.some(({ tag }) => tag === 'rewind-failed')) return ', and pg_rewind failed';
  const verdict = logs.findLast(({ tag }) => tag === 'rewind-not-needed' || tag === 'rewind-start');
  const said = /pg_rewind: (.*)/.exec(verdict?.line ?? '')?.[1];
  if (said !== undefined) return `, but pg_rewind said “${said}”`;
  if (!isLogged || logs.some(({ tag }) => tag === 'rewind-start')) return '';
  if (wasCheckedTooEarly(logs)) return ', and Patroni ruled out a rewind before that WAL was replayed';
  // A step may have turned the setting on since the start.
  const isStillOff = isOff && !logs.some(({ line }) => REWIND_CHECK.test(line));
  return `, and Patroni did not run pg_rewind${isStillOff ? ' (see use_pg_rewind)' : ''}`;
}

/** For `watch`, which reads no logs, and for a PostgreSQL that logs to files. */
function unloggedObstacle(facts: Facts, node: string, logs: readonly LogLine[], fromMs: number): Obstacle | null {
  const found = (reason: string, id: number): Obstacle => ({ reason, evidence: [id], isLasting: false });
  const failed = logs.findLast(({ tag }) => tag === 'rewind-failed');
  if (failed) return found('pg_rewind failed', failed.id);
  const states = facts.members.filter((member) => member.node === node);
  const [latest, answers] = [states.at(-1), states.filter(({ reachable }) => reachable)];
  const last = answers.at(-1);
  if (latest?.reachable === false && (!last || isSilent(facts, latest, fromMs)))
    return found('its Patroni does not answer', latest.id);
  if (!last) return null;
  const { id, state = 'running', timeline = Infinity } = last;
  // Between two failed starts, Patroni reports "starting" or "stopped".
  const start = answers.findLast((one) => one.state === 'running' || one.state?.includes('start failed'));
  if (start && start.state !== 'running') {
    const ranMs = answers.findLast((one) => one.state === 'running')?.t ?? 0;
    const repairMs = logs.findLast(({ tag }) => REPAIRS.includes(tag))?.t ?? 0;
    const isLasting = repeatsError(facts, node, Math.max(fromMs, ranMs, repairMs));
    return { ...found('its PostgreSQL does not start', start.id), isLasting };
  }
  if (state !== 'running') return found(`Patroni reports it as "${state}"`, id);
  if (last.followsArchive) return null;
  if (last.replicationState === 'in archive recovery') return found('it reads the archive and does not stream', id);
  const current = facts.acks.at(-1)?.timeline ?? 0;
  return timeline < current ? found(`it stayed on timeline ${timeline}, and the leader is on ${current}`, id) : null;
}

/** Whether the node has logged one error again and again since that time, and still does. */
function repeatsError(facts: Facts, node: string, fromMs: number): boolean {
  const errors = facts.logErrors.filter(
    (one) => one.node === node && one.t >= fromMs && !one.isWarning && one.tag !== 'dcs-error',
  );
  const attemptsMs = twoAttemptsMs(facts);
  return [...Map.groupBy(errors, ({ message }) => fingerprintError(message)).values()].some((same) => {
    const [firstMs = 0, lastMs = 0] = [same[0]?.t, same.at(-1)?.t];
    return (
      same.length > 2 &&
      lastMs - firstMs >= Math.max(attemptsMs, FAILED_STARTS_MS) &&
      lastMs > facts.load.toMs - attemptsMs
    );
  });
}

/** Whether a Patroni has stopped answering. On a busy machine, a few polls may time out while it goes on working. */
function isSilent(facts: Facts, { node, t }: Member, fromMs: number): boolean {
  const sinceMs = Math.max(t, facts.load.toMs - twoAttemptsMs(facts));
  const isAtWork = facts.logs.some((log) => log.node === node && log.t > sinceMs && AT_WORK.includes(log.tag));
  return !isAtWork && (t <= fromMs || facts.load.toMs - t >= twoAttemptsMs(facts));
}

/** Whether the node was watched for long enough to say that it does not come back by itself. */
export function staysOut(facts: Facts, { node, healedMs, streaming, leads, obstacle }: Recovery): boolean {
  if (node === null || healedMs === null || streaming || leads) return false;
  const { toMs } = facts.load;
  // Patroni logs a repair in every cycle while it is in progress.
  const isInRepair = facts.logs.some(
    (log) => log.node === node && REPAIRS.includes(log.tag) && log.t > toMs - twoAttemptsMs(facts),
  );
  return obstacle?.isLasting === true || (!isInRepair && toMs - readyMs(facts, node, healedMs) >= WATCHED_MS);
}

/** A shutdown from before the heal can take a minute (docs/reference/findings.md#slow-rejoin). The node's time begins after it. */
function readyMs({ members }: Facts, node: string, healedMs: number): number {
  const own = members.filter((member) => member.node === node && member.reachable);
  if (own.findLast(({ t }) => t <= healedMs)?.state !== 'stopping') return healedMs;
  return own.find(({ t, state }) => t > healedMs && state !== 'stopping')?.t ?? Infinity;
}

/** ": the leader has removed the WAL that it needs"; empty without an obstacle. */
export function describeObstacle(obstacle: Obstacle | null): string {
  return obstacle ? `: ${obstacle.reason}` : '';
}
