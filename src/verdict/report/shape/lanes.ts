import type { HistoryEvent, Probe } from '../../../history/events.js';
import { CANNOT_CONNECT_NOW, saysItShutsDown } from '../../../core/sqlstates.js';
import type { Interval } from '../../../core/interval.js';
import { isProxyOf, routeOf } from '../../../history/route.js';
import { byTime } from './event-filter.js';
import { bounded, closeSegments, extend, type Lane, type OpenLane, type Segment } from './segments.js';
import { indexFacts } from '../../measure/events/facts.js';
import { acknowledgedBy, splitBrainOf } from '../../measure/writes/split-brain.js';
import type { StepStage } from '../../../history/step-stage.js';
import { describeFault } from '../../measure/describe-fault.js';

/** Swimlanes of a run: the state of each component over time. */
export interface Lanes {
  faults: Lane[];
  leader: Lane;
  nodes: Lane[];
  /** One lane per server and backend: `5000 patroni1`. */
  proxy: Lane[];
  /** By node: when it acknowledged stale writes. */
  stale: ReadonlyMap<string, readonly Segment[]>;
}

/** A node that was not observed for this long counts as unknown from then on. */
const BLIND_AFTER_MS = 3000;

/** An HTTP answer with the status of another role, as in HAProxy's statistics or its log. */
const NOT_ME = /L7STS|Layer7 wrong status/;

const DRAWN: ReadonlySet<HistoryEvent['kind']> = new Set([
  'run-start',
  'fault',
  'step',
  'leader-key',
  'probe',
  'proxy-server',
]);
const isDrawn = (event: HistoryEvent) => DRAWN.has(event.kind);

/** Stale writes closer than this are drawn as one stretch. */
const JOIN_MS = 1000;

/** Builds the lanes over `window` in one pass; the number of segments per lane is bounded. */
export function lanesOf(events: readonly HistoryEvent[], window: Interval): Lanes {
  const faults = new Map<number | string, OpenLane>();
  const leader: OpenLane = { name: 'leader key', segments: [] };
  const nodes = new Map<string, OpenLane>();
  const proxy = new Map<string, OpenLane>();
  const underWay = new Map<number, StepStage>();
  const route = routeOf(events.find((event) => event.kind === 'config'));
  for (const event of byTime(events.filter(isDrawn))) {
    switch (event.kind) {
      case 'run-start':
        for (const node of event.nodes) if (node.role === 'patroni') laneOf(nodes, node.name, node.name);
        break;
      case 'fault':
        foldFault(laneOf(faults, event.injection, `${describeFault(event)} ${event.node}`), event);
        break;
      case 'step':
        if (event.effect !== 'none') foldStep(laneOf(faults, event.name, event.name), event, underWay);
        break;
      case 'leader-key':
        extend(
          leader,
          event.t,
          event.op === 'put' ? { state: 'held', label: event.holder ?? '?' } : { state: 'none', label: 'none' },
        );
        break;
      case 'probe':
        foldProbe(laneOf(nodes, event.target, event.target), event);
        break;
      case 'proxy-server': {
        // Those of extra routes would be lanes by the dozen.
        if (!isProxyOf(event.proxy, route)) break;
        const server = `${event.port} ${event.server}`;
        // A node that answers the health check with another role is not down.
        const state = event.up ? 'up' : NOT_ME.test(event.detail) ? 'off' : 'down';
        extend(laneOf(proxy, `${event.proxy} ${server}`, server), event.t, {
          state,
          label: event.up ? 'up' : 'down',
          detail: event.detail,
        });
        break;
      }
      default:
    }
  }
  const close = (lane: OpenLane) => bounded(closeSegments(lane, window), window);
  return {
    faults: [...faults.values()].map(close),
    leader: close(leader),
    nodes: [...nodes.values()].map(close),
    proxy: proxyLanes(proxy).map(close),
    stale: staleStretches(events, window),
  };
}

/** Sorted lanes; their names contain the proxy's name if there are several. */
function proxyLanes(lanes: ReadonlyMap<string, OpenLane>): OpenLane[] {
  const entries = [...lanes].sort(([a], [b]) => (a < b ? -1 : 1));
  const proxies = new Set(entries.map(([key]) => key.split(' ')[0]));
  return entries.map(([key, lane]) => (proxies.size > 1 ? { ...lane, name: key } : lane));
}

function laneOf<K>(lanes: Map<K, OpenLane>, key: K, name: string): OpenLane {
  const known = lanes.get(key);
  if (known) return known;
  const lane: OpenLane = { name, segments: [] };
  lanes.set(key, lane);
  return lane;
}

function foldFault(lane: OpenLane, event: Extract<HistoryEvent, { kind: 'fault' }>): void {
  const detail = event.proof ?? '';
  if (event.stage === 'injecting') extend(lane, event.t, { state: 'injecting', label: '', detail });
  else if (event.stage === 'effective')
    extend(lane, event.t, { state: 'effective', label: `${describeFault(event)} ${event.node}`, detail });
  else if (event.stage === 'healing') extend(lane, event.t, { state: 'healing', label: '', detail });
  else if (event.stage === 'healed' || event.stage === 'failed')
    extend(lane, event.t, { state: 'gone', label: '', detail });
}

/** Steps of one kind share a lane, which shows the newest that is under way. */
function foldStep(lane: OpenLane, event: StepStage, underWay: Map<number, StepStage>): void {
  if (event.stage === 'began') underWay.set(event.action, event);
  else underWay.delete(event.action);
  const shown = [...underWay.values()].findLast(({ name }) => name === event.name);
  extend(lane, event.t, { state: shown ? 'effective' : 'gone', label: shown?.label ?? '', detail: shown?.node ?? '' });
}

function foldProbe(lane: OpenLane, event: Probe): void {
  const last = lane.segments.at(-1);
  if (last && lane.lastSeenMs !== undefined && event.startMs - lane.lastSeenMs > BLIND_AFTER_MS) {
    extend(lane, lane.lastSeenMs, { state: 'unknown', label: 'not observed' });
  }
  lane.lastSeenMs = event.t;
  if (event.outcome !== 'ok') {
    const isStopping = saysItShutsDown(event);
    const starting = event.code === CANNOT_CONNECT_NOW && !isStopping;
    const detail = event.message ?? event.code ?? '';
    extend(lane, event.t, {
      state: starting ? 'starting' : 'down',
      label: isStopping ? 'stopping' : starting ? 'starting' : 'down',
      detail,
    });
    return;
  }
  if (event.inRecovery === undefined) {
    extend(lane, event.t, { state: 'unknown', label: 'unknown' });
    return;
  }
  const state = event.inRecovery ? 'replica' : 'primary';
  // A replica without a stream does not report its timeline; it is still on the last known one.
  const isCutOff = event.inRecovery && event.timeline === undefined;
  lane.timeline = isCutOff && last?.state === 'replica' ? lane.timeline : event.timeline;
  const timeline = lane.timeline === undefined ? '' : ` TL ${lane.timeline}`;
  extend(lane, event.t, { state, label: `${state}${timeline}${isCutOff ? ', no stream' : ''}` });
}

/** When each node acknowledged stale writes. */
export function staleStretches(events: readonly HistoryEvent[], window: Interval): Map<string, Segment[]> {
  const byNode = new Map<string, Segment[]>();
  // The rates of the load have no bearing on which writes are stale.
  const facts = indexFacts(events, { writesPerSecond: 0, readsPerSecond: 0 });
  for (const ack of splitBrainOf(facts).all.stale) {
    const node = acknowledgedBy(ack) ?? 'unknown node';
    const stretches = byNode.get(node) ?? [];
    byNode.set(node, stretches);
    const last = stretches.at(-1);
    if (last && ack.startMs - last.toMs < JOIN_MS) last.toMs = Math.max(last.toMs, ack.t);
    else
      stretches.push({
        fromMs: ack.startMs,
        toMs: ack.t,
        state: 'stale',
        label: 'acknowledged stale writes',
        detail: `timeline ${ack.timeline}`,
      });
  }
  return new Map([...byNode].map(([node, segments]) => [node, bounded({ name: node, segments }, window).segments]));
}
