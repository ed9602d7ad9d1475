import type { HistoryEvent, NewEvent } from '../../history/events.js';
import { StatementErrorRecorder } from '../../run/observe/statement-errors.js';
import type { Interval } from '../../core/interval.js';
import { appendEvents, isRequest, listRequests, removeRows, type Request, type Sender } from './recordings.js';

/** Harm of a known size that is added to a recorded history. Nothing here uses the judge's code. */
export interface Harm {
  kind: keyof typeof HARMS;
  victim: Sender;
  lengthMs: number;
  /** 0: it begins with the victim's first request. 1: it ends with the last one. */
  place: number;
}

type AddHarm = (events: readonly HistoryEvent[], hit: readonly Request[], time: Interval, harm: Harm) => HistoryEvent[];

const SUCCESS = { outcome: 'ok', code: undefined, message: undefined } as const;
const READ_ONLY = 'cannot execute INSERT in a read-only transaction';

const HARMS = {
  /** Each request fails. */
  outage: (events, hit) => removeRows(changeRequests(events, hit, fail), hit),
  /** No answer comes before the end of that time. */
  hang: (events, hit, { toMs }) => changeRequests(events, hit, (one) => (one.outcome === 'ok' ? { t: toMs } : {})),
  /** A replica refuses the statements of a service, which answers with success all the same. */
  swallowed: (events, hit, _time, { victim }) => refuseStatements(events, hit.filter(isSuccess), victim),
  /** The same, but the service reports each failure. */
  refused: (events, hit, _time, { victim }) =>
    changeRequests(refuseStatements(events, hit.filter(isSuccess), victim), hit, (one) => ({
      ...fail(one),
      ...(isSuccess(one) && { message: `HTTP 500: ${READ_ONLY}` }),
    })),
  /** A service answers with HTTP 429. */
  throttled: (events, hit) => removeRows(changeRequests(events, hit, throttle), hit),
  /** A service answers at once, from a cache. */
  cached: (events, hit) => changeRequests(events, hit, ({ startMs }) => ({ ...SUCCESS, t: startMs + 2 })),
  /** Acknowledged writes are missing at the end. */
  dropped: (events, hit) => removeRows(events, hit),
  /** The first failover loses the last writes of every sender. */
  lag: (events, _hit, _time, { lengthMs }) => {
    const { fromMs, toMs } = findFirstFailover(events);
    const isLost = (one: Request): boolean =>
      one.t > fromMs - lengthMs && (one.kind === 'write' ? one.timeline === 1 : one.t < (fromMs + toMs) / 2);
    return removeRows(events, events.filter(isRequest).filter(isLost));
  },
  /** Only one client still reaches the old leader in the first failover, and loses all that it writes there. */
  stranded: (events, _hit, _time, { victim, lengthMs }) => {
    const { fromMs } = findFirstFailover(events);
    const isDuring = ({ startMs }: { startMs: number }): boolean => startMs > fromMs && startMs < fromMs + lengthMs;
    const hit = listRequests(events, victim).filter(isDuring);
    const answered = changeRequests(events, hit, ({ startMs }) => ({ ...SUCCESS, t: startMs + 5 }));
    const last = events.findLast((one) => one.kind === 'direct-write' && one.outcome === 'ok' && one.t <= fromMs);
    const probes = hit.map(({ startMs }) => ({ ...last, startMs, t: startMs + 5, notBeforeMs: startMs }));
    return appendEvents(removeRows(answered, hit), probes);
  },
  /** A replica takes writes on a timeline of its own. */
  'second primary': (events, _hit, { fromMs, toMs }) => {
    const probes = events.filter((one) => one.kind === 'probe').filter(({ t }) => t >= fromMs && t <= toMs);
    const replica = probes.find(({ inRecovery }) => inRecovery)?.target;
    const own = probes.filter(({ target, inRecovery }) => target === replica && inRecovery);
    const ids = new Set(own.map(({ id }) => id));
    const promoted = events.map((one) => (ids.has(one.id) ? promote(one) : one));
    const writes = own.map((probe, seq) => ({ ...promote(probe), kind: 'direct-write', seq }));
    return appendEvents(promoted, writes);
  },
} satisfies Record<string, AddHarm>;

export function addHarm(events: readonly HistoryEvent[], harm: Harm): HistoryEvent[] {
  const time = placeHarm(events, harm);
  return HARMS[harm.kind](events, listHit(events, harm), time, harm);
}

/** The requests that end while the harm lasts. */
export function listHit(events: readonly HistoryEvent[], harm: Harm): Request[] {
  const { fromMs, toMs } = placeHarm(events, harm);
  return listRequests(events, harm.victim).filter(({ t }) => t >= fromMs && t <= toMs);
}

/** When the harm lasts. One that is longer than the history is cut short. */
export function placeHarm(events: readonly HistoryEvent[], { victim, lengthMs, place }: Harm): Interval {
  const requests = listRequests(events, victim);
  const [firstMs, lastMs] = [requests[0]?.t ?? 0, requests.at(-1)?.t ?? 0];
  const spareMs = Math.max(0, lastMs - firstMs - lengthMs);
  return { fromMs: firstMs + place * spareMs, toMs: lastMs - (1 - place) * spareMs };
}

/** From the last write on the first timeline to the first one on the next. */
function findFirstFailover(events: readonly HistoryEvent[]): Interval {
  const writes = events.filter((one) => one.kind === 'write').filter(isSuccess);
  const last = writes.findLast(({ timeline }) => timeline === 1);
  const first = writes.find(({ timeline }) => timeline === 2);
  if (!last || !first) throw new Error('this recording has no failover');
  return { fromMs: last.t, toMs: first.t };
}

function isSuccess({ outcome }: Request): boolean {
  return outcome === 'ok';
}

function changeRequests(
  events: readonly HistoryEvent[],
  requests: readonly Request[],
  change: (request: Request) => object,
): HistoryEvent[] {
  const ids = new Set(requests.map(({ id }) => id));
  return events.map((event) => (isRequest(event) && ids.has(event.id) ? { ...event, ...change(event) } : event));
}

function fail({ kind }: Request): object {
  if (kind === 'client-write') return { outcome: 'indeterminate', code: 'HTTP_500', message: 'HTTP 500: no database' };
  const unknown = { node: undefined, inRecovery: undefined, timeline: undefined, lsn: undefined };
  return { ...unknown, outcome: 'rejected', stage: 'connect', code: 'ECONNREFUSED', message: 'connect ECONNREFUSED' };
}

function throttle({ startMs }: Request): object {
  return { outcome: 'indeterminate', code: 'HTTP_429', message: 'HTTP 429: Too many requests', t: startMs + 2 };
}

function promote(probe: HistoryEvent): HistoryEvent {
  return { ...probe, inRecovery: false, timeline: 9, walReceiver: null } as HistoryEvent;
}

/** Writes the node's log, and has the run's own recorder read it. */
function refuseStatements(
  events: readonly HistoryEvent[],
  requests: readonly Request[],
  table: string,
): HistoryEvent[] {
  const errors: NewEvent[] = [];
  const recorder = new StatementErrorRecorder((event) => void errors.push(event));
  const prefix = '2026-01-01 00:00:00.000 UTC [7]';
  for (const request of requests) {
    const at = { t: request.t - 1, unc: 1, src: 'log:patroni3', node: 'patroni3', lineNumber: 1 };
    recorder.read(`${prefix} ERROR:  ${READ_ONLY}`, at);
    recorder.read(`${prefix} STATEMENT:  INSERT INTO ${table} VALUES ($1)`, at);
  }
  return appendEvents(removeRows(events, requests), errors);
}
