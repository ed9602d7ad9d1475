import { READ_ONLY } from '../../../core/sqlstates.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { ClientConnect, ClientWrite, StatementError } from '../../../history/client.js';
import type { Analysis } from '../analysis.js';
import { countRepeats, READ_ONLY_ERROR } from '../outage/recovery.js';
import { durationOf, overlapMs, totalOf, type Interval } from '../../../core/interval.js';
import { describeFreeze, freezeOf } from '../outage/unanswered.js';
import { firstWhere } from '../../../core/sorted.js';

/** Why a client stayed down while the cluster took writes. */
export interface ClientCause {
  kind: 'read-only' | 'request-hangs' | 'connect-hangs' | 'backs-off' | 'unknown';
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
  /** It has no way to report its attempts to connect. */
  isFunction?: boolean | undefined;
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

/** `logged` has all errors of its statements in the nodes' logs, and `refusals` those that lasted to the end. */
export function findServiceCause(
  lag: Lag,
  logged: readonly StatementError[],
  refusals: readonly StatementError[],
): ClientCause | undefined {
  const refused = logged.filter(({ message }) => READ_ONLY_ERROR.test(message));
  const [first, last] = [refused[0], refused.at(-1)];
  const isLate = totalOf(lag.excess) > SERVICE_HANG_MS;
  const explainsDelay = first && last && isLate && explains({ startMs: first.t, t: last.t }, lag);
  if (last && (explainsDelay || refused.some((one) => refusals.includes(one)))) {
    const count = countRepeats(refused.filter(({ node }) => node === last.node));
    const text = `it kept connections to the replica ${last.node}, which refused ${plural(count, 'write')} with “${last.message}”`;
    return { kind: 'read-only', text, remedy: ASK_FOR_PRIMARY, evidence: [last.id] };
  }
  return refusals.length > 0 ? undefined : findHangingRequests(lag);
}

/** From outside, a service shows only whether its requests waited. Its errors speak for themselves. */
function findHangingRequests(lag: Lag): ClientCause | undefined {
  const waitedAloneMs = ({ startMs, t }: Span): number =>
    lag.excess.reduce((sum, one) => sum + overlapMs(one, { fromMs: startMs, toMs: t }), 0);
  const during = lag.writes.filter((one) => waitedAloneMs(one) > 0);
  const hung = during.filter((one) => waitedAloneMs(one) > SERVICE_HANG_MS);
  if (hung.length <= during.length / 2) return undefined;
  return {
    kind: 'request-hangs',
    text: `${plural(hung.length, 'request')} waited for up to ${longestOf(hung)}`,
    remedy: 'Check that its driver limits the wait for a connection, and for an answer.',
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

function errorsOf({ writes, excess }: Lag): ClientWrite[] {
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
    lag.connects.length === 0 && !lag.isFunction && 'it reported no attempts to connect',
    suspectOfLag(lag, analysis) && 'HAProxy froze connections on its route',
  ].filter(Boolean);
  return {
    kind: 'unknown',
    text: `the cause is not known${seen.length > 0 ? ` (${seen.join(', ')})` : ''}`,
    evidence: [hung[0], errors[0]].flatMap((one) => one?.id ?? []),
  };
}
