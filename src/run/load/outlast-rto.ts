import { Duration } from '../../core/duration.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { beyondRtoMs } from '../../verdict/checks/limits/objectives.js';
import { listWritten } from '../../verdict/checks/limits/list-limits.js';
import { RETRY_MS } from '../../verdict/measure/outage/unanswered.js';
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

/**
 * After a failover, lets the fault last until each session and each client has written again, or the limit is over. The
 * pool of a client cannot be seen, so with a limit for clients the fault always lasts that long.
 */
export async function outlastRto(scenario: Scenario, context: Context): Promise<void> {
  const { view, clock, signal } = context;
  const { load, clients, testFunctions, stack } = scenario;
  const beganMs = clock.now();
  const patienceMs = outlast(findUsersLimitMs(scenario), scenario);
  const endMs = view.lastFaultAt + patienceMs;
  const latestMs = stack.project ? endMs : Infinity;
  const { sessions, numbersApart } = ROUTE_LOAD;
  const ofRoutes = view.extraRoutes.flatMap((_name, index) =>
    [...Array(sessions).keys()].map((slot) => (index + 1) * numbersApart + slot),
  );
  const writers = [...Array(load.writers).keys(), ...ofRoutes];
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
  const isAwaited = (downMs: number): boolean => clock.now() < Math.min(latestMs, Math.max(endMs, downMs + patienceMs));
  while (listDownMs().some(isAwaited)) await sleep(100, signal);
  await awaitAnswers(scenario, context, latestMs);
}

/** Waits until each connection without a timeout that waits now has its answer, or has waited beyond the RTO. */
export async function awaitAnswers(scenario: Scenario, context: Context, latestMs = Infinity): Promise<void> {
  const { clock, signal, listUnanswered } = context;
  const { hungSessions } = scenario.expect;
  const patienceMs = outlast(isUpperLimit(hungSessions) ? hungSessions.value : scenario.userOptions?.rtoMs, scenario);
  const beganMs = clock.now();
  const isAwaited = (startMs: number): boolean => startMs < beganMs && clock.now() < startMs + patienceMs;
  while (clock.now() < latestMs && listUnanswered().some(isAwaited)) await sleep(100, signal);
}

/** As `awaitAnswers`, after the recovery. A connection that still waits is watched until it counts as hung. */
export async function awaitLastAnswers(scenario: Scenario, context: Context): Promise<void> {
  const { clock, signal, listUnanswered } = context;
  const beganMs = clock.now();
  await awaitAnswers(scenario, context);
  const limit = scenario.expect.hungSessions ?? scenario.userOptions?.rtoMs;
  if (limit === undefined || limit === 'any') return;
  while (clock.now() < beganMs + RETRY_MS && listUnanswered().some((ms) => ms < beganMs)) await sleep(100, signal);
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
