import { Comparison, isUpperLimit } from '../../../core/comparison.js';
import { formatDuration, formatClusterOutage } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { listOutageTimers } from '../../model/failures.js';
import { describeWork, listAwaitedWork } from '../../model/recovery-work.js';
import { AWAITS_OLD_LEADER } from '../../model/strict-mode.js';
import { boundedOutage } from '../../model/predictions.js';
import { delayOfAbsence } from '../../measure/harness/delay.js';
import { compareOutage, describeLateness, pickGravest } from '../compare.js';
import { findCutOffMs, isCutShort } from '../../measure/outage/downtime.js';
import { lacksStandby, NO_STANDBY } from '../../measure/outage/no-standby.js';
import { longestUnseenMs } from '../../measure/outage/outage.js';
import { formatOutages, outageTotals } from '../../measure/outage/outage-totals.js';
import { worstBreach, type Breach } from '../../measure/outage/promised-outage.js';
import { dropUnused, findDelay } from '../../measure/outage/record.js';
import { sessionTimesOf } from '../../measure/outage/session-times.js';
import { describeSilentProxy } from '../../measure/outage/silent-proxy.js';
import { outageBounds } from '../../measure/outage/write-outage.js';
import { judgeRouteWrites } from '../route-limits.js';
import { defineCheck, fail, inconclusive, pass, WITHIN_ERROR, type Finding } from '../check.js';
import { judgeDuration, type MeasuredDuration } from '../durations.js';
import { NO_FAILED_WRITE } from './no-outage.js';
import { allowFailover, isDemand } from '../limits/limit.js';
import { predictOutage } from '../limits/predictions.js';
import { durationOf, overlapMs } from '../../../core/interval.js';
import { formatList } from '../../../core/words.js';
import { findEndlessOutage } from '../../measure/outage/endless.js';

/** How long no write of the load was acknowledged: T1 → T8. */
export const writeOutage = defineCheck({
  name: 'write-outage',
  label: 'write outage',
  failureSummary: 'writes were down for too long',
  harm: 'outage',
  limits: {
    writeOutage: {
      origin: 'prediction',
      predict: predictOutage,
      demand: (scenario) => isDemand(scenario.expect.writeOutage) && { writeOutage: 'any', ...allowFailover(scenario) },
      follow: () => ({
        pause: { writeOutage: 'promised' },
        stop: { writeOutage: 'any' },
        'no-restart': { writeOutage: 'none' },
      }),
      isOfAllSteps: true,
    },
  },
  rank: 180,
  tags: ['write-outage', 'speed', 'replication-mode', 'limit', 'objective', 'ends-run', 'told-apart'],
  machineCanExplain: true,
  needs: {
    acknowledgedWrites: true,
    sight: ['dcs'],
    // These two limits follow from what happened to the leader key.
    matters: (_blind, { scenario: { expect } }) =>
      expect.writeOutage === 'predicted' || expect.writeOutage === 'promised',
  },
  quotes: ({ failedTo }, { scenario }) => failedTo === 'lead' && scenario.expect.beforeHeal !== undefined,
  hazard: (analysis) => (analysis.outage.neverEnded ? undefined : findBreach(analysis)?.hazard),
  askedBy: ['writeOutage', 'beforeHeal'],
  judge: (analysis) => ({
    ...judgeOutage(analysis),
    expected: describeExpected(analysis),
    ...(wasPromotedTooLate(analysis) && { isMissedOnAnyRoute: true }),
  }),
});

function judgeOutage(analysis: Analysis): Finding {
  const { facts, scenario, routeOutages } = analysis;
  const [load] = routeOutages;
  const { writeOutage: expectation } = scenario.expect;
  if (facts.acks.length === 0) return inconclusive('', '–', 'no write was acknowledged in the whole run');
  const open = load.records.find(({ end }) => end?.kind === 'never' || end?.kind === 'cut-short');
  if (open?.end?.kind === 'never') {
    const limit = isUpperLimit(expectation) ? expectation : limitTo(Infinity);
    const finding = compareOutage(open, limit);
    return { ...finding, reason: [finding.reason, explainAbsence(analysis)].filter(Boolean).join(': ') };
  }
  if (isUpperLimit(expectation)) return judgeRouteWrites(load, expectation, analysis);
  if (scenario.expect.beforeHeal !== undefined && findEndlessOutage(analysis))
    return judgeRouteWrites(load, limitTo(Infinity), analysis);
  if (open || isCutShort(analysis)) return judgeCutShort(analysis);
  if (expectation === 'none') return judgeRouteWrites(load, expectation, analysis);
  const finding = judgeShape(analysis, expectation);
  return allowForLateness(finding, analysis);
}

function limitTo(ms: number): Comparison {
  return new Comparison('<=', ms, `<= ${ms}ms`);
}

function explainAbsence(analysis: Analysis): string {
  if (lacksStandby(analysis)) return NO_STANDBY;
  return describeSilentProxy(analysis) ?? '';
}

function wasPromotedTooLate(analysis: Analysis): boolean {
  const { T0, T6 } = analysis.milestones;
  return !!T0 && !!T6 && T6.atMs - T0.atMs > (upperBound(analysis) ?? Infinity);
}

/** A run that was cut short fails if writes had been down for too long by then. It cannot pass. */
function judgeCutShort(analysis: Analysis): Finding {
  const { facts, scenario, harness, routeOutages } = analysis;
  const breach = findBreach(analysis);
  const brokenMs = breach && Math.min(breach.toMs, findCutOffMs(facts)) - breach.fromMs - harness.maxLoopDelayMs;
  if (breach && (brokenMs ?? 0) > breach.limitMs) return judgeBreach(breach, analysis);
  const limitMs = scenario.expect.writeOutage === 'none' ? 0 : (upperBound(analysis) ?? Infinity);
  const finding = judgeRouteWrites(routeOutages[0], limitTo(limitMs), analysis);
  return finding.verdict === 'fail'
    ? finding
    : {
        ...finding,
        verdict: 'inconclusive',
        reason: facts.aborted ? 'the run was aborted' : 'the run ended while writes were down',
      };
}

/** Judges the expectations that are no plain upper limit: those by which a scenario shows how an outage comes about. */
function judgeShape(analysis: Analysis, expectation: Comparison | 'any' | 'predicted' | 'promised'): Finding {
  const { facts, outage, scenario } = analysis;
  const worst = measure(outage.worst, analysis);
  const end = analysis.routeOutages[0].records.find((record) => record.end)?.end?.kind;
  const all =
    outage.all.length > 1
      ? formatOutages(outageTotals(outage.all), end, formatClusterOutage(worst.between))
      : worst.text;
  if (expectation === 'any') return pass('', all, worst.evidence);
  if (expectation === 'promised') {
    if (outage.worst && (!facts.config || facts.leaderKeys.length === 0))
      return inconclusive(
        '',
        worst.text,
        'without the settings and the leader key, the promise is unknown',
        worst.evidence,
      );
    const breach = findBreach(analysis);
    return breach ? judgeBreach(breach, analysis) : pass('', all, worst.evidence);
  }
  // With several rounds, the worst one counts.
  const one = scenario.rounds > 1 ? worst : measure(outage.main, analysis);
  if (expectation === 'predicted') return judgePredicted(analysis, one);
  const seen = one.lengthMs === 0 ? 'writes were never down' : `writes were down for ${formatDuration(one.lengthMs)}`;
  return judgeDuration(expectation, one, seen);
}

function measure(outage: Analysis['outage']['main'], { facts }: Analysis): MeasuredDuration {
  // A slow load does not see a short hang.
  const unseen = { minMs: 0, maxMs: longestUnseenMs(facts.writePacingMs) };
  if (!outage) return { lengthMs: 0, between: unseen, text: 'none', evidence: [] };
  const [lengthMs, between] = [durationOf(outage), outageBounds(facts, outage)];
  const text = `${formatDuration(lengthMs)} (${formatClusterOutage(between)})`;
  return { lengthMs, between, text, evidence: [outage.last.id, outage.first?.id ?? outage.last.id] };
}

/** The upper end of a measured range allows for a late harness. Against a lower bound, writes may have worked unseen. */
function allowForLateness(finding: Finding, analysis: Analysis): Finding {
  const { late, maxLoopDelayMs } = analysis.harness;
  if (late.length === 0 || finding.doubts || finding.isCertain) return finding;
  const reason = describeLateness(maxLoopDelayMs);
  if (finding.verdict === 'inconclusive') return { ...finding, reason };
  if (finding.excessMs !== undefined)
    return { ...finding, doubts: [{ kind: 'measurement', reason, explainsMs: maxLoopDelayMs }] };
  const unseenMs = late.reduce((sum, { maxMs }) => sum + maxMs, 0);
  const leastMs = Math.max(0, analysis.outage.between.minMs - unseenMs);
  if (finding.verdict === 'pass' && leastMs >= findLowerBoundMs(analysis)) return finding;
  return { ...finding, doubts: [{ kind: 'measurement', reason }] };
}

function findBreach(analysis: Analysis): Breach | undefined {
  return analysis.scenario.expect.writeOutage === 'promised' ? worstBreach(analysis) : undefined;
}

function judgeBreach(breach: Breach, analysis: Analysis): Finding {
  const { outage, touched, limitMs, isOfFailover } = breach;
  const { text, evidence } = measure(outage, analysis);
  const cause = touched.length === 0 ? 'no node had been hit' : `only ${formatList(touched)} had been hit`;
  const down = `Writes were down for ${formatDuration(durationOf(breach))} while ${cause}`;
  const promise = isOfFailover ? 'a failover takes' : 'it should cost';
  const failure = fail('', text, `${down}: ${promise} at most ${formatDuration(limitMs)}.`, evidence);
  const record = analysis.routeOutages[0].records.find((one) => overlapMs(one, breach) > 0);
  // A failover that has not come when the heal ends the wait might never have come.
  const delay = isOfFailover || !record ? delayOfAbsence([breach]) : findDelay(record);
  return { ...failure, excessMs: durationOf(breach) - limitMs, delay };
}

function judgePredicted(analysis: Analysis, { between, text, evidence }: MeasuredDuration): Finding {
  const { predictions, facts, routeOutages } = analysis;
  if (!predictions) {
    const why = analysis.leadership.change ? 'no rule predicts the outage of this fault' : 'no failover was seen';
    return inconclusive('', text, `${why}, so there are no bounds to compare it with`, evidence);
  }
  const { maxMs } = predictions.outage;
  const minMs = findLowerBoundMs(analysis);
  if (between.maxMs < minMs) {
    const reason = `writes were down for ${text}, shorter than the settings allow: a bound or the fault is not what it seems`;
    return fail('', text, reason, evidence);
  }
  const all = routeOutages[0].records.map((record) =>
    compareOutage(dropUnused({ ...record, end: undefined }), limitTo(maxMs)),
  );
  const longest = pickGravest(all);
  if (longest?.verdict === 'fail')
    return { ...longest, reason: `writes were down for ${longest.measured}, longer than the settings explain` };
  // The bounds are no finer than two paced writes and a session; an error larger than that may not decide.
  const fineMs = 2 * facts.writePacingMs + sessionTimesOf(facts).newSessionMs;
  if (between.minMs < minMs - fineMs || between.maxMs > maxMs + fineMs)
    return inconclusive('', text, WITHIN_ERROR, evidence);
  return pass('', text, evidence);
}

export function upperBound({ scenario, predictions }: Analysis): number | null {
  const { writeOutage: expectation } = scenario.expect;
  if (expectation === 'predicted') return predictions?.outage.maxMs ?? null;
  return isUpperLimit(expectation) ? expectation.value : null;
}

/** The least that the outage has to last; 0 if it cannot be too short. */
export function findLowerBoundMs({ scenario, limits, predictions }: Analysis): number {
  const { writeOutage: expectation } = scenario.expect;
  // On our own stack a shorter outage shows a wrong model. A user's cluster may have ways that the model does not know.
  if (expectation === 'predicted')
    return limits.writeOutage?.origin === 'prediction' ? 0 : (predictions?.outage.minMs ?? 0);
  return typeof expectation !== 'string' && expectation.operator.startsWith('>') ? expectation.value : 0;
}

function describeExpected({ scenario, predictions, outage: { neverEnded } }: Analysis): string {
  const { writeOutage: expectation } = scenario.expect;
  const { beforeHeal = 'any' } = scenario.expect;
  if (expectation === 'any' && beforeHeal !== 'any') return 'any, but writes must come back before the heal';
  if (expectation === 'any' && neverEnded) return 'any, but writes must come back';
  if (expectation === 'none') return NO_FAILED_WRITE;
  if (expectation === 'promised') return 'what the configuration promises';
  if (expectation !== 'predicted') return expectation.toString();
  if (!predictions) return 'predicted';
  const { outage, mode } = predictions;
  const awaitsOldLeader = listOutageTimers(predictions).includes('old-leader');
  const awaited = listAwaitedWork(mode, predictions.work);
  const work = awaited.length === 0 ? '' : `, with ${describeWork(awaited)}`;
  const bounded = boundedOutage(predictions);
  const most = bounded ? ` … ${formatDuration(bounded.maxMs)}` : ' at least';
  return `${formatDuration(outage.minMs)}${most} (predicted${work}${awaitsOldLeader ? `: ${AWAITS_OLD_LEADER}` : ''})`;
}
