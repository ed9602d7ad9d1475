import { routerModelOf } from '../../../cluster/components/router-models.js';
import type { Write } from '../../../history/events.js';
import { findReactionMs, isLasting } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { BEFORE_HEAL_MS } from '../drill/until-heal.js';
import type { Facts } from '../events/facts.js';
import { findCutOffMs, type Downtime } from './downtime.js';
import type { Outage } from './outage.js';
import type { OutageEnd } from './record.js';

/** Patroni's promotion and the route need this long once a key has expired. */
const FOLLOW_UP_MS = 5000;

/** Says why an outage did not end by itself; undefined if it did. `facts` are those of its route. */
export function findOutageEnd(downtime: Downtime, facts: Facts, analysis: Analysis): OutageEnd | undefined {
  if (downtime.first !== null) return findHeal(downtime, facts, analysis);
  const hasStopped = findCutOffMs(facts) < Infinity || facts.waits.some(({ isCutShort }) => isCutShort);
  return { kind: hasStopped ? 'cut-short' : 'never' };
}

/**
 * An outage that was still going on when we healed its fault would last, in production, until a person acts. That
 * counts only if the limit is a worst case. A drill has the check `writes-return` for the same question.
 */
function findHeal({ parts }: Downtime, { config }: Facts, analysis: Analysis): OutageEnd | undefined {
  const { limits, scenario, injections, failovers, facts } = analysis;
  const isRestarted = scenario.departures?.some(({ kind }) => kind === 'restart');
  if (!limits.writeOutage?.isWorstCase || scenario.expect.drill || isRestarted || !config) return undefined;
  const router = routerModelOf(config);
  const routingMs = router.routing(config).maxMs + router.attempt(config, 'gone').maxMs;
  const heals = injections.flatMap(({ step, beganMs, healing }): OutageEnd[] => {
    if (!step || !isLasting(step) || !healing || healing.t >= findCutOffMs(facts)) return [];
    const healMs = healing.t;
    if (!parts.some(({ fromMs, toMs }) => fromMs < healMs - BEFORE_HEAL_MS && toMs >= healMs)) return [];
    // The route may still have been on its way to a new leader.
    const isFollowing = failovers.some(
      ({ milestones: { T4 } }) => T4 && T4.atMs < healMs && T4.atMs + routingMs > healMs,
    );
    const hadTime = healMs - beganMs >= findReactionMs(config.patroni) + FOLLOW_UP_MS && !isFollowing;
    return [{ kind: hadTime ? 'endless' : 'healed', healMs }];
  });
  return heals.find(({ kind }) => kind === 'endless') ?? heals[0];
}

/** Returns the outage of the load that only our heal has ended, after the cluster had had time to act. */
export function findEndlessOutage({ routeOutages: [load] }: Analysis): { fromMs: number; healMs: number } | undefined {
  return load.records.flatMap(({ fromMs, end }) => (end?.kind === 'endless' ? { fromMs, healMs: end.healMs } : []))[0];
}

/** Whether the outage was going on when we began to heal some fault. */
export function spansHeal({ fromMs, toMs }: Outage<Write>, { injections }: Analysis): boolean {
  return injections.some(({ healing }) => healing !== null && fromMs < healing.t && toMs >= healing.t);
}
