import { routerModelOf } from '../../../cluster/components/router-models.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { Read, Write } from '../../../history/events.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import type { Analysis } from '../analysis.js';
import { firstIds } from '../events/first-ids.js';
import { lowerBound } from '../../../core/sorted.js';
import { STRANDED, strandedAtMs } from '../routes/stranded.js';
import { durationOf, longest, overlapMs, type Interval } from '../../../core/interval.js';
import { addRefusalEnd, listRefusedTimes } from './refused-sessions.js';
import { ROUTE_LOAD } from '../../../core/connection-bounds.js';
import type { Facts } from '../events/facts.js';
import { readOutageOf } from '../reads/read-outage.js';
import { findFreeingHeal } from './endless.js';
import { recordWait, summarizeOutage, type OutageEnd, type OutageRecord } from './record.js';
import { shareTimers, type RouteOutages } from './route-records.js';
import { findMin } from '../../../core/extremes.js';
import { listStrandedWrites, measureRetransmission } from './stranded-writes.js';

/** The sessions of one pool that still waited for an answer when others worked again. */
export interface HungPool {
  pool: 'writer' | 'reader';
  size: number;
  hung: number;
  longestMs: number;
  /** The longest time without a success in which every session of the pool hung. */
  stall: Interval | null;
  /** HAProxy marked their node down, and left them open. */
  isKeptByProxy?: true;
  /** The sentence of the headline, with the cause. */
  text: string;
  evidence: number[];
}

type Operation = Write | Read;

/** A shorter wait may be a slow commit, or the default timeout for connecting. */
const LEAST_HANG_MS = 3000;
/** On a busy machine a single login can take almost this long. */
const NOTABLE_MS = 5000;
/** Sessions do not notice a fault, or its end, at the same instant. */
const SPREAD_MS = 1000;

export function findHungPools(analysis: Analysis): HungPool[] {
  const { facts, outage, readOutage } = analysis;
  return [
    findHungPool('writer', facts.writes, outage.all, analysis),
    findHungPool('reader', facts.reads, readOutage.all, analysis),
  ].filter((pool) => pool !== null);
}

/** The longest that some sessions of a pool went on hanging or failing while other sessions worked. */
export interface PartialOutage {
  record: OutageRecord;
  isHang: boolean;
  /** What happened, as a clause. */
  text: string;
}

/** Null if the pool did as well as its port. The port's outage ends with the first success of any session. */
export function findPartialOutage(
  pool: HungPool['pool'],
  route: RouteOutages,
  analysis: Analysis,
): PartialOutage | null {
  const { facts } = route;
  const [all, outages] = pool === 'writer' ? [facts.writes, route.outage.all] : [facts.reads, readOutageOf(facts).all];
  const size = route.isOfLoad ? countSessions(pool, facts) : ROUTE_LOAD[pool === 'writer' ? 'sessions' : 'readers'];
  const { own, hangs: overtaken } = listHangs(size, all, outages, facts);
  const isWorstCase = pool === 'writer' && analysis.limits.writeOutage?.isWorstCase;
  const stranded = isWorstCase ? listStrandedWrites(facts).filter((one) => findSlot(one) < size) : [];
  const hangs = [...new Set([...overtaken, ...stranded])];
  const hang = longest(hangs.map(({ startMs, t }) => ({ fromMs: startMs, toMs: t })));
  const times = { faultMs: facts.firstFaultMs ?? facts.load.fromMs, endMs: facts.load.toMs };
  const sessions = [...Map.groupBy(own, findSlot).values()];
  const beyondPort = listRefusedTimes(sessions, times).filter(
    (one) => durationOf(one) - outages.reduce((sum, outage) => sum + overlapMs(outage, one), 0) > NOTABLE_MS,
  );
  const failing = longest(beyondPort);
  if (failing && durationOf(failing) > (hang ? durationOf(hang) : 0) + NOTABLE_MS) {
    const failures = own.filter(({ outcome, t }) => outcome !== 'ok' && t > failing.fromMs && t <= failing.toMs);
    const { end, ...time } = addRefusalEnd(failing, sessions, analysis);
    const length = `${end ? 'at least ' : ''}${formatDuration(durationOf(time))}`;
    const text = `some ${pool}s kept failing for ${length}`;
    // These failures go on from the failover, whereas a hang ends with a timeout of its own.
    const shared = pool === 'writer' && shareTimers([failing], route);
    return {
      record: {
        ...recordWait(route.name, time, firstIds(failures.toReversed())),
        ...shared,
        end,
      },
      isHang: false,
      text,
    };
  }
  if (!hang) return null;
  const worst = longest([hang, findStall(hangs, own, size) ?? hang]) ?? hang;
  const end = findHangEnd(worst, hangs, analysis);
  const length = `${end ? 'at least' : 'up to'} ${formatDuration(durationOf(worst))}`;
  const text = `${new Set(hangs.map(findSlot)).size} of ${plural(size, pool)} hung for ${length}`;
  const wait = { ...recordWait(route.name, worst, firstIds(hangs)), end };
  const record = { ...wait, timers: stranded[0] ? measureRetransmission(stranded[0], wait, route, analysis) : [] };
  const { worstMs, unused } = summarizeOutage(record);
  const atWorst = unused.length > 0 && !end ? `, and at worst for ${formatDuration(worstMs)}` : '';
  return { record, isHang: true, text: text + atWorst };
}

/** Undefined if the hang ended by itself. With an RTO, the load gives a statement up only once that is over. */
function findHangEnd(hang: Interval, hangs: readonly Operation[], analysis: Analysis): OutageEnd | undefined {
  const rtoMs = analysis.scenario.userOptions?.rtoMs ?? Infinity;
  const isGivenUp = hangs.some(({ code, startMs, t }) => code === 'TIMEOUT' && t - startMs > rtoMs);
  return findFreeingHeal([hang], analysis) ?? (isGivenUp ? { kind: 'cut-short' } : undefined);
}

function countSessions(pool: HungPool['pool'], { start }: Facts): number {
  return start?.load[`${pool}s`] ?? 0;
}

function listHangs(
  size: number,
  all: readonly Operation[],
  outages: readonly Interval[],
  { load }: Facts,
): { own: Operation[]; hangs: Operation[] } {
  // The sessions that look for the end of an outage have the number after the pool's last.
  const own = all.filter((one) => findSlot(one) < size);
  const hangs = own.filter((one) => one.t - one.startMs > LEAST_HANG_MS && isOvertaken(one, all, outages, load));
  return { own, hangs };
}

function findHungPool(
  pool: HungPool['pool'],
  all: readonly Operation[],
  outages: readonly Interval[],
  analysis: Analysis,
): HungPool | null {
  const size = countSessions(pool, analysis.facts);
  const { own, hangs } = listHangs(size, all, outages, analysis.facts);
  const [worst] = hangs.toSorted((a, b) => b.t - b.startMs - (a.t - a.startMs));
  // The result names the load's own timeouts, which end such a wait as they are meant to.
  if (!worst || (worst.code === 'TIMEOUT' && routeOf(analysis.facts.config).writeTimeoutMs !== undefined)) return null;
  const hung = new Set(hangs.map(findSlot)).size;
  const longestMs = worst.t - worst.startMs;
  const stall = findStall(hangs, own, size);
  if (!stall && longestMs < NOTABLE_MS) return null;
  const { cause, ...signs } = explainHang(worst, own, analysis);
  const bound = findHangEnd({ fromMs: worst.startMs, toMs: worst.t }, hangs, analysis) ? 'at least' : 'up to';
  const text = `${hung} of ${plural(size, pool)} hung for ${bound} ${formatDuration(longestMs)} while new sessions worked, ${cause}.`;
  return { pool, size, hung, longestMs, stall, ...signs, text, evidence: firstIds(hangs) };
}

function findSlot(one: Operation): number {
  return (one.kind === 'write' ? one.writer : one.reader) % ROUTE_LOAD.numbersApart;
}

/** Whether later operations succeeded for a while before this one ended. */
function isOvertaken(
  { startMs, t }: Operation,
  all: readonly Operation[],
  outages: readonly Interval[],
  load: Interval,
): boolean {
  const meanwhile = all.slice(
    lowerBound(all, (one) => one.t > startMs),
    lowerBound(all, (one) => one.t >= t),
  );
  const back = meanwhile.find((one) => one.outcome === 'ok' && one.startMs > startMs + SPREAD_MS);
  if (!back) return false;
  const beyond = { fromMs: back.t, toMs: Math.min(t, load.toMs) };
  const downMs = outages.reduce((sum, outage) => sum + overlapMs(outage, beyond), 0);
  return durationOf(beyond) - downMs > SPREAD_MS;
}

function findStall(hangs: readonly Operation[], own: readonly Operation[], size: number): Interval | null {
  const stalls = hangs.flatMap(({ startMs }) => {
    const waiting = hangs.filter((one) => one.startMs <= startMs && one.t > startMs);
    if (new Set(waiting.map(findSlot)).size < size) return [];
    const last = own.findLast(({ outcome, t }) => outcome === 'ok' && t <= startMs);
    return [{ fromMs: last?.t ?? startMs, toMs: findMin(waiting.map(({ t }) => t)) }];
  });
  return longest(stalls);
}

function explainHang(
  hang: Operation,
  own: readonly Operation[],
  { facts, injections }: Analysis,
): { cause: string; isKeptByProxy?: true } {
  if (strandedAtMs(hang, facts) !== undefined) return { cause: `since ${STRANDED}` };
  const previous = own.findLast((one) => findSlot(one) === findSlot(hang) && one.t <= hang.startMs);
  const node = hang.stage === 'execute' ? (hang.node ?? previous?.node) : undefined;
  const isDuring = (ms: number): boolean => ms > hang.startMs - LEAST_HANG_MS && ms < hang.t - SPREAD_MS;
  const backend = hang.kind === 'write' ? 'postgres_rw' : 'postgres_ro';
  const changes = facts.proxyServers.filter(
    (one) => one.backend === backend && isProxyOf(one.proxy, routeOf(facts.config)),
  );
  if (
    facts.config?.haproxy?.onMarkedDown === '' &&
    changes.some(({ server, up, t }) => server === node && !up && isDuring(t))
  )
    return { cause: `since HAProxy marked ${node} down and kept its sessions`, isKeptByProxy: true };
  const isHit = injections.some((one) => one.node === node && isDuring(one.effective?.t ?? one.beganMs));
  if (!isHit) return { cause: 'for an unknown reason' };
  return {
    cause: `since ${routerModelOf(facts.config).whyHangs ?? `nothing closed the sessions to ${node} after its fault`}`,
  };
}
