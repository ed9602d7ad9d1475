import { routeOf } from '../../../history/route.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import { canLast } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { listRestarts } from '../events/restarts.js';
import { isForced } from '../failover/forced.js';
import { harnessHealthOf, type HarnessHealth } from '../harness/harness.js';
import { overlapMs, type Interval } from '../../../core/interval.js';
import { measureDeadHolder } from './dead-holder.js';
import { boundDowntime, listDowntimes, type Downtime } from './downtime.js';
import { applyJudgedEnd, findOutageEnd } from './endless.js';
import { dropUnused, summarizeOutage, type OutageRecord } from './record.js';
import { findAwaitedRewind } from './standby-rewind.js';
import { listTimers } from './timers.js';
import type { WriteOutage } from './write-outage.js';

/** The writes of the load on one route. */
export interface RouteOutages {
  name: string;
  isOfLoad: boolean;
  /** The facts with the requests of this route in the place of the load's. */
  facts: Facts;
  outage: WriteOutage;
  harness: HarnessHealth;
  /** One for each failure, the longest worst case first. */
  records: readonly OutageRecord[];
}

/**
 * The most that a saturated machine adds to the work of one failover, restart or rewind, without a stall.
 * docs/reference/accuracy.md#a-busy-machine has the measurement.
 */
const WORK_MS = 3000;

/** Measures every route of the run, that of the load first. */
export function listRouteOutages(analysis: Analysis): [RouteOutages, ...RouteOutages[]] {
  const measure = (facts: Facts, outage: WriteOutage): RouteOutages => {
    const route = { name: routeOf(facts.config).name, facts, outage, harness: harnessHealthOf(facts, outage) };
    const records = listDowntimes(route, analysis).map((downtime) => recordDowntime(downtime, route, analysis));
    return { ...route, isOfLoad: facts === analysis.facts, records: sortByWorstCase(records) };
  };
  const others = analysis.routes.filter(({ isOfLoad }) => !isOfLoad);
  return [measure(analysis.facts, analysis.outage), ...others.map(({ facts, outage }) => measure(facts, outage))];
}

export function sortByWorstCase(records: readonly OutageRecord[]): OutageRecord[] {
  const lengthsMs = new Map(records.map((record) => [record, summarizeOutage(record).worstMs]));
  return records.toSorted((a, b) => (lengthsMs.get(b) ?? 0) - (lengthsMs.get(a) ?? 0));
}

function recordDowntime(
  downtime: Downtime,
  { name, facts, harness }: Omit<RouteOutages, 'records' | 'isOfLoad'>,
  analysis: Analysis,
): OutageRecord {
  const { fromMs, toMs, parts, last, first } = downtime;
  const isWithin = (ms = -Infinity): boolean => ms > fromMs && ms <= toMs;
  const failovers = analysis.failovers.filter(({ milestones }) => isWithin(milestones.T4?.atMs));
  const hasRestarted =
    analysis.predictions?.mode === 'crash-in-place' ||
    listRestarts(facts).some((one) => one.isInPlace && overlapMs(one, downtime) > 0) ||
    analysis.injections.some((one) => restartsPatroni(one, downtime));
  const hasRewound = isWithin(findAwaitedRewind(analysis)?.t);
  const forced = failovers.filter((one) => isForced(one) && one.leadership.change);
  const timers = parts.flatMap((part) => [
    ...listTimers(part, facts, analysis),
    ...measureDeadHolder(part, facts, analysis),
  ]);
  // A router's timers run after any failover, also after one that a stall has set off.
  const isOfFault = forced.length > 0 || timers.some(({ used, isOfRouter }) => used && !isOfRouter);
  const leastMs = forced.reduce((sum, { predictions }) => sum + (predictions?.outage.minMs ?? 0), 0);
  const record: OutageRecord = {
    sender: name,
    kind: 'route',
    fromMs,
    toMs,
    parts,
    between: boundDowntime(facts, downtime),
    timers,
    workMs: WORK_MS * (Math.max(failovers.length, Number(hasRestarted)) + Number(hasRewound)),
    leastMs: isOfFault ? leastMs : undefined,
    end: findOutageEnd(downtime, facts, analysis),
    lateMs: harness.late.length > 0 ? harness.maxLoopDelayMs : undefined,
    evidence: first ? [last.id, first.id] : [last.id],
  };
  // Both sides of a change are compared by their worst cases, also in the user's own scenario.
  const { isWorstCase, sideOf } = analysis.scenario;
  return (isWorstCase ?? sideOf ?? analysis.limits.writeOutage?.isWorstCase) ? record : dropUnused(record);
}

/** Whether Patroni's supervisor had to start it again during the outage. */
function restartsPatroni({ step, beganMs, healing }: Injection, downtime: Interval): boolean {
  if (!step || !traitsOf(step).killsPatroni || canLast(step)) return false;
  return overlapMs({ fromMs: beganMs, toMs: healing?.t ?? Infinity }, downtime) > 0;
}

/** What a client or a session takes over from its route, if it was down for most of the route's outage. */
export function shareTimers(
  parts: readonly Interval[],
  { records }: RouteOutages,
): Pick<OutageRecord, 'timers' | 'workMs' | 'leastMs'> {
  const shared = records.filter((record) => {
    const sharedMs = parts.reduce((sum, part) => sum + overlapMs(part, record), 0);
    return 2 * sharedMs >= summarizeOutage(record).measuredMs;
  });
  return {
    timers: shared.flatMap(({ timers }) => timers),
    workMs: shared.reduce((sum, one) => sum + one.workMs, 0),
    leastMs: shared.some(({ leastMs }) => leastMs !== undefined) ? 0 : undefined,
  };
}

/** Returns records as the limit in force sees them: a scenario's own limit is about this run alone. */
export function applyWorstCase(
  records: readonly OutageRecord[],
  analysis: Analysis,
  limit?: unknown,
): readonly OutageRecord[] {
  return records.map((record) =>
    applyJudgedEnd(analysis.limits.writeOutage?.isWorstCase ? record : dropUnused(record), analysis, limit),
  );
}
