import { worstBreach, type Breach } from '../outage/promised-outage.js';
import { formatDuration, formatClusterOutage, type DurationRange } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { AWAITS_OLD_LEADER } from '../bounds/strict-mode.js';
import { boundDowntime, findCutOffMs, findLongestDowntime, isCutShort, type Downtime } from '../outage/downtime.js';
import { isOutageForetold } from '../drill/until-heal.js';
import type { Injection } from '../events/injections.js';
import { isOutage, durationOf, longestUnseenMs, TIMEOUT, wasAbandoned } from '../outage/outage.js';
import { formatOutages, outageTotals } from '../outage/outage-totals.js';
import type { Interval } from '../run-result.js';
import { isErrorBeyondLoad } from '../harness/beyond-load.js';
import { explainStall } from '../harness/machine.js';
import { describeHoldups } from '../failover/holdups.js';
import { boundedOutage } from '../failover/predictions.js';
import { lacksStandby, NO_STANDBY } from '../outage/no-standby.js';
import { sessionTimesOf } from '../outage/session-times.js';
import { describeSilentProxy } from '../outage/silent-proxy.js';
import { outageBounds } from '../outage/write-outage.js';
import { defineCheck, fail, formatList, inconclusive, pass, plural, WITHIN_ERROR, type Finding } from './check.js';
import { judgeDuration, type MeasuredDuration } from './durations.js';
import { isTimedAgain } from '../harness/busy-timings.js';
import { isRefusal, measureRuledOutMs } from '../harness/ruled-out.js';
import { findUnendedOutage } from '../outage/endless.js';
import { judgeWorstCase } from './worst-case.js';

/** How long no write of the load was acknowledged: T1 → T8. */
export const writeOutage = defineCheck({
  name: 'write-outage',
  rank: 180,
  tags: ['write-outage', 'speed', 'replication-mode', 'limit', 'objective'],
  keysOfAllSteps: ['writeOutage'],
  machineCanExplain: (analysis) => !isOutageForetold(analysis) || isTimedAgain(analysis),
  during: (analysis) => [breachOf(analysis)?.outage ?? findJudgedDowntime(analysis) ?? analysis.outage.worst],
  endless: (analysis) => {
    const unended = findUnendedOutage(analysis);
    if (unended?.isEndless) return unended.outage;
    const downtime = findJudgedDowntime(analysis);
    if (downtime) return downtime.first ? null : downtime;
    if (analysis.outage.neverEnded) return analysis.outage.worst;
    // A failover that has not come when the heal ends the wait might never have come.
    const breach = breachOf(analysis);
    return breach?.isOfFailover ? breach : null;
  },
  isBeyondLoad: isDownUnderAnyLoad,
  needs: {
    acknowledgedWrites: true,
    sight: ['dcs'],
    // These two limits follow from what happened to the leader key.
    matters: (_blind, { scenario: { expect } }) =>
      expect.writeOutage === 'predicted' || expect.writeOutage === 'promised',
  },
  hazard: (analysis) => (analysis.outage.neverEnded ? undefined : breachOf(analysis)?.hazard),
  askedBy: ['writeOutage'],
  judge: (analysis) => ({
    ...judgeWorstCase(analysis, judgeOutage(analysis)),
    ...(wasPromotedTooLate(analysis) && { isMissedOnAnyRoute: true }),
  }),
});

function judgeOutage(analysis: Analysis): Finding {
  const { outage, harness, scenario } = analysis;
  const expected = describeExpected(analysis);
  if (analysis.facts.acks.length === 0)
    return inconclusive(expected, '–', 'no write was acknowledged in the whole run');
  const downtime = findJudgedDowntime(analysis);
  if (isCutShort(analysis)) return judgeCutShort(analysis, expected, downtime);
  if (outage.neverEnded && outage.main) {
    const since = formatDuration(durationOf(outage.main));
    const cause = lacksStandby(analysis)
      ? NO_STANDBY
      : (describeSilentProxy(analysis) ?? describeHoldups(analysis.holdups, analysis.facts));
    const reason = ['writes never came back', cause].filter(Boolean).join(': ');
    return fail(expected, `> ${since}`, reason, [outage.main.last.id]);
  }
  // A slow load does not see a short hang.
  const unseen = { minMs: 0, maxMs: longestUnseenMs(analysis.facts.writePacingMs) };
  const main = measuredOf(outage.main, outage.main ? outage.between : unseen);
  const worst = downtime ? measureDowntime(analysis, downtime) : measuredWorst(analysis, main);
  // With several rounds, the worst one counts.
  const one = scenario.rounds > 1 || downtime ? worst : main;
  const finding = judgeLength(analysis, expected, one, worst);
  if (harness.late.length === 0 || (finding.verdict === 'fail' && isBeyondLateness(analysis, worst))) return finding;
  if (finding.verdict === 'pass' && holdsDespiteLateness(analysis, one)) return finding;
  if (finding.doubts) return finding;
  const reason = `the harness itself was late (${harness.maxLoopDelayMs.toFixed(0)} ms)`;
  if (finding.verdict === 'inconclusive') return inconclusive(expected, one.text, reason, one.evidence);
  return { ...finding, doubts: [{ kind: 'measurement', reason }] };
}

function wasPromotedTooLate(analysis: Analysis): boolean {
  const { T0, T6 } = analysis.milestones;
  return !!T0 && !!T6 && T6.atMs - T0.atMs > (upperBound(analysis) ?? Infinity);
}

/** Whether an error that no delay causes has lasted to the end, or the fault alone kept writes away for too long. */
function isDownUnderAnyLoad(analysis: Analysis): boolean {
  const { outage, nodeErrors } = analysis;
  const cannotLead = nodeErrors.some((error) => error.failedTo === 'lead' && isErrorBeyondLoad(error, analysis));
  const answer = analysis.facts.unacknowledged.findLast(wasRefused);
  const isTurnedAway = answer !== undefined && isRefusal(answer);
  return (outage.neverEnded && (cannotLead || isTurnedAway)) || measureRuledOutMs(analysis) > findLimitMs(analysis);
}

/** The longest outage that the scenario allows, as far as that is one number. */
function findLimitMs(analysis: Analysis): number {
  return analysis.scenario.expect.writeOutage === 'none' ? 0 : (upperBound(analysis) ?? Infinity);
}

/** The downtime, where it takes the place of a single outage. */
function findJudgedDowntime(analysis: Analysis): Downtime | null {
  const { drill, writeOutage: expectation } = analysis.scenario.expect;
  const downtime = findLongestDowntime(analysis);
  if (isCutShort(analysis)) return downtime;
  if (!downtime || downtime.parts.length === 1 || analysis.outage.neverEnded) return null;
  if (drill || typeof expectation !== 'string') return downtime;
  // A prediction is of the failover alone, so it has no margin for the errors of further outages.
  const isBeyondPrediction = boundDowntime(analysis.facts, downtime).minMs > (upperBound(analysis) ?? Infinity);
  return isBeyondPrediction ? downtime : null;
}

function measureDowntime({ facts }: Analysis, downtime: Downtime): MeasuredDuration {
  const { downMs, parts, last, first } = downtime;
  const text = `${first ? '' : 'at least '}${formatDuration(downMs)}${parts.length > 1 ? ` in ${parts.length} outages` : ''}`;
  return { lengthMs: downMs, between: boundDowntime(facts, downtime), text, evidence: [last.id, first?.id ?? last.id] };
}

/** A run that was cut short fails if writes had been down for too long by then. It cannot pass. */
function judgeCutShort(analysis: Analysis, expected: string, downtime: Downtime | null): Finding {
  if (!downtime) return inconclusive(expected, '–', 'the run was aborted');
  const { between, text, evidence } = measureDowntime(analysis, downtime);
  const breach = breachOf(analysis);
  const downMs = breach ? Math.min(breach.toMs, findCutOffMs(analysis.facts)) - breach.fromMs : between.minMs;
  const limitMs = breach?.limitMs ?? findLimitMs(analysis);
  const excessMs = downMs - analysis.harness.maxLoopDelayMs - limitMs;
  if (excessMs <= 0) return inconclusive(expected, text, 'the run was aborted', evidence);
  const limit = limitMs === 0 ? 'no outage' : `at most ${formatDuration(limitMs)}`;
  const reason = `writes were down for ${text}, but the scenario expects ${limit}`;
  return { ...fail(expected, text, reason, evidence), excessMs };
}

function judgeLength(analysis: Analysis, expected: string, one: MeasuredDuration, worst: MeasuredDuration): Finding {
  const { writeOutage: expectation } = analysis.scenario.expect;
  if (expectation === 'any') return pass(expected, describeAll(analysis, worst), worst.evidence);
  if (expectation === 'none') return judgeNone(analysis, worst);
  if (expectation === 'promised') return judgePromised(analysis, expected, worst);
  const seen = one.lengthMs === 0 ? 'writes were never down' : `writes were down for ${formatDuration(one.lengthMs)}`;
  const finding =
    expectation === 'predicted' ? judgePredicted(analysis, one, expected) : judgeDuration(expectation, one, seen);
  return finding.verdict === 'pass' ? judgeOthers(analysis, one, worst, finding) : finding;
}

function breachOf(analysis: Analysis): Breach | undefined {
  return analysis.scenario.expect.writeOutage === 'promised' ? worstBreach(analysis) : undefined;
}

function judgePromised(analysis: Analysis, expected: string, worst: MeasuredDuration): Finding {
  const breach = worstBreach(analysis);
  const { config, leaderKeys } = analysis.facts;
  if (analysis.outage.worst && (!config || leaderKeys.length === 0))
    return inconclusive(
      expected,
      worst.text,
      'without the settings and the leader key, the promise is unknown',
      worst.evidence,
    );
  if (!breach) return pass(expected, describeAll(analysis, worst), worst.evidence);
  const { outage, touched, limitMs } = breach;
  const { text, evidence } = measuredOf(outage, outageBounds(analysis.facts, outage));
  const cause = touched.length === 0 ? 'no node had been hit' : `only ${formatList(touched)} had been hit`;
  const down = `Writes were down for ${formatDuration(durationOf(breach))} while ${cause}`;
  const promise = breach.isOfFailover ? 'a failover takes' : 'it should cost';
  const failure = fail(expected, text, `${down}: ${promise} at most ${formatDuration(limitMs)}.`, evidence);
  return { ...failure, excessMs: durationOf(breach) - limitMs };
}

/** Whether a failure stands although the harness was late: writes were refused, or were down for too long anyway. */
function isBeyondLateness(analysis: Analysis, worst: MeasuredDuration): boolean {
  const { facts, harness, scenario } = analysis;
  if (isDownUnderAnyLoad(analysis)) return true;
  if (scenario.expect.writeOutage === 'none') {
    const sinceMs = facts.firstFaultMs ?? facts.load.fromMs;
    return facts.unacknowledged.some((write) => write.t >= sinceMs && wasRefused(write));
  }
  if (scenario.expect.writeOutage === 'promised') {
    const breach = worstBreach(analysis);
    return breach !== undefined && durationOf(breach) - harness.maxLoopDelayMs > breach.limitMs;
  }
  const limitMs = upperBound(analysis);
  return limitMs !== null && worst.between.minMs - harness.maxLoopDelayMs > limitMs;
}

/**
 * Whether a pass stands although the harness was late. The upper end of the measured range allows for that already.
 * Against a lower bound, writes may have worked while the harness was not looking.
 */
function holdsDespiteLateness(analysis: Analysis, { between }: MeasuredDuration): boolean {
  const unseenMs = analysis.harness.late.reduce((sum, { maxMs }) => sum + maxMs, 0);
  return Math.max(0, between.minMs - unseenMs) >= findLowerBoundMs(analysis);
}

/** Whether a server or the proxy refused the write. A time-out may be the harness's own. */
function wasRefused(write: Write): boolean {
  return write.outcome === 'rejected' && write.code !== TIMEOUT && !wasAbandoned(write);
}

/** All outages, in the words of the other reports. */
function describeAll({ outage: { all } }: Analysis, { between, text }: MeasuredDuration): string {
  return all.length > 1 ? formatOutages(outageTotals(all), formatClusterOutage(between)) : text;
}

/** The longest outage. It is most often the main one, whose bounds are known already. */
function measuredWorst({ facts, outage: { main, worst } }: Analysis, ofMain: MeasuredDuration): MeasuredDuration {
  return worst === null || worst === main ? ofMain : measuredOf(worst, outageBounds(facts, worst));
}

function measuredOf(outage: Analysis['outage']['main'], between: DurationRange): MeasuredDuration {
  if (!outage) return { lengthMs: 0, between, text: 'none', evidence: [] };
  const lengthMs = durationOf(outage);
  const text = `${formatDuration(lengthMs)} (${formatClusterOutage(between)})`;
  return { lengthMs, between, text, evidence: [outage.last.id, outage.first?.id ?? outage.last.id] };
}

/** Applies the upper limit to all other outages of the run as well, such as one after the failover. */
function judgeOthers(analysis: Analysis, one: MeasuredDuration, worst: MeasuredDuration, finding: Finding): Finding {
  const limitMs = upperBound(analysis);
  if (limitMs === null || worst.lengthMs <= one.lengthMs || worst.between.maxMs <= limitMs) return finding;
  const { expected } = finding;
  const measured = `${finding.measured}, and once more ${worst.text}`;
  const evidence = [...finding.evidence, ...worst.evidence];
  if (worst.between.minMs <= limitMs) return inconclusive(expected, measured, WITHIN_ERROR, evidence);
  const failure = fail(
    expected,
    measured,
    `writes were down once more, for ${formatDuration(worst.lengthMs)}`,
    evidence,
  );
  return { ...failure, excessMs: worst.between.minMs - limitMs };
}

export function upperBound({ scenario, predictions }: Analysis): number | null {
  const { writeOutage: expectation } = scenario.expect;
  if (expectation === 'predicted') return predictions?.outage.maxMs ?? null;
  if (typeof expectation === 'string') return null;
  return expectation.operator.startsWith('<') ? expectation.value : null;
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
  if (expectation === 'any' && neverEnded) return 'any, but writes must come back';
  if (expectation === 'none') return 'no failed write';
  if (expectation === 'promised') return 'what the configuration promises';
  if (expectation !== 'predicted') return expectation.toString();
  if (!predictions) return 'predicted';
  const { outage, awaitsOldLeader, measuredWork } = predictions;
  const work = measuredWork === undefined ? '' : `, with ${measuredWork}`;
  const bounded = boundedOutage(predictions);
  const most = bounded ? ` … ${formatDuration(bounded.maxMs)}` : ' at least';
  return `${formatDuration(outage.minMs)}${most} (predicted${work}${awaitsOldLeader ? `: ${AWAITS_OLD_LEADER}` : ''})`;
}

function judgeNone(analysis: Analysis, { lengthMs, between, text, evidence }: MeasuredDuration): Finding {
  const { count, first } = analysis.outage.failures;
  const { worst, all } = analysis.outage;
  const expected = 'no failed write';
  if (!worst && count === 0) return pass(expected, 'none');
  const failures = plural(count, 'failed write');
  const ids = [...evidence, ...first];
  if (!worst)
    return { ...fail(expected, failures, `${plural(count, 'write')} failed, without an outage`, ids), excessMs: 0 };
  const measured = `${text}, ${failures}`;
  const failure = {
    ...fail(expected, measured, `writes were down for ${text} (${failures})`, ids),
    excessMs: between.minMs,
  };
  if (count > 0 || all.some(({ isRestart }) => isRestart) || isDownUnderAnyLoad(analysis)) return failure;
  const isWithinError = !isOutage(between.minMs, false, analysis.facts.writePacingMs);
  const stalled = `no write failed, but none was acknowledged for ${formatDuration(lengthMs)} while`;
  const why = explainStall(analysis.facts, worst, isWithinError);
  if (why !== null) {
    const reason = `${stalled} ${why}`;
    const finding = isWithinError ? inconclusive(expected, measured, reason, ids) : failure;
    return { ...finding, doubts: [{ kind: 'load', reason }] };
  }
  if (isWithinError) return inconclusive(expected, measured, WITHIN_ERROR, ids);
  if (lengthMs > HELPER_STALL_MS || !analysis.injections.some((one) => helperRan(one, worst))) return failure;
  const reason = `${stalled} the fault was injected or healed: the helper container may have cost that`;
  return { ...failure, doubts: [{ kind: 'measurement', reason }] };
}

/** A helper container that starts or ends on a busy machine takes the CPU from PostgreSQL for at most this long. */
const HELPER_STALL_MS = 1000;

/** Whether a fault was being injected or healed within half a second of the interval. */
function helperRan({ beganMs, effective, healing, healed }: Injection, { fromMs, toMs }: Interval): boolean {
  const touches = (from: number, to: number) =>
    from - HELPER_STALL_MS / 2 <= toMs && to + HELPER_STALL_MS / 2 >= fromMs;
  if (touches(beganMs, effective?.t ?? beganMs)) return true;
  return healing !== null && touches(healing.checkedMs ?? healing.t, healed?.t ?? healing.t);
}

function judgePredicted(analysis: Analysis, { between, text, evidence }: MeasuredDuration, expected: string): Finding {
  const { predictions } = analysis;
  if (!predictions) {
    const why = analysis.leadership.change ? 'no rule predicts the outage of this fault' : 'no failover was seen';
    const held = describeHoldups(analysis.holdups, analysis.facts);
    return inconclusive(
      expected,
      text,
      `${why}, so there are no bounds to compare it with${held && `: ${held}`}`,
      evidence,
    );
  }
  const { maxMs } = predictions.outage;
  const minMs = findLowerBoundMs(analysis);
  if (between.maxMs < minMs) {
    return fail(
      expected,
      text,
      `writes were down for ${text}, shorter than the settings allow: a bound or the fault is not what it seems`,
      evidence,
    );
  }
  if (between.minMs > maxMs) {
    const failure = fail(expected, text, `writes were down for ${text}, longer than the settings explain`, evidence);
    return { ...failure, excessMs: between.minMs - maxMs };
  }
  // The bounds are no finer than two paced writes and a session; an error larger than that may not decide.
  const fineMs = 2 * analysis.facts.writePacingMs + sessionTimesOf(analysis.facts).newSessionMs;
  if (between.minMs < minMs - fineMs || between.maxMs > maxMs + fineMs)
    return inconclusive(expected, text, WITHIN_ERROR, evidence);
  return pass(expected, text, evidence);
}
