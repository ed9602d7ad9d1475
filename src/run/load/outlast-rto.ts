import { Duration } from '../../core/duration.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { beyondRtoMs, listOptionLimits } from '../../verdict/checks/limits/objectives.js';
import { listWritten } from '../../verdict/checks/limits/list-limits.js';
import { STEADY_MS } from '../../verdict/measure/outage/recovery.js';
import { findConnectionExpectation, RETRY_MS } from '../../verdict/measure/outage/unanswered.js';
import { isUpperLimit } from '../../core/comparison.js';
import type { StepContext } from '../steps/run-steps.js';
import { DEMOTED_WITHIN_MS, findReactionMs } from '../../scenario/file/worst-case.js';
import { ROUTE_LOAD } from '../../core/connection-bounds.js';
import type { ClusterView } from '../observe/view.js';
import type { Workload } from '../../scenario/workload/workload.js';

/** A hang can miss a limit only if nothing of ours ends it earlier: neither the load's timeout, nor the heal. */

/** The default of `statementTimeout`. A shorter one is the scenario's subject, and stays. */
const USUAL_TIMEOUT_MS = 30_000;
/** By then a measurement is beyond its limit, whatever its error. */
const BEYOND_MS = 2000;
/** Without a limit, further routes get this long to follow the first one to the new leader. */
const FOLLOW_MS = 20_000;

type Context = Pick<StepContext, 'view' | 'clock' | 'signal'> & Pick<Workload, 'listUnanswered'>;

/** For how long a wait has to be watched, so that it can miss a limit; 0 without one. A user's cluster is spared the longest. */
export function outlast(limitMs: number | undefined, { stack }: Scenario): number {
  return limitMs === undefined || stack.project ? beyondRtoMs(limitMs) : limitMs + BEYOND_MS;
}

/** The load of a scenario, whose sessions wait for an answer for longer than the RTO. */
export function makePatient(scenario: Scenario): Scenario['load'] {
  const { load, userOptions } = scenario;
  const ms = outlast(userOptions?.rtoMs, scenario);
  const ownMs = load.statementTimeout.ms;
  return ownMs < USUAL_TIMEOUT_MS || ownMs >= ms ? load : { ...load, statementTimeout: new Duration(ms, `${ms}ms`) };
}

/** The RTO, or else the scenario's own upper limit on the outage. */
export function findLimitMs({ userOptions, expect: { writeOutage } }: Scenario): number | undefined {
  return userOptions?.rtoMs ?? (isUpperLimit(writeOutage) ? writeOutage.value : undefined);
}

/** The limit that holds for every route, session and client. That of a built-in scenario is about its first route. */
function findUsersLimitMs(scenario: Scenario): number | undefined {
  const isOwn = listWritten(scenario).limits.some(({ origin }) => origin === 'user');
  if (!isOwn || scenario.stack.project) return scenario.userOptions?.rtoMs;
  const limits = [findLimitMs(scenario) ?? [], ...listClientLimitsMs(scenario)].flat();
  return limits.length === 0 ? undefined : Math.max(...limits);
}

function listClientLimitsMs({ expect, clientLimits, userOptions }: Scenario): number[] {
  const own = Object.values({ ...expect.clients, ...clientLimits }).map(({ outage }) => outage);
  return [userOptions?.rtoMs ?? [], ...own.filter(isUpperLimit).map(({ value }) => value)].flat();
}

function listLastWritesMs(view: ClusterView, routes = view.extraRoutes): number[] {
  return [view.lastWrite, ...routes.map((name) => view.lastOnRoute.get(name))].map((write) => write?.t ?? 0);
}

/** A leader without its DCS takes writes for a while, and a limit counts from the last of them. */
function findDownMs(view: ClusterView, routes?: readonly string[]): number {
  return Math.max(view.lastFaultAt, Math.min(...listLastWritesMs(view, routes)));
}

/**
 * Until when the outage that is going on is measured: for twice its limit, or until `failoverTimeout` if that is sooner,
 * but always until the RTO is over.
 */
export function findMeasuredUntilMs(scenario: Scenario, view: ClusterView, routes?: readonly string[]): number {
  const downMs = findDownMs(view, routes);
  const timeoutMs = view.lastFaultAt + (scenario.failoverTimeout?.ms ?? timeout('failover'));
  const twiceMs = downMs + 2 * (findLimitMs(scenario) ?? Infinity);
  return Math.max(downMs + outlast(scenario.userOptions?.rtoMs, scenario), Math.min(twiceMs, timeoutMs));
}

/** Whether some route has acknowledged no write since that time. */
export function areWritesDown(view: ClusterView, sinceMs: number, routes?: readonly string[]): boolean {
  return listLastWritesMs(view, routes).some((ms) => ms <= sinceMs);
}

/** The numbers of the sessions of each route's pool. */
function listWriters({ load }: Scenario, view: ClusterView): number[] {
  const { sessions, numbersApart } = ROUTE_LOAD;
  const ofRoutes = view.extraRoutes.flatMap((_name, index) =>
    [...Array(sessions).keys()].map((slot) => (index + 1) * numbersApart + slot),
  );
  return [...Array(load.writers).keys(), ...ofRoutes];
}

/**
 * After a failover, lets the fault last until each session and each client has written again, or the limit is over. The
 * pool of a client cannot be seen, so with a limit for clients the fault always lasts that long.
 */
export async function outlastRto(scenario: Scenario, context: Context): Promise<void> {
  const { view, clock } = context;
  const { clients, testFunctions, stack } = scenario;
  const beganMs = clock.now();
  const patienceMs = outlast(findUsersLimitMs(scenario), scenario);
  const endMs = view.lastFaultAt + patienceMs;
  const writers = listWriters(scenario, view);
  const sinceMs = Math.max(view.lastFaultAt, view.leaderChangedAt);
  const mayPoolHang =
    (clients ?? testFunctions) !== undefined &&
    listClientLimitsMs(scenario).length > 0 &&
    view.oldLeader !== view.lastLeader;
  /** The last success of each one that is still down. */
  const listDownMs = (): number[] => [
    ...(mayPoolHang ? [0] : []),
    ...writers.map((writer) => view.lastWriteOf.get(writer) ?? 0).filter((ms) => ms <= sinceMs),
    ...[...view.lastOfClient.values()].filter((ms) => ms <= beganMs),
  ];
  await awaitAnswers(scenario, context, {
    isSilent: (nowMs) => listDownMs().some((downMs) => nowMs < Math.max(endMs, downMs + patienceMs)),
    latestMs: stack.project ? endMs : Infinity,
    retryMs: 0,
  });
}

interface Awaited {
  /** Whether a sender that has had no answer yet can still meet its limit. */
  isSilent?: (nowMs: number) => boolean;
  latestMs?: number;
  /** A connection counts as hung only if it still waits this long after the others are back. The fault need not last. */
  retryMs?: number;
}

/**
 * The one wait for the clients' answers, before a heal and after the recovery. It lasts while a writer is refused, or a
 * connection without a timeout waits, and ends for each of them once the judge can tell that it has missed its limit.
 */
export async function awaitAnswers(scenario: Scenario, context: Context, awaited: Awaited = {}): Promise<void> {
  const { isSilent, latestMs = Infinity, retryMs = RETRY_MS } = awaited;
  const { clock, signal, listUnanswered } = context;
  const isRefused = followRefusals(scenario, context);
  const rto = listOptionLimits(scenario, undefined).find(({ subject }) => subject === 'writeOutage');
  const expected = findConnectionExpectation(scenario.expect, rto);
  const isJudged = expected !== undefined && expected !== 'any';
  const patienceMs = outlast(isUpperLimit(expected) ? expected.value : undefined, scenario);
  let downUntilMs = clock.now();
  for (let nowMs = downUntilMs; nowMs < latestMs; nowMs = clock.now()) {
    const isDown = isRefused(nowMs) || isSilent?.(nowMs);
    if (isDown) downUntilMs = nowMs;
    const isWaiting = (startMs: number): boolean =>
      startMs < downUntilMs && nowMs < Math.max(startMs + patienceMs, downUntilMs + retryMs);
    if (!isDown && !(isJudged && listUnanswered().some(isWaiting))) return;
    await sleep(100, signal);
  }
}

/**
 * Returns a function that tells whether writers are being refused, and have not yet been for longer than the limit.
 * Writers that compete for too few connections fail in turn, so one that has failed again is watched a little longer.
 */
function followRefusals(scenario: Scenario, { view, clock }: Context): (nowMs: number) => boolean {
  const patienceMs = outlast(findUsersLimitMs(scenario), scenario);
  const writers = listWriters(scenario, view);
  const sinceMs = Math.max(view.lastFaultAt, view.leaderChangedAt);
  const lastStartMs = clock.now() + patienceMs;
  let fromMs = Infinity;
  return (nowMs) => {
    const startsMs = writers.flatMap((writer) => {
      const refusal = view.lastRefusalOf.get(writer);
      if (!refusal) return [];
      const isBack = (view.lastWriteOf.get(writer) ?? 0) > refusal.afterMs;
      const mayRecur = refusal.afterMs > sinceMs && nowMs - refusal.toMs < STEADY_MS;
      return isBack && !mayRecur ? [] : refusal.fromMs;
    });
    fromMs = startsMs.length === 0 ? Infinity : Math.min(fromMs, ...startsMs);
    return fromMs < lastStartMs && nowMs < fromMs + patienceMs;
  };
}

/**
 * Lets a fault last while writes are down, since an earlier heal would end the outage in the cluster's place. One that
 * has waited for a failover lasts until the outage is measured. One with a fixed hold lasts until Patroni has acted and
 * the RTO is over. A real cluster is broken for no longer than its plan says.
 */
export async function outlastOutage(
  scenario: Scenario,
  context: Context & Pick<StepContext, 'loop'>,
  isUntilFailover: boolean,
): Promise<void> {
  const { userOptions, stack, departures = [] } = scenario;
  const { view, clock, signal, loop } = context;
  if (stack.project || departures.some(({ kind }) => kind === 'restart')) return;
  const beganMs = clock.now();
  const awaitWrites = async (routes: readonly string[], endMs: number): Promise<boolean> => {
    while (clock.now() < endMs && areWritesDown(view, beganMs, routes)) await sleep(20, signal);
    return !areWritesDown(view, beganMs, routes);
  };
  const routes = findUsersLimitMs(scenario) === undefined ? [] : view.extraRoutes;
  if (isUntilFailover && findLimitMs(scenario) !== undefined)
    await awaitWrites(routes, findMeasuredUntilMs(scenario, view, routes));
  const hasFailedOver = view.oldLeader !== view.lastLeader && !areWritesDown(view, view.leaderChangedAt, []);
  if (isUntilFailover && hasFailedOver) await awaitWrites(view.safeRoutes, beganMs + FOLLOW_MS);
  if (userOptions?.rtoMs === undefined) return;
  const reactedMs = view.lastFaultAt + findReactionMs(loop) + DEMOTED_WITHIN_MS;
  const endMs = Math.max(findDownMs(view) + outlast(userOptions.rtoMs, scenario), reactedMs);
  if (await awaitWrites(routes, endMs)) await outlastRto(scenario, context);
}
