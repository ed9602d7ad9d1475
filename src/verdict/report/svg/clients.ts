import type { ClientOutcome } from '../../judge/routes/clients.js';
import type { RunResult } from '../../judge/run-result.js';
import { duration, moment } from '../format.js';
import { markup, NOTHING, type Markup } from '../html/escape.js';
import { laneRow } from '../html/parts.js';
import type { Lane, Segment } from '../shape/segments.js';
import { ticksOf } from '../shape/window.js';
import { describeLane, ribbon, tickLabels, type Axis } from './lane.js';
import { windowOver } from './routes.js';

/** The outages of every client on one axis. Nothing where no client had one. */
export function clientsPicture({ clients = [], faults }: RunResult): Markup {
  const measured = clients.filter(({ state }) => state !== 'broken');
  const outages = measured.flatMap((client) => client.outages);
  if (outages.length === 0) return NOTHING;
  const window = windowOver(outages);
  const lines = faults
    .flatMap(({ effectiveAtMs }) => effectiveAtMs ?? [])
    .filter((atMs) => atMs >= window.fromMs && atMs <= window.toMs)
    .map((atMs) => ({ atMs, kind: 'fault', title: `a fault at ${moment(atMs)}` }));
  const axis: Axis = { ...window, shades: [], ticks: ticksOf(window, 9), lines };
  const rows = measured.map(laneOf).map((lane) => laneRow(lane.name, ribbon(lane, axis), describeLane(lane)));
  return markup`<div class="lanes timeline">${rows}${laneRow('', tickLabels(axis, 'seconds since the run began'))}</div>
<p class="legend"><span class="item"><span class="key down"></span> the cluster is down</span>
<span class="item"><span class="key starting"></span> only the client is down</span></p>`;
}

function laneOf({ name, outages, excess }: ClientOutcome): Lane {
  const segments = outages.flatMap((outage) => {
    const own = excess.filter(({ fromMs, toMs }) => fromMs >= outage.fromMs && toMs <= outage.toMs);
    // The parts between these edges are in turn the cluster's and the client's own.
    const edges = [outage.fromMs, ...own.flatMap(({ fromMs, toMs }) => [fromMs, toMs])];
    return edges.map((fromMs, index): Segment => {
      const toMs = edges[index + 1] ?? outage.toMs;
      if (index % 2 === 0) return { state: 'down', label: 'down', detail: '', fromMs, toMs };
      const label = outage.isOpen && toMs === outage.toMs ? 'not recovered' : `+${duration(toMs - fromMs)}`;
      return { state: 'starting', label, detail: 'while the cluster took writes', fromMs, toMs };
    });
  });
  return { name, segments: segments.filter(({ fromMs, toMs }) => toMs > fromMs) };
}
