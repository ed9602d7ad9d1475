import type { HistoryEvent } from '../../history/events.js';
import type { Condition } from '../../verdict/measure/cluster/conditions.js';
import type { RouteOutcome } from '../../verdict/measure/routes/route-types.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { hasTag } from '../../verdict/checks/index.js';
import { isDoubt, listDoubtedFailures } from '../../verdict/checks/verdict.js';
import type { ChaosError } from '../../core/errors.js';
import { isExcusedByMachine } from '../../run/jobs/repeats.js';
import { listLimits } from '../../verdict/report/limits.js';
import { HA_CYCLE } from '../../run/steps/ha-cycle.js';
import { wallMsOf } from '../../infra/docker/container-log.js';
import type { Campaign, Round, RoundLimit, RoundRoute } from './campaign.js';
import type { ClientOutcome } from '../../verdict/measure/routes/clients.js';
import type { RoundPlan } from './schedule.js';
import type { Check } from '../../verdict/checks/result.js';
import { findClientEnd, findRouteEnd, findReadEnd } from '../../verdict/explain/outage-end.js';
import { isExplainedByMachine } from '../../verdict/checks/turning-doubts.js';
import { describeSuspensions } from '../../verdict/measure/harness/suspensions.js';
import { listRecords } from '../../verdict/explain/outage-end.js';
import { findEndlessWait, findLoadWorstCase } from '../../verdict/explain/load-outages.js';
import { hasFormed } from '../../history/no-cluster.js';
import { isTimerFix } from '../../scenario/file/files-say.js';

/** Why a round is left out whose outage has no end. Its other routes may have come back. */
export const NO_END = 'the write outage did not end, or could not be measured';

/**
 * Why the times of a run do not enter a distribution; null if they do. Those of a failed run do, since a long outage is
 * a measurement too. So do those of a busy machine, since a failover consists mostly of timers.
 */
export function leftOutBecause(
  result: Pick<RunResult, 'verdict' | 'cause' | 'checks' | 'timings' | 'crashes' | 'noCluster' | 'harness'>,
): string | null {
  const { verdict, cause, checks, timings, crashes } = result;
  if (crashes) return 'the judge crashed';
  if (result.noCluster) return 'there was no working cluster';
  if (result.harness.suspensions) return describeSuspensions(result.harness.suspensions);
  const doubts = checks.filter(isDoubt);
  // A note on the harness's own connections still means that a part of the outage may be the harness's.
  const crowded = checks.filter(({ name, isNote }) => name === 'harness-load' && isNote);
  const unmeasured = [...doubts, ...crowded].find(({ name }) => hasTag(name, 'measurement'));
  if (unmeasured) return reasonOf(unmeasured);
  const isOpenAboutCourse = doubts.length === 0 || doubts.some(({ name }) => hasTag(name, 'course'));
  const isJudged = verdict === 'inconclusive' ? !isOpenAboutCourse : verdict === 'pass' || verdict === 'fail';
  if (!isJudged) return cause ?? verdict;
  return timings.writeOutageMs === null ? NO_END : null;
}

/** Whether load may have lengthened the times of a round. */
export function isBusy({ isMachineBusy, doubts }: Pick<Round, 'isMachineBusy' | 'doubts'>): boolean {
  return isMachineBusy === true || doubts !== undefined;
}

/** Whether a round ran as planned, so that its load and its lost writes mean something. */
export function wasJudged({
  verdict,
  leftOut,
  endedEarly,
}: Pick<Round, 'verdict' | 'leftOut' | 'endedEarly'>): boolean {
  if (endedEarly) return false;
  return verdict === 'pass' || verdict === 'fail' || (verdict === 'inconclusive' && leftOut === null);
}

/** Whether the times of a run count, and what a busy machine has to do with its verdict. */
function assessRun(result: RunResult, failure: ChaosError | null): Pick<Round, 'leftOut' | 'isDisturbed' | 'doubts'> {
  const { verdict, cause, checks, timings } = result;
  const leftOut = failure && verdict !== 'fail' ? (cause ?? verdict) : leftOutBecause(result);
  const isExcused = isExcusedByMachine({ result, failure });
  const isOfLoad = isExcused || (timings.isMachineBusy === true && verdict !== 'error' && verdict !== 'skipped');
  const doubts = listLoadDoubts(checks);
  if (isOfLoad && leftOut !== null && leftOut !== NO_END) {
    return { leftOut, isDisturbed: true, ...(doubts.some(({ miss }) => miss) && { doubts }) };
  }
  return isExcused ? { leftOut, doubts } : { leftOut };
}

function listLoadDoubts(checks: readonly Check[]): NonNullable<Round['doubts']> {
  const misses = listDoubtedFailures(checks);
  return checks
    .filter((check) => isDoubt(check) && isExplainedByMachine(check))
    .map(({ name, excessMs }) => {
      const miss = misses.find((one) => one.name === name);
      if (!miss) return { check: name };
      return { check: name, miss: miss.reason ?? name, ...(excessMs !== undefined && { excessMs }) };
    });
}

/** Whether the writes of a round did not come back by themselves. What it has measured is then a lower bound. */
export function isUnended(round: Pick<Round, 'outageEnd' | 'writeOutages' | 'writeOutageMs'>): boolean {
  return findRoundEnd(round) !== undefined;
}

/** The `end` of a round's write outage. Outages without a main length were going on when the load ended. */
export function findRoundEnd(round: Pick<Round, 'outageEnd' | 'writeOutages' | 'writeOutageMs'>): string | undefined {
  return round.outageEnd ?? (round.writeOutageMs === null && round.writeOutages?.count ? 'never' : undefined);
}

/** Whether writes were still down when the round ended. */
export function neverCameBack(round: Pick<Round, 'verdict' | 'writeOutageMs' | 'writeOutages'>): boolean {
  return round.verdict === 'fail' && round.writeOutageMs === null && !hasNoTimings(round);
}

/** Whether a failed round has no timings, as one without a single write. Its outage may have had any length. */
export function hasNoTimings({ verdict, writeOutages }: Pick<Round, 'verdict' | 'writeOutages'>): boolean {
  return verdict === 'fail' && writeOutages === null;
}

function reasonOf({ name, reason }: Check): string {
  return reason === undefined ? name : `${name}: ${reason}`;
}

/** The part of a run's result that the campaign keeps. */
export function roundOf(
  plan: RoundPlan,
  result: RunResult,
  rest: Pick<Round, 'stack' | 'directory' | 'loopOffsetMs' | 'sinceLoopMs'>,
  failure: ChaosError | null = null,
): Round {
  const { timings, leader } = result;
  const [worstCase, endlessWait] = [findLoadWorstCase(result), findEndlessWait(result)];
  const phases = Object.entries(timings.phases).map(([name, { measuredMs }]) => [name, { measuredMs }]);
  return {
    ...plan,
    ...rest,
    ...(result.harnessVersion !== undefined && { harnessVersion: result.harnessVersion }),
    startedAt: result.startedAt,
    durationMs: result.durationMs,
    verdict: result.verdict,
    cause: result.cause,
    ...keepEarlyEnd(result, failure),
    ...keepAdvice(result),
    ...assessRun(result, failure),
    limits: listLimits(result)
      .filter(({ name }) => !hasTag(name, 'machine'))
      .flatMap(listRows),
    ...(result.limitsMs?.writeOutage !== undefined && { outageLimitMs: result.limitsMs.writeOutage }),
    ...(worstCase && { worstOutageMs: worstCase.outageMs, unused: listRecords(result, 'route')[0]?.unused }),
    ...(endlessWait && { endlessWait }),
    failovers: result.failovers.length,
    ...(timings.isMachineBusy !== undefined && { isMachineBusy: timings.isMachineBusy }),
    ...(timings.loweredWritesPerSecond !== undefined && { loweredWritesPerSecond: timings.loweredWritesPerSecond }),
    ...(result.hitHosts && { hitHosts: result.hitHosts }),
    leader: {
      before: leader.before,
      after: leader.after,
    },
    writeOutageMs: timings.writeOutageMs,
    ...keepEnd(findRouteEnd(result)),
    writeOutages: timings.writeOutages,
    writeOutagePredicted: timings.writeOutagePredicted,
    ...(timings.harmlessCut && { harmlessCut: timings.harmlessCut }),
    phases: Object.fromEntries(phases) as Round['phases'],
    lostWrites: result.writes.lost,
    ...(result.writes.erased && { erasedWrites: result.writes.erased }),
    staleWrites: result.splitBrain.staleWrites,
    conditions: result.conditions,
    ...(result.data && { data: result.data }),
    ...(result.clients ? { clients: result.clients.map((client) => clientOf(client, result)) } : {}),
    ...(result.routes
      ? { routes: Object.fromEntries(result.routes.map((route) => [route.name, routeOf(route, result)])) }
      : {}),
  };
}

/** The conditions that flatter the numbers of any round, each once. */
export function conditionsOfRounds({ cells }: Pick<Campaign, 'cells'>): Condition[] {
  const all = cells.flatMap(({ rounds }) => rounds).flatMap(({ conditions = [] }) => conditions);
  return [...new Map(all.map((condition) => [condition.text, condition])).values()];
}

function keepEarlyEnd(
  { noCluster, faults, steps = [] }: RunResult,
  failure: ChaosError | null,
): Pick<Round, 'endedEarly'> {
  if (noCluster) return { endedEarly: hasFormed(noCluster) ? 'no-route' : 'no-cluster' };
  return failure && faults.length + steps.length === 0 ? { endedEarly: 'before-fault' } : {};
}

/** Whether the campaign has stopped because its configuration forms no working cluster. More rounds would form none either. */
export function lacksCluster({ cells }: Pick<Campaign, 'cells'>): boolean {
  return cells.some(({ rounds }) => ['no-cluster', 'no-route'].includes(rounds.at(-1)?.endedEarly ?? ''));
}

function keepAdvice({ verdict, causes = [], questions, notTested, accepted }: RunResult): Pick<Round, 'advice'> {
  const mistakes = (verdict === 'fail' ? causes : []).flatMap(({ mistake, fixes }) => {
    const ofTimers = fixes?.filter(isTimerFix) ?? [];
    return mistake ? { mistake, fixes } : ofTimers.length > 0 ? { fixes: ofTimers } : [];
  });
  const isEmpty = mistakes.length === 0 && !questions && !notTested && !accepted;
  return isEmpty ? {} : { advice: { mistakes, questions, notTested, accepted } };
}

/** A check of several limits stands for those, and for itself only if none of them explains its verdict. */
function listRows({ limits = [], ...check }: Check): RoundLimit[] {
  const rows = limits.some(({ verdict }) => verdict === check.verdict) ? limits : [check, ...limits];
  // A limit that the check found missed is as undecided as the check.
  const decide = (verdict: Check['verdict']) => (verdict === 'fail' ? check.verdict : verdict);
  return rows.map(({ name, verdict, expected, measured }) => ({
    check: check.name,
    name,
    verdict: decide(verdict),
    expected,
    measured,
  }));
}

function clientOf({ name, state, outageMs, excessMs, lost, doubled }: ClientOutcome, result: RunResult) {
  return { name, state, outageMs, ...keepEnd(findClientEnd(result, name)), excessMs, lost, doubled };
}

function keepEnd(outageEnd: string | undefined): Pick<Round, 'outageEnd'> {
  return outageEnd === undefined ? {} : { outageEnd };
}

function routeOf(route: RouteOutcome, result: RunResult): RoundRoute {
  const { writeOutageMs, readOutageMs = null, routing, steady, newLeader, misroutes, reads, stillHung } = route;
  const readOutageEnd = findReadEnd(result, route.name);
  const [outageEnd, seen] = [findRouteEnd(result, route.name), route.writeOutage];
  return {
    writeOutageMs,
    ...(outageEnd && { outageEnd, leastOutageMs: seen ? seen.toMs - seen.fromMs : 0 }),
    readOutageMs,
    ...(readOutageEnd && { readOutageEnd }),
    routingMs: routing?.measuredMs ?? null,
    openMs: steady?.openMs ?? null,
    addedMs: steady?.addedMs ?? null,
    newSessions: newLeader?.sessions ?? null,
    misroutes,
    staleReads: reads?.stale ?? 0,
    stillHung: stillHung?.sessions ?? 0,
  };
}

/** The delay between the end of a leader's HA cycle and the start of the faults, in ms. */
export function loopOffsetOf(events: readonly HistoryEvent[]): number {
  const faults = events.find((event) => event.kind === 'phase' && event.phase === 'faults');
  return faults?.kind === 'phase' ? (faults.loopOffsetMs ?? 0) : 0;
}

/**
 * The time (ms) between the leader's last HA cycle and the fault, read from the log with the engine's timestamps. It is
 * the actual value of the planned phase. Null where the log has no such line.
 */
export function sinceLastCycle(log: string, faultAtEpochMs: number): number | null {
  let last: number | null = null;
  for (const line of log.split('\n')) {
    if (!HA_CYCLE.test(line)) continue;
    const at = wallMsOf(line);
    if (at <= faultAtEpochMs) last = at;
  }
  return last === null ? null : faultAtEpochMs - last;
}
