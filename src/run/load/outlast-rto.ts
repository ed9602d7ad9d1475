import { Duration } from '../../core/duration.js';
import { sleep } from '../../core/wait.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { beyondRtoMs } from '../../verdict/judge/objectives.js';
import type { StepContext } from '../steps/run-steps.js';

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
 * After a failover, lets the fault last until each session of the load has written again, or the RTO is over. The pool
 * of a client cannot be seen, so with clients the fault always lasts that long.
 */
export async function outlastRto(
  { load, clients, userOptions }: Pick<Scenario, 'load' | 'clients' | 'userOptions'>,
  { view, clock, signal }: Pick<StepContext, 'view' | 'clock' | 'signal'>,
): Promise<void> {
  const [failedOverMs, endMs] = [clock.now(), view.lastFaultAt + beyondRtoMs(userOptions?.rtoMs)];
  const hasWritten = (writer: number): boolean => (view.lastWriteOf.get(writer) ?? 0) > failedOverMs;
  const areAllBack = (): boolean => !clients && [...Array(load.writers).keys()].every(hasWritten);
  while (clock.now() < endMs && !areAllBack()) await sleep(100, signal);
}
