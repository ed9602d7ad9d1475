import type { Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { wasAbandoned, type Outage } from '../outage/outage.js';
import { durationOf, overlapMs, type Interval } from '../../../core/interval.js';
import { findCutOffMs, isCutShort } from '../outage/downtime.js';

/** What begins later than this before a heal may be the heal's own. */
export const BEFORE_HEAL_MS = 2000;

/** From the first fault until the first heal began; null for faults that are over by themselves, or were cut short. */
export function faultTimeOf({ injections, facts }: Analysis): Interval | null {
  const faults = injections.filter(({ command }) => !command);
  const heals = faults.flatMap(({ healing }) => healing?.t ?? []).filter((ms) => ms < findCutOffMs(facts));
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
  return outage.all.find(lasts) ?? (outage.neverEnded && !isCutShort(analysis) ? outage.main : null);
}

/** A proxy with usual checks has found another server for reads this long after it has found one for writes. */
export const READS_FOLLOW_MS = 15_000;

/** The read outage that lasted until the heal although writes worked. Reads that fail with the writes are no news. */
export function findLastingReadOutage(analysis: Analysis): Outage | null {
  const fault = analysis.scenario.expect.drill?.writesReturn === true ? faultTimeOf(analysis) : null;
  if (!fault) return null;
  const lasting = analysis.readOutage.all.find(({ fromMs, toMs }) => fromMs < fault.toMs && toMs >= fault.toMs);
  if (!lasting) return null;
  const untilHeal = { fromMs: lasting.fromMs, toMs: fault.toMs };
  const sharedMs = analysis.outage.all.reduce((sum, one) => sum + overlapMs(one, untilHeal), 0);
  // Readers that hang in old sessions do not show whether a new one would be served.
  const wasTried = analysis.facts.reads.some(
    (read) => read.startMs > fault.toMs - READS_FOLLOW_MS && read.t <= fault.toMs && !wasAbandoned(read),
  );
  return wasTried && durationOf(untilHeal) - sharedMs > READS_FOLLOW_MS ? lasting : null;
}
