import { formatDuration } from '../../core/units.js';
import type { RunResult } from '../explain/run-result.js';
import { describeFault } from '../measure/describe-fault.js';
import { listFaultStarts, nameFirstFault } from '../measure/events/fault-clock.js';

/** The one clock of a result and its page. run.json and the history count from the start of the run instead. */
export interface PageClock {
  /** In ms since the run began. */
  zeroMs: number;
  /** What happened then: "the first fault". */
  name: string;
}

export type Clocked = Partial<Pick<RunResult, 'decisions' | 'faults' | 'steps'>>;

/** Returns the clock of `findFaultMs`, by which the judge has timed its findings. */
export function findClock({ decisions, faults = [], steps = [] }: Clocked): PageClock {
  const timesMs = faults.flatMap(({ effectiveAtMs }) => effectiveAtMs ?? []);
  if (timesMs.length > 0) return { zeroMs: Math.min(...timesMs), name: nameFirstFault(timesMs) };
  const zeroMs = decisions?.faultMs ?? steps[0]?.beganAtMs;
  if (zeroMs === undefined) return { zeroMs: 0, name: 'the start of the run' };
  return { zeroMs, name: faults.length + steps.length > 0 ? 'the first step' : 'the start of the load' };
}

/** An instant on that clock: "17.400 s", or "−2.000 s" before its zero. */
export function formatMoment(ms: number, { zeroMs }: Pick<PageClock, 'zeroMs'>): string {
  const sinceMs = Math.round(ms - zeroMs);
  return `${sinceMs < 0 ? '−' : ''}${(Math.abs(sinceMs) / 1000).toFixed(3)} s`;
}

/** The name of a time axis. */
export function nameAxis({ name }: PageClock): string {
  return `seconds after ${name}`;
}

/** Further faults are on the timeline. */
const MOST_FAULTS = 4;

/** Where the faults of a run stand on its clock; undefined unless they came one after another. */
export function describeFaultTimes(result: Pick<RunResult, 'faults'>): string | undefined {
  const faults = result.faults.flatMap((one) => (one.effectiveAtMs === null ? [] : { ...one, t: one.effectiveAtMs }));
  const startsMs = listFaultStarts(faults.map(({ t }) => t));
  if (startsMs.length < 2) return undefined;
  const { zeroMs, name } = findClock(result);
  const named = startsMs.slice(0, MOST_FAULTS).map((startMs) => {
    const [fault] = faults.filter(({ t }) => t === startMs).map((one) => `${describeFault(one)} of ${one.node}`);
    return `${fault} at ${startMs === zeroMs ? '0 s' : formatDuration(startMs - zeroMs)}`;
  });
  return `Times count from ${name}: ${named.join(', ')}${startsMs.length > MOST_FAULTS ? ', and more' : ''}.`;
}
