import { isUpperLimit } from '../../../core/comparison.js';
import { formatDuration } from '../../../core/units.js';
import { BRIEF_BELOW_MS, findReactionMs } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { listDcsDown } from '../events/downtimes.js';
import type { Facts } from '../events/facts.js';
import { findCutOffMs } from './downtime.js';
import { BEFORE_HEAL_MS, findLastHeal, type Heal } from '../events/heals.js';
import { boundedOutage, predictRoutingMs } from '../../model/predictions.js';
import type { HealEnd, OutageEnd, OutageRecord } from './record.js';
import { durationOf, type Interval } from '../../../core/interval.js';

/** An outage, with the requests at its ends where it has any. */
type Part = Interval & { last?: Request; first?: Request | null };
type Request = { t: number; timeline?: number | undefined };

/** Patroni's promotion and the route need this long once a key has expired. */
const FOLLOW_UP_MS = 5000;

/** Says why an outage did not end by itself; undefined if it did. `facts` are those of its route. */
export function findOutageEnd(
  downtime: { parts: readonly Part[]; first: object | null },
  facts: Facts,
  analysis: Analysis,
): OutageEnd | undefined {
  if (downtime.first !== null) return findHeal(downtime.parts, analysis, facts);
  const hasStopped = findCutOffMs(facts) < Infinity || facts.waits.some(({ isCutShort }) => isCutShort);
  // An outage that had outlasted the heal has missed `beforeHeal`, however it would have ended.
  const heal = hasStopped && analysis.scenario.expect.beforeHeal && findHeal(downtime.parts, analysis, facts);
  if (heal && heal.kind === 'endless') return heal;
  return { kind: hasStopped || downtime.parts.every((part) => beganTooLate(part, facts)) ? 'cut-short' : 'never' };
}

/** Whether an outage began after the recovery, and the load ended before the cluster had had time to act. */
function beganTooLate(outage: Interval, { waits, config }: Facts): boolean {
  const recovered = waits.findLast(({ what }) => what === 'recovered');
  const wasAwaited = waits.some(({ reached, t }) => !reached && t > outage.fromMs);
  if (!recovered || recovered.t > outage.fromMs || wasAwaited || !config) return false;
  return durationOf(outage) < findReactionMs(config.patroni) + FOLLOW_UP_MS;
}

/**
 * An outage that was still going on at our heal would last, in production, until a person acts. The heal is part of
 * the failure only where that is meant to pass: a brief fault or step, or a supervisor that starts its program again.
 * A scenario with `beforeHeal` has given the cluster all the time that it gets.
 */
function findHeal(parts: readonly Part[], analysis: Analysis, { config } = analysis.facts): HealEnd | undefined {
  const { scenario, injections, failovers, facts } = analysis;
  const routingMs = config ? predictRoutingMs(config) : 0;
  const reactionMs = config ? findReactionMs(config.patroni) : Infinity;
  const isRestarted = isHealedAsSupervisor(analysis);
  const spanned = listSpannedHeals(parts, analysis);
  const faultMs = Math.max(...spanned.map(({ heal }) => heal.atMs - heal.effectiveMs));
  const { origin, isOption, bound } = analysis.limits.writeOutage ?? {};
  const isLimitByChance = origin === 'user' && !isOption && isWithinFault(bound, faultMs, analysis);
  const ends = spanned.flatMap(({ heal, part }): HealEnd[] => {
    const { of, beganMs, atMs: healMs, lastsFromMs } = heal;
    const isUntilFailover = facts.waits.some(({ what, t }) => what === 'failover' && t > part.fromMs && t <= healMs);
    if (isRestarted && of === 'fault') return [];
    if (scenario.expect.beforeHeal !== undefined)
      return [{ kind: isLateStall(part, heal, analysis) ? 'healed' : 'endless', healMs, faultMs, isUntilFailover }];
    if (!isUntilFailover && healMs < lastsFromMs && !isLimitByChance) return [];
    // The route may still have been on its way to a new leader.
    const isFollowing = failovers.some(
      ({ milestones: { T4 } }) => T4 && T4.atMs < healMs && T4.atMs + routingMs > healMs,
    );
    // A step may have been harmless until a later fault.
    const faultsMs = of === 'step' ? injections.map((one) => one.beganMs).filter((ms) => ms < healMs) : [];
    const hadTime = healMs - Math.max(beganMs, ...faultsMs) >= reactionMs + FOLLOW_UP_MS && !isFollowing;
    return [
      { kind: hadTime || awaitsQuorum(part, heal, analysis) ? 'endless' : 'healed', healMs, faultMs, isUntilFailover },
    ];
  });
  return ends.find(({ kind }) => kind === 'endless') ?? ends[0];
}

/** Once the leader has demoted itself, no time would have helped while the DCS had no quorum. */
function awaitsQuorum({ fromMs }: Part, { atMs, lastsFromMs }: Heal, analysis: Analysis): boolean {
  const hasDemoted = analysis.facts.logs.some(
    ({ tag, t }) => tag === 'demoting' && t > fromMs - BEFORE_HEAL_MS && t < atMs,
  );
  return hasDemoted && atMs >= lastsFromMs && listDcsDown(analysis, atMs - BEFORE_HEAL_MS).length > 0;
}

/**
 * Whether a scenario's limit is no longer than the fault. An outage that began late in the fault, and ended with the heal,
 * would then meet it only by the length of the hold.
 */
export function isWithinFault(limit: unknown, faultMs: number, { scenario }: Analysis): boolean {
  return scenario.expect.beforeHeal === undefined && isUpperLimit(limit) && limit.value <= faultMs;
}

/** Whether the heal of a killed proxy stands for the user's unit, which starts it again at that time. */
export function isHealedAsSupervisor({ scenario }: Analysis): boolean {
  return scenario.departures?.some(({ kind }) => kind === 'restart') === true;
}

/** An outage that began in the second half of a fault, and without a promotion, may span the heal by chance. */
function isLateStall({ fromMs, last, first }: Part, { effectiveMs, atMs }: Heal, { scenario }: Analysis): boolean {
  return (
    scenario.expect.beforeHeal !== 'up' && first?.timeline === last?.timeline && fromMs >= (effectiveMs + atMs) / 2
  );
}

/** The heals that may have ended one of these outages, each with that outage. */
function listSpannedHeals(parts: readonly Part[], analysis: Analysis): { heal: Heal; part: Part }[] {
  return analysis.heals.flatMap((heal) => {
    const { of, atMs, lastsFromMs } = heal;
    const part = parts.find(({ fromMs, toMs }) => fromMs < atMs - BEFORE_HEAL_MS && toMs >= atMs);
    const isMeantToPass = lastsFromMs === Infinity && analysis.scenario.expect.beforeHeal === undefined;
    if (!part || isMeantToPass || atMs >= findCutOffMs(analysis.facts)) return [];
    return of === 'step' && isUsualFailover(part, analysis) ? [] : { heal, part };
  });
}

/** Whether a fault's failover explains the whole outage. An undo in its course has then come by chance. */
function isUsualFailover(outage: Interval, { failovers }: Analysis): boolean {
  return failovers.some(({ milestones: { T4 }, predictions }) => {
    const isWithin = T4 !== undefined && T4.atMs > outage.fromMs && T4.atMs <= outage.toMs;
    return isWithin && durationOf(outage) <= (boundedOutage(predictions)?.maxMs ?? 0);
  });
}

/** Says that writes returned only with the end of a brief fault or step, which leaves the outage its length. */
export function describeBriefHeal(analysis: Analysis): string {
  const [record] = analysis.routeOutages[0].records;
  if (!record || record.end || !analysis.limits.writeOutage?.isOption) return '';
  const hasFailedOver = analysis.failovers.some(({ milestones: { T4 } }) => T4 && T4.atMs <= record.toMs);
  const brief = listSpannedHeals(record.parts, analysis).findLast(({ heal }) => heal.atMs < heal.lastsFromMs)?.heal;
  if (!brief || hasFailedOver || isHealedAsSupervisor(analysis)) return '';
  return (
    `Writes came back only after patroni-chaos had ended the ${brief.of}, which lasted ` +
    `${formatDuration(brief.atMs - brief.effectiveMs)}. To see whether they return by themselves, hold it for ` +
    `${BRIEF_BELOW_MS / 1000} s or more. If they do not, the outage misses any RTO.`
  );
}

/** The same for a single wait beside a route that works. A timeout of its own may have been about to end it. */
export function findFreeingHeal(wait: readonly Interval[], analysis: Analysis): HealEnd | undefined {
  const heal = findHeal(wait, analysis);
  return heal && { ...heal, kind: 'healed' };
}

/**
 * Returns the end of an outage as a limit sees it. A scenario's own limit allows for the heal of a fault with a fixed hold
 * if it is longer than that fault, and an RTO never does. With `beforeHeal`, the scenario says it itself.
 */
export function findJudgedEnd(
  { end }: OutageRecord,
  analysis: Analysis,
  limit: unknown = analysis.scenario.expect.writeOutage,
): OutageEnd | undefined {
  if (!end || !('healMs' in end)) return end;
  const { beforeHeal } = analysis.scenario.expect;
  const isMiss = beforeHeal === undefined ? end.isUntilFailover : beforeHeal !== 'any' && end.kind === 'endless';
  return analysis.limits.writeOutage?.isOption || isMiss || isWithinFault(limit, end.faultMs, analysis)
    ? end
    : undefined;
}

/** Returns the record with the end that a limit sees; by default that on the write outage. */
export function applyJudgedEnd(record: OutageRecord, analysis: Analysis, limit?: unknown): OutageRecord {
  const end = findJudgedEnd(record, analysis, limit);
  return { ...record, end, ...(record.end && !end && { isHealExcused: true }) };
}

/** Returns the outage of the load that only our heal has ended, after the cluster had had time to act. */
export function findEndlessOutage(analysis: Analysis): { fromMs: number; healMs: number } | undefined {
  return analysis.routeOutages[0].records.flatMap((record) => {
    const end = findJudgedEnd(record, analysis);
    return end?.kind === 'endless' ? { fromMs: record.fromMs, healMs: end.healMs } : [];
  })[0];
}

/** Whether the outage was going on when some heal began. */
export function spansHeal(outage: Interval, { heals }: Analysis): boolean {
  return findLastHeal(heals, outage) !== undefined;
}
