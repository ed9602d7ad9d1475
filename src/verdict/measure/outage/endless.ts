import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { Write } from '../../../history/events.js';
import { BRIEF_BELOW_MS, canLast, findReactionMs, isLasting } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { BEFORE_HEAL_MS } from '../drill/until-heal.js';
import type { Facts } from '../events/facts.js';
import { findCutOffMs, type Downtime } from './downtime.js';
import type { Outage } from './outage.js';
import type { HealEnd, OutageEnd, OutageRecord } from './record.js';
import type { Interval } from '../../../core/interval.js';

/** Patroni's promotion and the route need this long once a key has expired. */
const FOLLOW_UP_MS = 5000;

/** Says why an outage did not end by itself; undefined if it did. `facts` are those of its route. */
export function findOutageEnd(downtime: Downtime, facts: Facts, analysis: Analysis): OutageEnd | undefined {
  if (downtime.first !== null) return findHeal(downtime.parts, analysis, facts);
  const hasStopped = findCutOffMs(facts) < Infinity || facts.waits.some(({ isCutShort }) => isCutShort);
  return { kind: hasStopped ? 'cut-short' : 'never' };
}

/**
 * An outage that was still going on when we healed its fault would last, in production, until a person acts. The heal is
 * part of the failure only where that is meant to pass: a brief fault, or a supervisor that starts its program again.
 */
function findHeal(parts: readonly Interval[], analysis: Analysis, { config } = analysis.facts): HealEnd | undefined {
  const { scenario, injections, failovers, facts } = analysis;
  if (scenario.departures?.some(({ kind }) => kind === 'restart')) return undefined;
  const router = routerModelOf(config);
  const routingMs = config ? router.routing(config).maxMs + router.attempt(config, 'gone').maxMs : 0;
  const reactionMs = config ? findReactionMs(config.patroni) : Infinity;
  const heals = injections.flatMap(({ step, beganMs, effective, healing }): HealEnd[] => {
    if (!step || !canLast(step) || !healing || healing.t >= findCutOffMs(facts)) return [];
    const healMs = healing.t;
    const part = parts.find(({ fromMs, toMs }) => fromMs < healMs - BEFORE_HEAL_MS && toMs >= healMs);
    if (!part) return [];
    const isUntilFailover = facts.waits.some(({ what, t }) => what === 'failover' && t > part.fromMs && t <= healMs);
    if (!isUntilFailover && !isLasting(step) && healMs - (effective?.t ?? beganMs) < BRIEF_BELOW_MS) return [];
    // The route may still have been on its way to a new leader.
    const isFollowing = failovers.some(
      ({ milestones: { T4 } }) => T4 && T4.atMs < healMs && T4.atMs + routingMs > healMs,
    );
    const hadTime = healMs - beganMs >= reactionMs + FOLLOW_UP_MS && !isFollowing;
    return [{ kind: hadTime ? 'endless' : 'healed', healMs, isUntilFailover }];
  });
  return heals.find(({ kind }) => kind === 'endless') ?? heals[0];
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

/** Whether the outage was going on when we began to heal some fault. */
export function spansHeal({ fromMs, toMs }: Outage<Write>, { injections }: Analysis): boolean {
  return injections.some(({ healing }) => healing !== null && fromMs < healing.t && toMs >= healing.t);
}
