import type { Analysis } from '../analysis.js';
import { HANG_MS } from '../cause/links.js';
import { findRefusedStep } from '../cause/quotes.js';
import { hasTag } from '../checks/index.js';
import { vainWaits } from '../events/waits.js';
import type { Check, Interval } from '../run-result.js';

/** The time in which a check's expectation was missed, with the step that led to it. */
export function findMissedTime(analysis: Analysis, { name }: Check): Interval {
  const { facts, outage, readOutage } = analysis;
  const whole = { fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.load.toMs };
  if (name === 'answers' || name === 'steps') return findRefusedStep(analysis) ?? whole;
  if (name === 'rejoin' || name === 'old-leader' || name === 'convergence') return whole;
  const ofReads = hasTag(name, 'read-route') ? readOutage.main : null;
  const time = (name === 'leader' ? findElection(analysis) : ofReads) ?? outage.worst;
  if (!time) return whole;
  return { fromMs: Math.max(whole.fromMs, findStartMs(analysis, time)), toMs: findEndMs(analysis, time) };
}

/** The wait for a failover that did not come, or else the failover. */
function findElection({ facts, leadership: { change, lost } }: Analysis): Interval | null {
  const wait = vainWaits(facts, ['failover']).at(-1);
  if (wait) return { fromMs: wait.fromMs, toMs: wait.t };
  return change && { fromMs: (lost ?? change).t, toMs: change.t + HANG_MS };
}

/** A leader goes on for a while after a fault, and logs meanwhile what it runs into. */
function findStartMs({ facts, injections }: Analysis, { fromMs }: Interval): number {
  const starts = [...injections.map(({ beganMs }) => beganMs), ...facts.steps.map(({ t }) => t)];
  const earliestMs = fromMs - (facts.config?.patroni.ttlMs ?? 0) - HANG_MS;
  const near = starts.filter((ms) => ms >= earliestMs && ms <= fromMs + HANG_MS);
  return near.length > 0 ? Math.min(fromMs, Math.max(...near)) : fromMs - HANG_MS;
}

/** What follows a heal that has ended the trouble tells only of the recovery. */
function findEndMs({ facts, injections }: Analysis, { fromMs, toMs }: Interval): number {
  const heals = [...injections.map(({ healing }) => healing?.t), ...facts.steps.map(({ sinceMs }) => sinceMs)];
  const late = heals.filter((ms) => ms !== undefined).filter((ms) => ms > (fromMs + toMs) / 2 && ms < toMs);
  return late.length > 0 ? Math.max(...late) : toMs;
}
