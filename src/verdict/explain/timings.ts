import type { Analysis } from '../measure/analysis.js';
import { isUpperLimit } from '../../core/comparison.js';
import type { FailoverFacts } from '../measure/failover/failovers.js';
import { boundedOutage } from '../model/predictions.js';
import { timeRecords } from './timed-outages.js';
import { findQuickestTimers } from './timer-fix.js';
import type { Failover, Timings } from '../measure/results.js';
import { missedPromotion } from '../measure/failover/promotion.js';
import { writeTimings, readTimings, phaseTimings, outageLength, intervalOf } from '../measure/timings.js';

export const UNKNOWN_TIMINGS: Timings = {
  writeOutageMs: null,
  writeOutage: null,
  writeOutagePredicted: null,
  writeOutages: null,
  readOutageMs: null,
  readOutage: null,
  milestones: {},
  phases: {},
};

/** The timings of run.json. */
export function timingsOf(analysis: Analysis): Timings {
  const parts = [writeTimings, readTimings, phaseTimings, explanationOf];
  return parts.reduce((all, part) => ({ ...all, ...part(analysis) }), UNKNOWN_TIMINGS);
}

function explanationOf(analysis: Analysis): Partial<Timings> {
  const { facts, scenario, routeOutages } = analysis;
  const outages = isUpperLimit(scenario.expect.writeOutage)
    ? []
    : timeRecords(routeOutages[0].records, facts.config, analysis);
  const quickest = outages.length > 0 && findQuickestTimers(outages, analysis);
  return quickest ? { quickest } : {};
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
  };
}
