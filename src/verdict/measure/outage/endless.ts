import { routerModelOf } from '../../../cluster/components/router-models.js';
import { formatDuration } from '../../../core/units.js';
import { BRIEF_BELOW_MS, findReactionMs } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { BEFORE_HEAL_MS } from '../drill/until-heal.js';
import type { Facts } from '../events/facts.js';
import { findCutOffMs } from './downtime.js';
import { findLastHeal, type Heal } from '../events/heals.js';
import { boundedOutage } from '../../model/predictions.js';
import type { HealEnd, OutageEnd, OutageRecord } from './record.js';
import { durationOf, type Interval } from '../../../core/interval.js';

/** Patroni's promotion and the route need this long once a key has expired. */
const FOLLOW_UP_MS = 5000;

/** Says why an outage did not end by itself; undefined if it did. `facts` are those of its route. */
export function findOutageEnd(
  downtime: { parts: readonly Interval[]; first: object | null },
  facts: Facts,
  analysis: Analysis,
): OutageEnd | undefined {
  if (downtime.first !== null) return findHeal(downtime.parts, analysis, facts);
  const hasStopped = findCutOffMs(facts) < Infinity || facts.waits.some(({ isCutShort }) => isCutShort);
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
 * An outage that was still going on when we healed a fault or a step would last, in production, until a person acts. The heal is
 * part of the failure only where that is meant to pass: a brief fault, or a supervisor that starts its program again.
 */
function findHeal(parts: readonly Interval[], analysis: Analysis, { config } = analysis.facts): HealEnd | undefined {
  const { injections, failovers, facts } = analysis;
  const router = routerModelOf(config);
  const routingMs = config ? router.routing(config).maxMs + router.attempt(config, 'gone').maxMs : 0;
  const reactionMs = config ? findReactionMs(config.patroni) : Infinity;
  const isRestarted = isHealedAsSupervisor(analysis);
  const ends = listSpannedHeals(parts, analysis).flatMap(({ heal, part }): HealEnd[] => {
    const { of, beganMs, atMs: healMs, lastsFromMs } = heal;
    const isUntilFailover = facts.waits.some(({ what, t }) => what === 'failover' && t > part.fromMs && t <= healMs);
    if ((isRestarted && of === 'fault') || (!isUntilFailover && healMs < lastsFromMs)) return [];
    // The route may still have been on its way to a new leader.
    const isFollowing = failovers.some(
      ({ milestones: { T4 } }) => T4 && T4.atMs < healMs && T4.atMs + routingMs > healMs,
    );
    // A step may have been harmless until a later fault.
    const faultsMs = of === 'step' ? injections.map((one) => one.beganMs).filter((ms) => ms < healMs) : [];
    const hadTime = healMs - Math.max(beganMs, ...faultsMs) >= reactionMs + FOLLOW_UP_MS && !isFollowing;
    return [{ kind: hadTime ? 'endless' : 'healed', healMs, isUntilFailover }];
  });
  return ends.find(({ kind }) => kind === 'endless') ?? ends[0];
}

/** Whether the heal of a killed proxy stands for the user's unit, which starts it again at that time. */
export function isHealedAsSupervisor({ scenario }: Analysis): boolean {
  return scenario.departures?.some(({ kind }) => kind === 'restart') === true;
}

/** The heals that may have ended one of these outages, each with that outage. */
function listSpannedHeals(parts: readonly Interval[], analysis: Analysis): { heal: Heal; part: Interval }[] {
  return analysis.heals.flatMap((heal) => {
    const { of, atMs, lastsFromMs } = heal;
    const part = parts.find(({ fromMs, toMs }) => fromMs < atMs - BEFORE_HEAL_MS && toMs >= atMs);
    if (!part || lastsFromMs === Infinity || atMs >= findCutOffMs(analysis.facts)) return [];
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
 * Returns the end of an outage as the limit in force sees it. A scenario's own limit allows for the heal of a fault with a
 * fixed hold, and an RTO never does. A drill has the check `writes-return` for the same question.
 */
export function findJudgedEnd({ end }: OutageRecord, { limits, scenario }: Analysis): OutageEnd | undefined {
  if (!end || !('healMs' in end)) return end;
  return !scenario.expect.drill && (limits.writeOutage?.isOption || end.isUntilFailover) ? end : undefined;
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
