import type { Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { durationOf, type Outage } from '../outage/outage.js';
import type { Interval } from '../run-result.js';

/** What begins later than this before a heal may be the heal's own. */
export const BEFORE_HEAL_MS = 2000;

/** From the first fault until the first heal began; null for faults that are over by themselves. */
export function faultTimeOf({ injections }: Analysis): Interval | null {
  const faults = injections.filter(({ command }) => !command);
  const heals = faults.flatMap(({ healing }) => healing?.t ?? []);
  return heals.length === 0 ? null : { fromMs: faults[0]?.effective?.t ?? 0, toMs: Math.min(...heals) };
}

/** The write outage that only a heal ended, or nothing at all. Null also where the scenario does not ask. */
export function outageUntilHeal(analysis: Analysis): Outage<Write> | null {
  const { scenario, outage } = analysis;
  const { writesReturn, foretoldOutage } = scenario.expect.drill ?? {};
  const fault = writesReturn === undefined ? null : faultTimeOf(analysis);
  const lasts = ({ fromMs, toMs, last, first }: Outage<Write>): boolean => {
    if (!fault || toMs < fault.toMs) return false;
    // A late outage is a stall that happens to span the heal, unless the settings foretell it or the leader gave up.
    const isOfFault = foretoldOutage === 'until-heal' || first?.timeline !== last.timeline;
    return fromMs < fault.toMs - (isOfFault ? BEFORE_HEAL_MS : durationOf(fault) / 2);
  };
  return outage.all.find(lasts) ?? (outage.neverEnded ? outage.main : null);
}

/** Whether the settings foretell the longest outage, so that a busy machine does not excuse it. */
export function isOutageForetold({ scenario, outage: { worst } }: Analysis): boolean {
  const { foretoldOutage: foretold } = scenario.expect.drill ?? {};
  return typeof foretold === 'object' && worst !== null && worst.first !== null && durationOf(worst) <= foretold.ms;
}
