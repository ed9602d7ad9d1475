import type { Analysis } from './analysis.js';
import { predictionInput } from './bounds/prediction-input.js';
import { dominantPhase } from './failover/dominant-phase.js';
import type { FailoverFacts } from './failover/failovers.js';
import { boundedOutage } from './failover/predictions.js';
import { whatIf } from './failover/what-if.js';
import { wasTimedWhileBusy } from './harness/busy-timings.js';
import { orElse } from './or-else.js';
import { longestWriteMs } from './outage/longest-write.js';
import { outageTotals } from './outage/outage-totals.js';
import { durationOf, totalOf } from './outage/outage.js';
import type { Failover, Interval, Timings } from './run-result.js';
import { missedPromotion } from './failover/promotion.js';
import { findEndlessOutage, findFreeingHeal } from './outage/endless.js';
import { findWorstCase } from './outage/summaries.js';

const UNKNOWN_TIMINGS: Timings = {
  writeOutageMs: null,
  writeOutage: null,
  writeOutagePredicted: null,
  writeOutages: null,
  readOutageMs: null,
  readOutage: null,
  milestones: {},
  phases: {},
  dominant: null,
};

/** How many of the other outages run.json lists; alternating routing causes thousands. */
const LISTED_OUTAGES = 20;

/** The timings of run.json. A part that crashes is unknown, and leaves the others as they are. */
export function timingsOf(analysis: Analysis): Timings {
  const parts = [writeTimings, readTimings, phaseTimings, worstCaseTimings, explanationOf];
  return parts.reduce((all, part) => ({ ...all, ...orElse(() => part(analysis), {}) }), UNKNOWN_TIMINGS);
}

/** @throws whatever keeps a measurement out of `timingsOf`. An explanation is no measurement. */
export function measureTimings(analysis: Analysis): void {
  for (const part of [writeTimings, readTimings, phaseTimings]) part(analysis);
}

function writeTimings({ outage, facts, machine }: Analysis): Partial<Timings> {
  const listed = [...outage.others].sort((a, b) => durationOf(b) - durationOf(a)).slice(0, LISTED_OUTAGES);
  return {
    writeOutageMs: facts.acks.length === 0 ? null : outageLength(outage),
    writeOutage: intervalOf(outage.main),
    writeOutageBetween: outage.between,
    otherWriteOutages: listed.sort((a, b) => a.fromMs - b.fromMs).flatMap((other) => intervalOf(other) ?? []),
    otherWriteOutagesMs: totalOf(outage.others),
    writeOutages: facts.acks.length === 0 ? null : outageTotals(outage.all),
    longestWriteMs: longestWriteMs(facts),
    ...(machine.measured && { isMachineBusy: wasTimedWhileBusy(machine, outage.all) }),
    ...(facts.loweredLoad && { loweredWritesPerSecond: facts.loweredLoad.writesPerSecond }),
  };
}

function worstCaseTimings(analysis: Analysis): Partial<Timings> {
  const worstCase = findWorstCase(analysis);
  const isAtLeast = analysis.routeOutages[0].records.some(({ end }) => end);
  return {
    ...(isAtLeast && { writeOutages: { ...outageTotals(analysis.outage.all), isAtLeast } }),
    ...(findEndlessOutage(analysis) ? { isEndless: true } : worstCase && { worstCase }),
  };
}

function readTimings(analysis: Analysis): Partial<Timings> {
  const { succeeded, neverEnded, main } = analysis.readOutage;
  const lengthMs = main ? durationOf(main) : 0;
  return {
    readOutageMs: succeeded === 0 || neverEnded ? null : lengthMs,
    readOutage: intervalOf(main),
    ...(main && !neverEnded && findFreeingHeal([main], analysis) && { isReadOutageAtLeast: true }),
  };
}

function phaseTimings({ milestones, phases, predictions, harmlessCut }: Analysis): Partial<Timings> {
  return { milestones, phases, writeOutagePredicted: boundedOutage(predictions), ...(harmlessCut && { harmlessCut }) };
}

function explanationOf(analysis: Analysis): Partial<Timings> {
  const { predictions, facts } = analysis;
  const dominant = dominantPhase(analysis);
  return {
    dominant,
    whatIf:
      dominant && predictions && boundedOutage(predictions) && facts.config
        ? whatIf(predictionInput(analysis, facts.config, predictions.mode), dominant.phase)
        : [],
  };
}

/** The length in ms; null: the outage never ended. */
function outageLength({ main, neverEnded }: FailoverFacts['outage']): number | null {
  if (neverEnded) return null;
  return main ? durationOf(main) : 0;
}

export function failoverResult(analysis: Analysis, failover: FailoverFacts): Failover {
  const { leadership, outage, milestones, predictions, phases } = failover;
  const { before, after, timelineBefore, timelineAfter } = leadership;
  return {
    leaderBefore: before,
    leaderAfter: after,
    ...(missedPromotion(analysis.facts, leadership.taken) && { wasPromoted: false }),
    timelineBefore,
    timelineAfter,
    writeOutageMs: outageLength(outage),
    writeOutage: intervalOf(outage.main),
    writeOutagePredicted: boundedOutage(predictions),
    writeOutageBetween: outage.between,
    milestones,
    phases,
    dominant: orElse(
      () =>
        dominantPhase({
          facts: analysis.facts,
          heldShutdowns: analysis.heldShutdowns,
          predictions,
          phases,
          milestones,
        }),
      null,
    ),
  };
}

export function intervalOf(interval: Interval | null): Interval | null {
  return interval ? { fromMs: interval.fromMs, toMs: interval.toMs } : null;
}
