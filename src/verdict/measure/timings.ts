import type { Analysis } from './analysis.js';
import type { FailoverFacts } from './failover/failovers.js';
import { boundedOutage } from '../model/predictions.js';
import { wasTimedWhileBusy } from './harness/busy-timings.js';
import { longestWriteMs } from './outage/longest-write.js';
import { outageTotals } from './outage/outage-totals.js';
import type { Timings } from './results.js';
import { durationOf, type Interval } from '../../core/interval.js';

export function writeTimings({ outage, facts, machine }: Analysis): Partial<Timings> {
  return {
    writeOutageMs: facts.acks.length === 0 ? null : outageLength(outage),
    writeOutage: intervalOf(outage.main),
    writeOutageBetween: outage.between,
    writeOutages: facts.acks.length === 0 ? null : outageTotals(outage.all),
    longestWriteMs: longestWriteMs(facts),
    ...(machine.measured && { isMachineBusy: wasTimedWhileBusy(machine, outage.all) }),
    ...(facts.loweredLoad && { loweredWritesPerSecond: facts.loweredLoad.writesPerSecond }),
  };
}

export function readTimings(analysis: Analysis): Partial<Timings> {
  const { succeeded, neverEnded, main } = analysis.readOutage;
  const lengthMs = main ? durationOf(main) : 0;
  return {
    readOutageMs: succeeded === 0 || neverEnded ? null : lengthMs,
    readOutage: intervalOf(main),
  };
}

export function phaseTimings({ milestones, phases, predictions, harmlessCut }: Analysis): Partial<Timings> {
  return { milestones, phases, writeOutagePredicted: boundedOutage(predictions), ...(harmlessCut && { harmlessCut }) };
}

/** The length in ms; null: the outage never ended. */
export function outageLength({ main, neverEnded }: FailoverFacts['outage']): number | null {
  if (neverEnded) return null;
  return main ? durationOf(main) : 0;
}

export function intervalOf(interval: Interval | null): Interval | null {
  return interval ? { fromMs: interval.fromMs, toMs: interval.toMs } : null;
}
