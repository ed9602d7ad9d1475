import { Duration } from '../../core/duration.js';
import { sleep } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { beyondRtoMs } from '../../verdict/judge/limits/objectives.js';
import type { StepContext } from '../steps/run-steps.js';
import { DEMOTED_WITHIN_MS, findReactionMs } from '../../scenario/file/worst-case.js';
import { ROUTE_LOAD } from '../../core/connection-bounds.js';

/** A hang can miss `--rto` only if nothing of ours ends it earlier: neither the load's timeout, nor the heal. */

/** The default of `statementTimeout`. A shorter one is the scenario's subject, and stays. */
const USUAL_TIMEOUT_MS = 30_000;

/** The load of a scenario, whose sessions wait for an answer for longer than the RTO. */
export function makePatient({ load, userOptions }: Pick<Scenario, 'load' | 'userOptions'>): Scenario['load'] {
  const ms = beyondRtoMs(userOptions?.rtoMs);
  const ownMs = load.statementTimeout.ms;
  return ownMs < USUAL_TIMEOUT_MS || ownMs >= ms ? load : { ...load, statementTimeout: new Duration(ms, `${ms}ms`) };
}

/**
 * After a failover, lets the fault last until each session on every route has written again, or the RTO is over. The pool
 * of a client cannot be seen, so with clients the fault always lasts that long.
 */
export async function outlastRto(
  { load, clients, userOptions }: Pick<Scenario, 'load' | 'clients' | 'userOptions'>,
  { view, clock, signal }: Pick<StepContext, 'view' | 'clock' | 'signal'>,
): Promise<void> {
  const [failedOverMs, endMs] = [clock.now(), view.lastFaultAt + beyondRtoMs(userOptions?.rtoMs)];
  const hasWritten = (writer: number): boolean => (view.lastWriteOf.get(writer) ?? 0) > failedOverMs;
  const { sessions, numbersApart } = ROUTE_LOAD;
  const ofRoutes = view.extraRoutes.flatMap((_name, index) =>
    [...Array(sessions).keys()].map((slot) => (index + 1) * numbersApart + slot),
  );
  const writers = [...Array(load.writers).keys(), ...ofRoutes];
  while (clock.now() < endMs && (clients || !writers.every(hasWritten))) await sleep(100, signal);
}

/**
 * In a worst case, lets a fault last while writes are down on any route: until Patroni has acted, and the RTO is over. An earlier heal
 * would end the outage in the cluster's place. A real cluster is broken for no longer than its plan says, and the steps
 * of a drill wait by themselves.
 */
export async function outlastOutage(
  { isWorstCase, userOptions, stack, departures = [] }: Scenario,
  { view, clock, signal, loop }: Pick<StepContext, 'view' | 'clock' | 'signal' | 'loop'>,
): Promise<void> {
  const rtoMs = userOptions?.rtoMs;
  if (!isWorstCase || rtoMs === undefined || stack.project || departures.some(({ kind }) => kind === 'restart')) return;
  const beganMs = clock.now();
  const listLastWrites = () => [view.lastWrite, ...view.extraRoutes.map((name) => view.lastOnRoute.get(name))];
  // A leader without its DCS takes writes for a while, and the RTO counts from the last of them.
  const downMs = Math.max(view.lastFaultAt, Math.min(...listLastWrites().map((write) => write?.t ?? 0)));
  const endMs = Math.max(downMs + beyondRtoMs(rtoMs), view.lastFaultAt + findReactionMs(loop) + DEMOTED_WITHIN_MS);
  while (clock.now() < endMs && listLastWrites().some((write) => (write?.t ?? 0) <= beganMs)) await sleep(100, signal);
}
