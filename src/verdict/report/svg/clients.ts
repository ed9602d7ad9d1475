import type { ClientOutcome } from '../../measure/routes/clients.js';
import type { HistoryEvent } from '../../../history/events.js';
import type { RunResult } from '../../explain/run-result.js';
import { duration } from '../format.js';
import { findClock, formatMoment, nameAxis } from '../clock.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { laneRow } from '../html/parts.js';
import type { Segment } from '../shape/segments.js';
import { ticksOf } from '../shape/window.js';
import { describeLane, ribbon, tickLabels, type Axis } from './lane.js';
import { windowOver } from './routes.js';
import type { Interval } from '../../../core/interval.js';
import { findClientEnd } from '../../explain/outage-end.js';

/** Every client on one axis, for all the time that they were watched: outages, failed requests and lost writes. */
export function clientsPicture(result: RunResult, events: readonly HistoryEvent[]): Markup {
  const { clients = [], faults } = result;
  const writes = Map.groupBy(
    events.filter((event) => event.kind === 'client-write'),
    ({ client }) => client,
  );
  const watched = clients.flatMap((client) => {
    const own = writes.get(client.name) ?? [];
    const [first, last] = [own[0], own.at(-1)];
    if (!first || !last) return [];
    return { client, own, fromMs: first.startMs, toMs: Math.max(last.t, client.outages.at(-1)?.toMs ?? 0) };
  });
  if (watched.length === 0) return NOTHING;
  const clock = findClock(result);
  const window = windowOver(watched);
  const lines = faults
    .flatMap(({ effectiveAtMs }) => effectiveAtMs ?? [])
    .filter((atMs) => atMs >= window.fromMs && atMs <= window.toMs)
    .map((atMs) => ({ atMs, kind: 'fault', title: `a fault at ${formatMoment(atMs, clock)}` }));
  const axis: Axis = { ...window, shades: [], clock, ticks: ticksOf(window, 9, clock.zeroMs), lines };
  const rows = watched.map(({ client, own, fromMs, toMs }) => {
    const up: Segment = { state: 'up', label: '', detail: '', fromMs, toMs };
    const lane = {
      name: client.name,
      segments: [up, ...listOutageSegments(client, findClientEnd(result, client.name) !== undefined)],
    };
    const failedAtMs = own.filter(({ outcome }) => outcome === 'rejected' || outcome === 'indeterminate');
    const marks = [
      ...mergeMarks(
        failedAtMs.map(({ t }) => t),
        'failed',
        window,
      ),
      ...mergeMarks(client.lostAtMs ?? [], 'lost', window),
    ];
    return laneRow(
      lane.name,
      ribbon(lane, axis, marks),
      describeLane({ ...lane, segments: [...lane.segments, ...marks] }, clock),
    );
  });
  const keys = LEGEND.map(
    ([state, text]) => markup`<span class="item"><span class="key ${state}"></span> ${text}</span> `,
  );
  return markup`<div class="lanes timeline">${rows}${laneRow('', tickLabels(axis, nameAxis(clock)))}</div>
<p class="legend">${keys}· ${nameAxis(clock)}</p>`;
}

const LEGEND = [
  ['up', 'up'],
  ['down', 'the cluster is down'],
  ['starting', 'down although the cluster takes writes'],
  ['failed', 'failed requests'],
  ['lost', 'lost writes'],
] as const;

/** Marks closer than this share of the axis are one, so that their number is bounded. */
const CLOSE_SHARE = 0.01;

function mergeMarks(timesMs: readonly number[], state: 'failed' | 'lost', { fromMs, toMs }: Interval): Segment[] {
  const marks: Segment[] = [];
  for (const atMs of timesMs) {
    const last = marks.at(-1);
    if (last && atMs - last.toMs < (toMs - fromMs) * CLOSE_SHARE) last.toMs = atMs;
    else
      marks.push({
        state,
        label: state === 'lost' ? 'lost writes' : 'failed requests',
        detail: '',
        fromMs: atMs,
        toMs: atMs,
      });
  }
  return marks;
}

function listOutageSegments({ outages, excess }: ClientOutcome, isOpen: boolean): Segment[] {
  const segments = outages.flatMap((outage) => {
    const own = excess.filter(({ fromMs, toMs }) => fromMs >= outage.fromMs && toMs <= outage.toMs);
    // The parts between these edges are in turn the cluster's and the client's own.
    const edges = [outage.fromMs, ...own.flatMap(({ fromMs, toMs }) => [fromMs, toMs])];
    return edges.map((fromMs, index): Segment => {
      const toMs = edges[index + 1] ?? outage.toMs;
      if (index % 2 === 0) return { state: 'down', label: 'down', detail: '', fromMs, toMs };
      const isLast = toMs === outage.toMs;
      const added = `${isOpen && isLast ? 'at least ' : ''}+${duration(toMs - fromMs)}`;
      const label = outage.isOpen && isLast ? 'not recovered' : added;
      return { state: 'starting', label, detail: 'while the cluster took writes', fromMs, toMs };
    });
  });
  return segments.filter(({ fromMs, toMs }) => toMs > fromMs);
}
