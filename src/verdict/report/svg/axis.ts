import type { HistoryEvent } from '../../../history/events.js';
import type { RunResult } from '../../explain/run-result.js';
import { marksOf, ticksOf, windowOf } from '../shape/window.js';
import { findClock, formatMoment } from '../clock.js';
import type { Axis } from './lane.js';
import { listWriteOutages } from '../../explain/load-outages.js';

/** The axis of all pictures of a run, shaded by its write or read outages; null without load. */
export function axisOf(result: RunResult, events: readonly HistoryEvent[]): { writes: Axis; reads: Axis } | null {
  const window = windowOf(events, result);
  if (!window) return null;
  const { readOutage } = result.timings;
  const clock = findClock(result);
  const lines = marksOf(result).map(({ atMs, kind, label }) => ({
    atMs,
    kind,
    title: `${label} at ${formatMoment(atMs, clock)}`,
  }));
  const shared = { ...window, clock, lines, ticks: ticksOf(window, 9, clock.zeroMs) };
  return {
    writes: { ...shared, shades: listWriteOutages(result) },
    reads: { ...shared, shades: readOutage ? [readOutage] : [] },
  };
}
