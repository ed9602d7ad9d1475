import type { RouteOutcome } from '../../measure/routes/route-types.js';
import type { RunResult } from '../../explain/run-result.js';
import { duration } from '../format.js';
import { findClock, formatMoment, nameAxis } from '../clock.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { laneRow } from '../html/parts.js';
import type { Lane, Segment } from '../shape/segments.js';
import { ticksOf } from '../shape/window.js';
import { describeLane, ribbon, tickLabels, type Axis } from './lane.js';
import { formatLength } from '../lower-bounds.js';
import type { Interval } from '../../../core/interval.js';
import { findRouteEnd } from '../../explain/outage-end.js';

/** The write outage of every route on one axis, the shortest first. Nothing where no route had one. */
export function routesPicture(result: RunResult): Markup {
  const { routes = [], timings, faults } = result;
  const outages = routes.flatMap(({ writeOutage }) => writeOutage ?? []);
  if (outages.length === 0) return NOTHING;
  const promotedMs = timings.milestones.T6?.atMs;
  const fault = faults.find(({ effectiveAtMs }) => effectiveAtMs !== null)?.effectiveAtMs;
  const clock = findClock(result);
  const window = windowOver(outages);
  const axis: Axis = {
    ...window,
    shades: [],
    clock,
    ticks: ticksOf(window, 9, clock.zeroMs),
    lines: [
      ...(fault == null ? [] : [{ atMs: fault, kind: 'fault', title: clock.name }]),
      ...(promotedMs === undefined
        ? []
        : [{ atMs: promotedMs, kind: 'write', title: `T6 at ${formatMoment(promotedMs, clock)}` }]),
    ],
  };
  const rows = routes.map((route) => {
    const lane = laneOf(route, findRouteEnd(result, route.name) !== undefined, promotedMs);
    return laneRow(route.name, ribbon(lane, axis), describeLane(lane, clock));
  });
  return markup`<div class="lanes routes">${rows}${laneRow('', tickLabels(axis, nameAxis(clock)))}</div>
<p class="legend"><span class="item"><span class="key down"></span> no leader takes writes</span>
<span class="item"><span class="key starting"></span> the route is not back yet</span> · ${nameAxis(clock)}</p>`;
}

/** The outages, with some room around them. */
export function windowOver(outages: readonly Interval[]): Interval {
  const fromMs = Math.min(...outages.map((outage) => outage.fromMs));
  const toMs = Math.max(...outages.map((outage) => outage.toMs));
  const roomMs = (toMs - fromMs) / 20;
  return { fromMs: fromMs - roomMs, toMs: toMs + roomMs };
}

function laneOf({ name, writeOutage, writeOutageMs }: RouteOutcome, isOpen: boolean, promotedMs = Infinity): Lane {
  if (!writeOutage) return { name, segments: [] };
  const { fromMs, toMs } = writeOutage;
  const betweenMs = Math.min(toMs, Math.max(fromMs, promotedMs));
  const parts: Segment[] = [
    {
      state: 'down',
      label: isOpen && betweenMs === toMs ? `down for ${formatLength(toMs - fromMs, true)}` : 'down',
      detail: '',
      fromMs,
      toMs: betweenMs,
    },
    {
      state: 'starting',
      label: writeOutageMs === null ? 'never back' : `${isOpen ? 'at least ' : ''}+${duration(toMs - betweenMs)}`,
      detail: 'after the promotion',
      fromMs: betweenMs,
      toMs,
    },
  ];
  return { name, segments: parts.filter((part) => part.toMs > part.fromMs) };
}
