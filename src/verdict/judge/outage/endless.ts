import type { Write } from '../../../history/events.js';
import { findReactionMs, isLasting } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { BEFORE_HEAL_MS } from '../drill/until-heal.js';
import { findCutOffMs } from './downtime.js';
import type { Outage } from './outage.js';

/** An outage that was still going on when we healed its fault. In production it would last until a person acts. */
export interface UnendedOutage {
  outage: Outage<Write>;
  healMs: number;
  /** The fault had lasted for so long that Patroni would have acted. On a real cluster we may have healed it sooner. */
  isEndless: boolean;
}

/** Patroni's promotion and the route need this long once a key has expired. */
const FOLLOW_UP_MS = 5000;

/** Null unless the limit is a worst case. A drill has the check `writes-return` for the same question. */
export function findUnendedOutage({ limits, scenario, injections, outage, facts }: Analysis): UnendedOutage | null {
  const isRestarted = scenario.departures?.some(({ kind }) => kind === 'restart');
  if (!limits.writeOutage?.isWorstCase || scenario.expect.drill || isRestarted || !facts.config) return null;
  const enoughMs = findReactionMs(facts.config.patroni) + FOLLOW_UP_MS;
  const all = injections.flatMap(({ step, beganMs, healing }): UnendedOutage[] => {
    if (!step || !isLasting(step) || !healing || healing.t >= findCutOffMs(facts)) return [];
    const healMs = healing.t;
    const spanning = outage.all.find(({ fromMs, toMs }) => fromMs < healMs - BEFORE_HEAL_MS && toMs >= healMs);
    return spanning ? [{ outage: spanning, healMs, isEndless: healMs - beganMs >= enoughMs }] : [];
  });
  return all.find(({ isEndless }) => isEndless) ?? all[0] ?? null;
}

/** Whether the outage was going on when we began to heal some fault. */
export function spansHeal({ fromMs, toMs }: Outage<Write>, { injections }: Analysis): boolean {
  return injections.some(({ healing }) => healing !== null && fromMs < healing.t && toMs >= healing.t);
}
