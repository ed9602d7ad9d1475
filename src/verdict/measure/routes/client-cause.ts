import { findMostFrequent } from '../../../core/most-frequent.js';
import { READ_ONLY } from '../../../core/sqlstates.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { ClientConnect, ClientWrite, StatementError } from '../../../history/client.js';
import type { Analysis } from '../analysis.js';
import type { TimedRequest } from '../outage/find-outages.js';
import { countRepeats, READ_ONLY_ERROR, THROTTLED } from '../outage/recovery.js';
import { durationOf, overlapMs, totalOf, type Interval } from '../../../core/interval.js';
import { describeFreeze, freezeOf } from '../outage/unanswered.js';
import { firstWhere } from '../../../core/sorted.js';

/** Why a client stayed down while the cluster took writes. */
export interface ClientCause {
  kind: 'read-only' | 'request-hangs' | 'connect-hangs' | 'backs-off' | 'keeps-failing' | 'closed' | 'unknown';
  /** A clause. */
  text: string;
  remedy?: string;
  /** The known bug behind it. */
  bug?: string;
  evidence: number[];
}

/** What a client did, and the times in which only it was down. */
export interface Lag {
  route: string;
  excess: readonly Interval[];
  writes: readonly ClientWrite[];
  connects: readonly ClientConnect[];
}

type Span = Pick<ClientWrite, 'startMs' | 't'>;

/** The most direct evidence comes first. */
export function causeOfLag(lag: Lag, analysis: Analysis): ClientCause {
  return readOnly(lag) ?? connectHangs(lag, analysis) ?? backsOff(lag) ?? requestHangs(lag) ?? unknown(lag, analysis);
}

/** A request hangs if it waits for this long while the cluster takes writes. */
const SERVICE_HANG_MS = 10_000;

export const ASK_FOR_PRIMARY: string =
  'Make its driver ask for the primary, even behind a proxy: `targetServerType=primary` for JDBC, or ' +
  `\`target_session_attrs=read-write\` for libpq. Or have its pool drop a connection after SQLSTATE ${READ_ONLY}.`;

const DRIVER_SETTINGS = 'docs/reference/drivers.md#recommended-settings';

/** What node-postgres, postgres.js, Kysely, Sequelize, Slonik and TypeORM throw once the caller has closed them. */
const CLOSED_BY_CALLER =
  /after calling end on the pool|Client was closed|CONNECTION_ENDED|has already been destroyed|connection manager was closed|pool has ended|Driver not Connected/i;

/** What was seen of a service or a function beside its requests. */
interface Witnesses {
  /** All errors of its statements in the nodes' logs. */
  logged: readonly StatementError[];
  /** Those that lasted to the end. */
  refusals: readonly StatementError[];
  /** If it has stayed down: the times since then in which the cluster took writes. */
  alone: readonly Interval[];
}

/** Why a service or a function stayed down, or came back late. */
export function findApplicationCause(lag: Lag, { logged, refusals, alone }: Witnesses): ClientCause | undefined {
  const refused = logged.filter(({ message }) => READ_ONLY_ERROR.test(message));
  const [first, last] = [refused[0], refused.at(-1)];
  const isLate = totalOf(lag.excess) > SERVICE_HANG_MS;
  const explainsDelay = first && last && isLate && explains({ startMs: first.t, t: last.t }, lag);
  if (last && (explainsDelay || refused.some((one) => refusals.includes(one)))) {
    const count = countRepeats(refused.filter(({ node }) => node === last.node));
    const text = `it kept connections to the replica ${last.node}, which refused ${plural(count, 'write')} with “${last.message}”`;
    return { kind: 'read-only', text, remedy: ASK_FOR_PRIMARY, evidence: [last.id] };
  }
  if (refusals.length > 0) return undefined;
  const stuck = { ...lag, excess: alone };
  const cause = findHangingRequests(lag, SERVICE_HANG_MS) ?? readOnly(stuck) ?? keepsFailing(stuck);
  // A short `wait` ends the watch before most requests have hung for that long.
  return cause ?? findHangingRequests(stuck, totalOf(alone) / 3);
}

/** The most frequent error among the requests that failed in these times, by its first line. */
export function findUsualError(
  requests: readonly TimedRequest[],
  times: readonly Interval[],
): { text: string; count: number } | undefined {
  const errors = errorsOf({ writes: requests, excess: times });
  const usual = findMostFrequent(errors, ({ code, message = '' }) => `${code} ${message.replace(/\d+/g, '')}`);
  const text = usual[0]?.message?.split('\n')[0] || usual[0]?.code;
  return text === undefined ? undefined : { text, count: usual.length };
}

function keepsFailing(lag: Lag): ClientCause | undefined {
  const [usual, last] = [findUsualError(lag.writes, lag.excess), errorsOf(lag).at(-1)];
  if (!usual || !last || last.code === THROTTLED) return undefined;
  const seen = { text: `${plural(usual.count, 'request')} failed meanwhile with “${usual.text}”`, evidence: [last.id] };
  if (CLOSED_BY_CALLER.test(usual.text)) {
    const remedy =
      'Close its pool only after its last request. A test does that in onTestFinished(), or after it has awaited stop().';
    return { kind: 'closed', ...seen, remedy };
  }
  const remedy = `Check that it replaces a broken connection, and returns each one to its pool after an error. See ${DRIVER_SETTINGS}.`;
  return { kind: 'keeps-failing', ...seen, remedy };
}

/** An application reports no attempts to connect, so it shows only whether its requests waited. */
function findHangingRequests(lag: Lag, hangMs: number): ClientCause | undefined {
  const waitedAloneMs = ({ startMs, t }: Span): number =>
    lag.excess.reduce((sum, one) => sum + overlapMs(one, { fromMs: startMs, toMs: t }), 0);
  const during = lag.writes.filter((one) => waitedAloneMs(one) > 0);
  const hung = during.filter((one) => waitedAloneMs(one) > hangMs);
  if (hung.length <= during.length / 2) return undefined;
  return {
    kind: 'request-hangs',
    text: `${plural(hung.length, 'request')} waited for up to ${longestOf(hung)}`,
    remedy: `Check that its driver limits the wait for a connection, and for an answer. See ${DRIVER_SETTINGS}.`,
    evidence: hung.slice(0, 1).map(({ id }) => id),
  };
}

/** A shorter delay may be that of any reconnect. */
const FELT_MS = 2000;

/** The known bug that froze an attempt of a late client; for one that reports none, that froze others on its route. */
export function suspectOfLag({ route, excess, connects }: Lag, analysis: Analysis): string | undefined {
  if (totalOf(excess) <= FELT_MS) return undefined;
  if (connects.length === 0) return analysis.unanswered?.places.find((one) => one.route === route && one.bug)?.bug;
  return connects
    .filter(
      ({ outcome, startMs, t }) =>
        outcome !== 'ok' &&
        t - startMs > FELT_MS &&
        excess.some((one) => t > one.fromMs + FELT_MS && startMs < one.toMs),
    )
    .map((one) => freezeOf({ ...one, port: 'write', route }, analysis)?.found.bug.id)
    .find(Boolean);
}

/** Whether one wait took most of the time to explain. */
function explains({ startMs, t }: Span, { excess }: Lag): boolean {
  const shared = excess.map(({ fromMs, toMs }) => ({ fromMs: Math.max(fromMs, startMs), toMs: Math.min(toMs, t) }));
  return 2 * totalOf(shared.filter((part) => durationOf(part) > 0)) > totalOf(excess);
}

function longestOf(spans: readonly Span[]): string {
  return formatDuration(spans.reduce((most, { startMs, t }) => Math.max(most, t - startMs), 0));
}

function errorsOf<R extends TimedRequest>({ writes, excess }: { writes: readonly R[] } & Pick<Lag, 'excess'>): R[] {
  const errors = writes.filter(({ outcome }) => outcome === 'rejected' || outcome === 'indeterminate');
  return errors.filter(({ t }) => excess.some(({ fromMs, toMs }) => t >= fromMs && t <= toMs));
}

function readOnly(lag: Lag): ClientCause | undefined {
  const refused = errorsOf(lag).filter(({ code }) => code === READ_ONLY);
  const [first, last] = [refused[0], refused.at(-1)];
  if (!first || !last || !explains({ startMs: first.t, t: last.t }, lag)) return undefined;
  return {
    kind: 'read-only',
    text: `it had sessions on a read-only node, which refused ${plural(refused.length, 'write')}`,
    remedy: `Have the pool drop a session after SQLSTATE ${READ_ONLY}.`,
    evidence: [first.id, last.id],
  };
}

function connectHangs(lag: Lag, analysis: Analysis): ClientCause | undefined {
  const hung = lag.connects.filter((one) => explains(one, lag));
  if (hung.length === 0) return undefined;
  const waited = `${plural(hung.length, 'attempt')} of its pool to connect got no answer for ${longestOf(hung)}`;
  const cause = { kind: 'connect-hangs' as const, remedy: 'Give it a connect timeout of a few seconds.' };
  const evidence = hung.map(({ id }) => id);
  const [freeze] = hung.flatMap((one) =>
    one.outcome === 'ok' ? [] : (freezeOf({ ...one, port: 'write', route: lag.route }, analysis) ?? []),
  );
  if (!freeze) return { ...cause, text: waited, evidence };
  const { markedDown, found } = freeze;
  const text = `${waited}, frozen by ${describeFreeze(freeze)} when it marked ${markedDown.server} down`;
  return { ...cause, text, bug: found.bug.id, evidence: [markedDown.id, ...evidence] };
}

function backsOff(lag: Lag): ClientCause | undefined {
  const { connects, excess } = lag;
  const starts = connects.map(({ startMs }) => startMs).sort((a, b) => a - b);
  const pauseAfter = ({ t }: Span): Span => ({
    startMs: t,
    t: firstWhere(starts, (startMs) => startMs > t) ?? excess.at(-1)?.toMs ?? t,
  });
  const last = connects.findLast((one) => explains(pauseAfter(one), lag));
  // A pool whose sessions are all taken has no reason to connect.
  if (last?.outcome !== 'failed' || hungRequests(lag).some(({ outcome }) => outcome === 'indeterminate'))
    return undefined;
  return {
    kind: 'backs-off',
    text: `after failed attempts to connect, its pool made no other for ${longestOf([pauseAfter(last)])}`,
    remedy: "Limit the pool's pause between attempts.",
    evidence: [last.id],
  };
}

function hungRequests(lag: Lag): ClientWrite[] {
  return lag.writes.filter((one) => explains(one, lag));
}

/** Only a client that reports its attempts to connect shows that it did not wait for one of those. */
function requestHangs(lag: Lag): ClientCause | undefined {
  const hung = hungRequests(lag);
  const sinceMs = hung.reduce((first, { startMs }) => Math.min(first, startMs), Infinity);
  const untilMs = hung.reduce((first, { t }) => Math.min(first, t), Infinity);
  const isConnecting = lag.connects.some(({ startMs, t }) => startMs > (sinceMs + untilMs) / 2 && t < untilMs);
  if (hung.length === 0 || lag.connects.length === 0 || isConnecting) return undefined;
  return {
    kind: 'request-hangs',
    text: `its pool kept sessions that gave no answer, and ${plural(hung.length, 'request')} waited for up to ${longestOf(hung)}`,
    remedy: 'Limit its wait for an answer.',
    evidence: hung.map(({ id }) => id),
  };
}

function unknown(lag: Lag, analysis: Analysis): ClientCause {
  const [hung, errors] = [hungRequests(lag), errorsOf(lag)];
  const seen = [
    hung.length > 0 && `${plural(hung.length, 'request')} hung for up to ${longestOf(hung)}`,
    errors.length > 0 && `${plural(errors.length, 'request')} failed`,
    lag.connects.length === 0 && 'it reported no attempts to connect',
    suspectOfLag(lag, analysis) && 'HAProxy froze connections on its route',
  ].filter(Boolean);
  return {
    kind: 'unknown',
    text: `the cause is not known${seen.length > 0 ? ` (${seen.join(', ')})` : ''}`,
    evidence: [hung[0], errors[0]].flatMap((one) => one?.id ?? []),
  };
}
