import type { LoopDelay, Probe } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { lowerBound } from '../../../core/sorted.js';
import { overlapMs, type Interval } from '../../../core/interval.js';

/** A shorter delay is the usual jitter of a timer or a query. */
const LEAST_MS = 100;
/** A probe that has given up begins anew within this time, so its attempts show one stall. */
const RETRY_MS = 250;

/** When the machine was short of cores, and when of its disk. */
export interface Shortages {
  any: readonly Interval[];
  disk: readonly Interval[];
}

/**
 * Returns the times in which something that answers at once on any machine was seen to stand still, in order of time.
 * A saturated machine is no stall: the kernel still runs a program that wakes up.
 */
export function findStalls(facts: Facts, shortages: Shortages): Interval[] {
  const isSpared = ({ target, t }: Pick<Probe, 'target' | 't'>): boolean =>
    [...facts.faults, ...facts.steps].every((action) => action.node !== target || action.t > t);
  const probes = facts.probes
    .filter((probe) => isSlowDuring(probe, shortages.any) && isSpared(probe) && !isOvertaken(probe, facts))
    .map(toInterval);
  const commits = facts.directWrites
    .filter((write) => write.outcome === 'ok' && isSlowDuring(write, shortages.disk) && isSpared(write))
    .map(toInterval);
  return mergeIntervals([...facts.suspensions, ...listLateTimers(facts, shortages), ...probes, ...commits]);
}

type Request = Pick<Probe, 'startMs' | 't'>;

function toInterval({ startMs, t }: Request): Interval {
  return { fromMs: startMs, toMs: t };
}

function isSlowDuring(request: Request, times: readonly Interval[]): boolean {
  return request.t - request.startMs >= LEAST_MS && times.some((time) => overlapMs(time, toInterval(request)) > 0);
}

/** Whether another node answered meanwhile. Then only this node was slow, and not the machine. */
function isOvertaken({ startMs, t }: Probe, { probes }: Facts): boolean {
  const meanwhile = probes.slice(
    lowerBound(probes, (one) => one.t > startMs),
    lowerBound(probes, (one) => one.t >= t - LEAST_MS / 2),
  );
  return meanwhile.some((one) => one.outcome === 'ok' && one.startMs > startMs);
}

/** One thread can be late for its own work. If both are, the process was stopped, as on a paused virtual machine. */
function listLateTimers({ loopDelays }: Facts, shortages: Shortages): Interval[] {
  const late = loopDelays.filter(({ maxMs }) => maxMs >= LEAST_MS);
  const place = ({ t, maxMs }: LoopDelay): Interval => ({ fromMs: t - maxMs, toMs: t });
  const ofMain = late.filter(({ thread }) => thread === 'main').map(place);
  return late
    .filter(({ thread }) => thread === 'workload')
    .map(place)
    .filter((time) => [...shortages.any, ...ofMain].some((other) => overlapMs(other, time) > 0));
}

function mergeIntervals(intervals: readonly Interval[]): Interval[] {
  const merged: Interval[] = [];
  for (const { fromMs, toMs } of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1);
    const isLong = last !== undefined && last.toMs - last.fromMs > 2 * RETRY_MS;
    if (last && fromMs <= last.toMs + (isLong ? RETRY_MS : 0)) last.toMs = Math.max(last.toMs, toMs);
    else merged.push({ fromMs, toMs });
  }
  return merged;
}
