import { formatBound } from '../../../core/units.js';
import type { HistoryEvent } from '../../../history/events.js';
import type { RunResult } from '../../explain/run-result.js';
import { shownFailovers } from './failovers.js';
import { milestonesSeen } from './milestones-and-phases.js';
import { describeFault } from '../../measure/describe-fault.js';
import { longest, type Interval } from '../../../core/interval.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { isStillDown } from '../../measure/outage/record.js';
import { listWriteOutages } from '../../explain/load-outages.js';

/** A named instant on a time axis. */
export interface Mark {
  atMs: number;
  label: string;
  kind: 'fault' | 'heal' | 'write' | 'limit';
}

/** The part of the run to draw: the load and every mark. Null for an empty run. */
export function windowOf(events: readonly HistoryEvent[], result: RunResult): Interval | null {
  let fromMs = Infinity;
  let toMs = -Infinity;
  const include = (start: number, end: number) => {
    if (!Number.isFinite(start) || !Number.isFinite(end)) return;
    if (start < fromMs) fromMs = start;
    if (end > toMs) toMs = end;
  };
  for (const event of events) {
    if (event.kind === 'write' || event.kind === 'read') include(event.startMs, event.t);
  }
  for (const mark of marksOf(result)) include(mark.atMs, mark.atMs);
  for (const { timings } of shownFailovers(result))
    for (const milestone of milestonesSeen(timings)) include(milestone.atMs, milestone.atMs);
  return toMs > fromMs ? { fromMs, toMs } : null;
}

/** Faults, heals, ends of outages and a missed limit, in order of time. */
export function marksOf(result: RunResult): Mark[] {
  const marks: Mark[] = [];
  for (const fault of result.faults.filter(({ beside }) => beside === undefined)) {
    if (fault.effectiveAtMs !== null)
      marks.push({ atMs: fault.effectiveAtMs, label: `${describeFault(fault)} ${fault.node}`, kind: 'fault' });
    if (fault.healedAtMs !== null) marks.push({ atMs: fault.healedAtMs, label: 'heal', kind: 'heal' });
  }
  const causesMs = shownFailovers(result).map(({ timings }) => timings.milestones.T0?.atMs);
  for (const { name, node = '', beganAtMs } of result.steps ?? [])
    if (causesMs.includes(beganAtMs)) marks.push({ atMs: beganAtMs, label: `${name} ${node}`, kind: 'fault' });
  const healed = result.outages.filter(({ kind, end }) => kind === 'route' && end !== undefined);
  for (const atMs of writesBack(result)) {
    const isHealed = healed.some(({ toMs }) => toMs === atMs);
    marks.push({ atMs, label: isHealed ? 'back after heal' : 'writes back', kind: 'write' });
  }
  const { writeOutage } = result.timings;
  if (writeOutage && isStillDown(findRouteEnd(result)))
    marks.push({ atMs: writeOutage.toMs, label: 'writes still down', kind: 'fault' });
  const limitMs = result.limitsMs?.writeOutage ?? Infinity;
  if (writeOutage && writeOutage.fromMs + limitMs < writeOutage.toMs)
    marks.push({ atMs: writeOutage.fromMs + limitMs, label: `${formatBound(limitMs)} limit`, kind: 'limit' });
  return marks.sort((a, b) => a.atMs - b.atMs);
}

/** When writes worked again: after each failover, and after the longest outage if it ended. */
function writesBack(result: RunResult): number[] {
  const ends = shownFailovers(result).flatMap(
    ({ timings: { milestones, writeOutage, writeOutageMs } }) =>
      milestones.T8?.atMs ?? (writeOutageMs === null ? [] : (writeOutage?.toMs ?? [])),
  );
  const { writeOutage: main, writeOutageMs } = result.timings;
  const worst = longest(listWriteOutages(result));
  const ended = worst === main && writeOutageMs === null ? null : worst;
  return [...new Set([...ends, ...(ended ? [ended.toMs] : [])])];
}

/** Round distances between ticks, in ms. */
const STEPS = [10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 3e4, 6e4, 12e4, 3e5, 6e5, 18e5, 36e5, 72e5];

/** At most `most` instants within the window, at round distances from `zeroMs`. */
export function ticksOf(window: Interval, most: number, zeroMs = 0): number[] {
  const length = window.toMs - window.fromMs;
  const step = STEPS.find((candidate) => length / candidate <= most) ?? length;
  const ticks: number[] = [];
  if (!(step > 0)) return ticks;
  for (let at = zeroMs + Math.ceil((window.fromMs - zeroMs) / step) * step; at <= window.toMs; at += step)
    ticks.push(at);
  return ticks;
}

/** A tick's label: "20 s", "2 min", "0.5 s". */
export function tickLabel(ms: number): string {
  if (ms < 0) return `−${tickLabel(-ms)}`;
  if (ms >= 120_000 && ms % 60_000 === 0) return `${ms / 60_000} min`;
  return `${Number((ms / 1000).toFixed(2))} s`;
}
