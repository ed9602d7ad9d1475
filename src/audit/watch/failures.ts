import type { EffectiveConfig, NewEvent } from '../../history/events.js';
import type { FailureMode } from '../../history/failure-mode.js';
import { refusedFrom } from './served-until.js';
import { findMin } from '../../core/extremes.js';

/** What happened to a leader before it lost its key, as far as it can be seen from outside. */
export interface Failure {
  node: string;
  /** When it began to fail, and how exactly that is known. */
  t: number;
  unc: number;
  mode: FailureMode;
  /** What was seen. */
  proof: string;
  /** From when on it could come back: when its Patroni answered again, or at once where that never fell silent. */
  backMs: number | null;
}

type Of<Kind extends NewEvent['kind']> = Extract<NewEvent, { kind: Kind }>;

/** The lease is renewed once a cycle, at a point that varies by about this much. */
const JITTER_MS = 1000;
/**
 * A PostgreSQL that takes writes for this long after its Patroni has fallen silent was not killed with it. Nor was one
 * that takes ours for this long after clients have lost it.
 */
const WENT_ON_MS = 3000;

/**
 * From the signal to Patroni until it stops PostgreSQL. Its REST API ends first, with the next request that it gets
 * (patroni/__main__.py, _shutdown); the pulse of the leader sends one every 100 ms.
 */
const STOPS_WITHIN_MS = 160;

/**
 * From the request of a switchover until the leader ends its sessions: it asks the candidates first, and writes a
 * checkpoint. Nine switchovers with little to write took 0.30 – 0.46 s. Only the DCS has the exact time of the request.
 */
const SWITCHES_WITHIN_MS = 600;

/** From the request until it is in the DCS: Patroni asks the candidates first (api.py, is_failover_possible). */
const ASKED_WITHIN_MS = 80;

/** How much earlier than its first sign a failure began, in ms. The true value is off by as much at most. */
const EARLIER_MS: Partial<Record<FailureMode, number>> = {
  graceful: STOPS_WITHIN_MS / 2,
  switchover: SWITCHES_WITHIN_MS / 2,
};

/** SQLSTATEs of an orderly shutdown: sessions are ended by an administrator's command, and new ones are refused. */
const SHUTS_DOWN: readonly string[] = ['57P01', '57P03'];

/** A cycle may take this much longer than loop_wait: Patroni waits 2 s for a member that does not answer. */
const LONG_CYCLE_MS = 2000;
/** Twice what the bounds of a switchover allow from the shutdown to the deletion of the key. */
const GIVES_BACK_WITHIN_MS = 5000;

interface LostKey {
  leader: string;
  lostMs: number;
  /** When its PostgreSQL was shut down, unless a switchover is known to be the reason. */
  shutdownMs: number | null;
  settings: EffectiveConfig['patroni'];
}

/** One failure for each time that a node lost the leader key, in order of time. */
export function failuresOf(events: readonly NewEvent[], settings: EffectiveConfig['patroni']): Failure[] {
  const found: Failure[] = [];
  let leader: string | undefined;
  let sinceMs = Number.NEGATIVE_INFINITY;
  for (const key of events.filter((event) => event.kind === 'leader-key').sort((a, b) => a.t - b.t)) {
    if (leader !== undefined && key.holder !== leader) {
      found.push(failureOf(events, { leader, sinceMs, lostMs: key.t, settings }));
    }
    if (key.holder !== leader && key.op === 'put') sinceMs = key.t;
    leader = key.holder;
  }
  return found;
}

interface Term {
  leader: string;
  /** When it took the key. */
  sinceMs: number;
  lostMs: number;
  settings: EffectiveConfig['patroni'];
}

function failureOf(events: readonly NewEvent[], term: Term): Failure {
  const { leader, lostMs } = term;
  const attempts = events
    .filter((event): event is Of<'write'> | Of<'probe'> => isAttemptAt(event, leader))
    .filter(({ t }) => t > term.sinceMs && t <= lostMs)
    .sort((a, b) => a.t - b.t);
  const losses = events.filter(({ kind, t }) => kind === 'session-lost' && t > term.sinceMs && t <= lostMs);
  const sql = beginningOf(attempts, losses);
  const isOrderly = sql !== null && wasShutDown(events, term, sql);
  const rest = isOrderly && outlivedShutdown(events, term, sql.t) ? null : silenceOf(events, term);
  // What fell silent while PostgreSQL went on: its Patroni, or else the way of the clients.
  const alone =
    rest ??
    beginningOf(
      attempts.filter(({ kind }) => kind === 'write'),
      losses,
    );
  const wentOn = alone !== null && lastWriteOf(events, term) > alone.t + WENT_ON_MS;
  const request = requestOf(events, term);
  if (!rest && !wentOn && lostItsDcs(events, { ...term, shutdownMs: isOrderly && !request ? sql.t : null })) {
    return cutFromDcs(events, term, sql);
  }
  const first = request ?? (wentOn ? alone : (sql ?? rest)) ?? { t: lostMs, unc: 0 };
  const what = modeOf(term, { sql, rest, wentOn, isOrderly });
  const earlierMs = request ? ASKED_WITHIN_MS / 2 : (EARLIER_MS[what.mode] ?? 0);
  return {
    node: leader,
    t: first.t - earlierMs,
    unc: first.unc + earlierMs,
    ...what,
    backMs: rest ? backOf(events, leader, rest.t) : first.t,
  };
}

/** Nothing shows the cut itself. It came within a cycle of the last renewal, which was ttl before the key expired. */
function cutFromDcs(events: readonly NewEvent[], term: Term, sql: Beginning | null): Failure {
  const { leader, sinceMs, lostMs, settings } = term;
  const renewedMs = Math.min(lostMs - settings.ttlMs, (sql?.t ?? lostMs) - settings.loopWaitMs);
  const fromMs = Math.max(sinceMs, renewedMs);
  // When it got its DCS back is not seen either, so its rejoin counts from the loss of the key.
  const isBack = events.some(
    (event) =>
      event.kind === 'probe' && event.target === leader && event.t > lostMs && event.walReceiver === 'streaming',
  );
  return {
    node: leader,
    ...between(fromMs, Math.min(lostMs, fromMs + settings.loopWaitMs)),
    mode: 'cut-from-dcs',
    proof: `${leader} lost its DCS; its leader key expired`,
    backMs: isBack ? lostMs : null,
  };
}

/**
 * Whether Patroni answered, or started a replica, after the shutdown. One that is stopped ends its REST API first, so
 * a later silence of this one is only slowness.
 */
function outlivedShutdown(events: readonly NewEvent[], { leader, lostMs }: Term, shutdownMs: number): boolean {
  return events
    .filter(({ t }) => t > shutdownMs + JITTER_MS && t <= lostMs)
    .some((event) =>
      event.kind === 'member'
        ? event.node === leader && event.reachable
        : event.kind === 'probe' && event.target === leader && event.inRecovery === true,
    );
}

/** Whether PostgreSQL was shut down. A pooler may answer first, with an error of its own. */
function wasShutDown(
  events: readonly NewEvent[],
  { leader, lostMs }: Term,
  sql: Beginning & { code: string },
): boolean {
  const isSign = (event: NewEvent): boolean => {
    if (event.kind === 'member') return event.node === leader && event.state === 'stopping';
    return isAttemptAt(event, leader) && 'code' in event && event.code === '57P01';
  };
  return (
    SHUTS_DOWN.includes(sql.code) ||
    events.some((event) => event.t >= sql.t - JITTER_MS && event.t <= lostMs && isSign(event))
  );
}

interface Beginning {
  t: number;
  unc: number;
}

/**
 * When an idle session was closed, after the last answer of the leader as a primary. Else the middle between
 * that answer and the first attempt that failed, with half of that time as its error.
 */
function beginningOf(
  attempts: readonly (Of<'write'> | Of<'probe'>)[],
  losses: readonly NewEvent[],
): (Beginning & { code: string }) | null {
  const lastGood = attempts.findLast(({ outcome, inRecovery }) => outcome === 'ok' && !inRecovery);
  if (!lastGood) return null;
  const failed = attempts.filter(({ t, outcome, code }) => t > lastGood.t && outcome !== 'ok' && code !== 'ABANDONED');
  const [first] = failed;
  if (!first) return null;
  const lostMs = findMin(losses.map(({ t }) => t).filter((t) => t > lastGood.t));
  const begunMs = Math.max(lastGood.t, findMin(failed.map((attempt) => refusedFrom(attempt, lostMs))));
  const beginning = lostMs <= begunMs ? { t: lostMs, unc: 0 } : between(lastGood.t, begunMs);
  return { ...beginning, code: first.code ?? '' };
}

/** Writes go to the leader, whichever node that is; a failed one does not say which. */
function isAttemptAt(event: NewEvent, leader: string): boolean {
  if (event.kind === 'probe') return event.target === leader;
  return event.kind === 'write' && (event.node === undefined || event.node === leader);
}

function between(fromMs: number, toMs: number): Beginning {
  return { t: (fromMs + toMs) / 2, unc: (toMs - fromMs) / 2 };
}

/**
 * The request of a switchover. Patroni writes it to the DCS before the leader acts on it, and empties it afterwards.
 * Null: there was none, or the DCS is not watched.
 */
function requestOf(events: readonly NewEvent[], { sinceMs, lostMs }: Term): Beginning | null {
  const requests = events.filter((event) => event.kind === 'dcs-key' && event.key === 'failover') as Of<'dcs-key'>[];
  const last = requests.sort((a, b) => a.t - b.t).findLast(({ t }) => t > sinceMs && t <= lostMs);
  return last?.op === 'put' && last.value !== '{}' ? { t: last.t, unc: last.unc } : null;
}

/** When its REST API fell silent before it lost the key, or within a poll of that; null: it went on answering. */
function silenceOf(events: readonly NewEvent[], { leader, sinceMs, lostMs }: Term): Beginning | null {
  const own = events.filter((event) => event.kind === 'member' && event.node === leader) as Of<'member'>[];
  const inTerm = own.filter(({ t }) => t > sinceMs && t <= lostMs + JITTER_MS).sort((a, b) => a.t - b.t);
  const atLoss = inTerm.findLast(({ t }) => t <= lostMs);
  // A Patroni that answers again just after it has lost the key was silent all the same.
  const silence = [atLoss, inTerm.at(-1)].find((event) => event?.reachable === false);
  return silence ? between(silence.t - silence.unc, silence.t) : null;
}

/** When the node last took a write before it lost the key. */
function lastWriteOf(events: readonly NewEvent[], { leader, lostMs }: Term): number {
  return events.reduce((latest, event) => {
    const took =
      (event.kind === 'write' && event.node === leader) || (event.kind === 'direct-write' && event.target === leader);
    return took && event.outcome === 'ok' && event.t <= lostMs ? Math.max(latest, event.t) : latest;
  }, Number.NEGATIVE_INFINITY);
}

interface Seen {
  sql: (Beginning & { code: string }) | null;
  rest: Beginning | null;
  /** Its PostgreSQL took writes after its Patroni, or the way of the clients, had fallen silent. */
  wentOn: boolean;
  /** Its PostgreSQL was shut down, and did not crash. */
  isOrderly: boolean;
}

function modeOf(
  { leader, lostMs, settings }: Term,
  { sql, rest, wentOn, isOrderly }: Seen,
): Pick<Failure, 'mode' | 'proof'> {
  if (rest) {
    if (wentOn) return { mode: 'frozen', proof: `Patroni of ${leader} stopped answering; its PostgreSQL kept running` };
    const heldMs = lostMs - (sql ?? rest).t;
    return heldMs < settings.ttlMs - settings.loopWaitMs - JITTER_MS
      ? { mode: 'graceful', proof: `Patroni and PostgreSQL of ${leader} stopped, and released the leader key` }
      : { mode: 'gone', proof: `${leader} stopped answering; its leader key expired` };
  }
  if (wentOn) return { mode: 'isolated', proof: `${leader} was cut off; its PostgreSQL kept running` };
  if (!sql) return { mode: 'crash-failover', proof: `${leader} lost the leader key for an unknown reason` };
  return isOrderly
    ? { mode: 'switchover', proof: `Patroni of ${leader} shut PostgreSQL down and released the leader key` }
    : { mode: 'crash-failover', proof: `PostgreSQL of ${leader} failed; its Patroni released the leader key` };
}

function backOf(events: readonly NewEvent[], leader: string, sinceMs: number): number | null {
  const back = events.find(
    (event) => event.kind === 'member' && event.node === leader && event.t > sinceMs && event.reachable,
  );
  return back?.t ?? null;
}

/**
 * Whether a leader whose Patroni went on answering lost its key for lack of the DCS. It then shuts PostgreSQL down as
 * in a switchover, but keeps the key and starts a replica at once (ha.py, demote, mode offline).
 */
function lostItsDcs(events: readonly NewEvent[], { leader, lostMs, shutdownMs, settings }: LostKey): boolean {
  const [unseenMs] = events.flatMap((event) =>
    event.kind === 'member' && event.node === leader && event.t >= lostMs && event.t < lostMs + settings.ttlMs
      ? (event.dcsUnseenMs ?? [])
      : [],
  );
  if (unseenMs !== undefined && unseenMs > settings.loopWaitMs + LONG_CYCLE_MS) return true;
  const answers = events.flatMap((event) =>
    event.kind === 'probe' && event.target === leader && event.outcome === 'ok' ? event : [],
  );
  // Patroni may give up only after ttl. It never gives the key back while its primary runs.
  const isPrimaryWithoutKey = answers.some(
    ({ startMs, inRecovery }) => !inRecovery && startMs > lostMs && startMs < lostMs + LONG_CYCLE_MS,
  );
  if (isPrimaryWithoutKey && (unseenMs ?? 0) > LONG_CYCLE_MS) return true;
  if (shutdownMs === null) return false;
  // This also tells a DCS that came back a moment too late.
  if (answers.some(({ t, inRecovery }) => inRecovery && t > shutdownMs && t < lostMs)) return true;
  // In a switchover with a slow shutdown the key stays long too, but Patroni goes on reading the DCS.
  const heldMs = lostMs - shutdownMs;
  return heldMs > GIVES_BACK_WITHIN_MS && (unseenMs === undefined || unseenMs > heldMs);
}
