import { durationOf, longest, totalOf, type Interval } from '../../../core/interval.js';
import type { Analysis } from '../../measure/analysis.js';
import { findLateHealMs } from '../../measure/events/heals.js';
import { findCutOffMs } from '../../measure/outage/downtime.js';
import type { OutageRecord } from '../../measure/outage/record.js';
import { HANG_MS, isWithin } from './answers.js';
import { describeState, type SeenState } from './describe-state.js';
import { readState, type Moment, type State } from './state.js';
import { divideOutage, summarizeStretch, type Stretch, type TimeSpent } from './time-spent.js';

/** What a result shows of an outage that has missed a limit. */
export interface Shown {
  /** Where the time went. Absent if no timer ran, and one state lasted. */
  timeSpent?: TimeSpent[];
  /** The timers of `timeSpent` explain the miss. */
  isOfTimers?: true;
  state?: SeenState | undefined;
}

export interface Miss extends Pick<Moment, 'facts' | 'use'> {
  record: OutageRecord;
  /** 0 if the miss is that the outage began at all. */
  limitMs: number;
}

/** Timers explain no outage of which they are a smaller share. */
const LEAST_TIMER_SHARE = 0.25;
/** A state needs this long to show: Patroni has to log a decision, and clients have to fail. */
const SETTLING_MS = 3000;

/** Returns what to show of a miss, and the state behind it, from which remedies follow. */
export function showOutage(miss: Miss, analysis: Analysis): { shown: Shown; state: State } {
  const { record, limitMs, facts, use } = miss;
  const stretches = divideOutage(record, analysis);
  const sum = (some: readonly Stretch[]): number => some.reduce((ms, one) => ms + totalOf(one.times) + one.unusedMs, 0);
  const [timersMs, allMs] = [sum(stretches.filter(({ timer }) => timer)), sum(stretches)];
  const isUsual = allMs - timersMs <= record.workMs;
  const hasLength = !record.end || record.kind === 'sessions';
  const areEnough = timersMs > limitMs || (hasLength && isUsual && timersMs >= allMs - limitMs);
  const isOfTimers = areEnough && timersMs > LEAST_TIMER_SHARE * allMs;
  const state = readState({ analysis, facts, use, outage: record, ...chooseMoment(miss, stretches, analysis) });
  const isDivided = stretches.filter(({ isRoutine }) => !isRoutine).length > 1 || stretches.some(({ timer }) => timer);
  const shown: Shown = {
    ...(isDivided && { timeSpent: stretches.map((one) => summarizeStretch(one, analysis)) }),
    ...(isOfTimers && { isOfTimers }),
    // Where the timers leave nothing to explain, the state only illustrates them.
    state: { ...describeState(state), ...(isOfTimers && isUsual && { isAside: true }) },
  };
  return { shown, state };
}

/**
 * The moment at which the limit passed. If that was during a timer, after the heal or not at all, the state then would
 * tell nothing, so the middle of the longest other part stands in for it.
 */
function chooseMoment(
  { record, limitMs, facts }: Miss,
  stretches: readonly Stretch[],
  { heals }: Analysis,
): Pick<Moment, 'time' | 'atMs'> {
  const limit = { t: record.fromMs + limitMs };
  const listTimes = (some: readonly Stretch[]): Interval[] => some.flatMap(({ times }) => longest(times) ?? []);
  const [all, telling] = [listTimes(stretches), listTimes(stretches.filter(({ isRoutine }) => !isRoutine))];
  const whole =
    (limitMs === 0 ? all[0] : (telling.find((one) => isWithin(limit, one)) ?? longest(telling))) ??
    longest(all) ??
    record;
  const time = {
    fromMs: whole.fromMs,
    toMs: Math.min(findLateHealMs(heals, whole) ?? whole.toMs, findCutOffMs(facts)),
  };
  const middleMs = time.fromMs + durationOf(time) / 2;
  if (limitMs === 0) return { time, atMs: Math.min(time.fromMs + SETTLING_MS, middleMs) };
  const hasSettled = limit.t >= Math.min(time.fromMs + SETTLING_MS, middleMs) && limitMs >= HANG_MS;
  return { time, atMs: hasSettled && limit.t < time.toMs ? limit.t : middleMs };
}
