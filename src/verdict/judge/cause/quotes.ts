import { fingerprintError, type LogError } from '../../../history/log-error.js';
import type { StepStage } from '../../../history/step-stage.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { findMostFrequent } from '../events/grouped.js';
import { durationOf } from '../outage/outage.js';
import type { Interval } from '../run-result.js';
import { HANG_MS, isErrorOfRunningServer, isWithin } from './links.js';

/** The errors and warnings of that time. What a node logged before the first step too explains nothing. */
export function listLogged({ logErrors, load, firstFaultMs }: Facts, time: Interval): LogError[] {
  const steady = { fromMs: load.fromMs, toMs: firstFaultMs ?? load.fromMs };
  const routine = new Set(
    logErrors.filter((error) => isWithin(error, steady)).map(({ message }) => fingerprintError(message)),
  );
  const since = { fromMs: Math.max(steady.toMs, time.fromMs - HANG_MS), toMs: time.toMs };
  return logErrors.filter((error) => isWithin(error, since) && !routine.has(fingerprintError(error.message)));
}

/** The error with which a server or a pooler answered the load for a good part of the outage. */
export function findRefusal({ unacknowledged }: Facts, outage: Interval): string | undefined {
  const refused = unacknowledged.filter((write) => isWithin(write, outage) && isErrorOfRunningServer(write.code));
  const same = findMostFrequent(refused, ({ message = '' }) => fingerprintError(message));
  const [first, last] = [same[0], same.at(-1)];
  return first && last && last.t - first.t > durationOf(outage) / 4 ? first.message : undefined;
}

/** patronictl prints a refusal of the REST API, and still exits with 0 (ctl.py). */
const REFUSAL = /\b(?:\w+ failed, details|Failed): .*/;

/** The first step in which patronictl has printed a refusal, with its words. */
export function findRefusedCommand({ steps }: Facts): { ended: StepStage; words: string } | undefined {
  for (const ended of steps) {
    const words = /\bpatronictl\b/.test(ended.label) ? REFUSAL.exec(ended.outcome ?? '')?.[0] : undefined;
    if (words !== undefined) return { ended, words };
  }
  return undefined;
}

/** The time of the first operation or command that Patroni refused, or of the first step that did not end as expected. */
export function findRefusedStep({ injections, facts }: Analysis): Interval | undefined {
  const { steps } = facts;
  const refused = injections.find(({ effective }) => effective?.outcome === 'refused');
  if (refused?.effective) return { fromMs: refused.beganMs, toMs: refused.effective.t + HANG_MS };
  const ended = steps.find(({ missed }) => missed !== undefined) ?? findRefusedCommand(facts)?.ended;
  const began = steps.find(({ action }) => action === ended?.action);
  return began && ended && { fromMs: began.t, toMs: ended.t + HANG_MS };
}
