import { ROUTE_LOAD } from '../../core/connection-bounds.js';
import type { HistoryEvent } from '../../history/events.js';

/** Changes of a recorded history that do no harm, and that no verdict may depend on. */

const TIMES = [
  't',
  'startMs',
  'fromMs',
  'firstByteMs',
  'askedMs',
  'notBeforeMs',
  'newestSentMs',
  'openedMs',
  'checkedMs',
  'healthyMs',
];
/** What follows a fault at once, such as the proxy's checks, does not depend on the HA loop. */
const SETTLED_MS = 5000;

/** The history in which the first fault comes `lateMs` later in the leader's HA loop, so that its key expires sooner. */
export function delayFault(events: readonly HistoryEvent[], lateMs: number): HistoryEvent[] {
  const faultMs = events.find((one) => one.kind === 'fault' && one.stage === 'effective')?.t ?? 0;
  const goneMs = events.find((one) => one.kind === 'leader-key' && one.op === 'delete' && one.t > faultMs)?.t ?? 0;
  const [fromMs, toMs] = [faultMs + SETTLED_MS, goneMs - SETTLED_MS];
  const move = (ms: number): number => ms - lateMs * Math.min(1, Math.max(0, (ms - fromMs) / (toMs - fromMs)));
  return events.map((event) => {
    const times = Object.entries(event).filter(([key, ms]) => TIMES.includes(key) && typeof ms === 'number');
    return { ...event, ...Object.fromEntries(times.map(([key, ms]) => [key, move(ms as number)])) };
  });
}

/** The history in which the load has taken the second route, and the small load beside it the first. */
export function swapRoutes(events: readonly HistoryEvent[]): HistoryEvent[] {
  const [config, start] = [events.find((one) => one.kind === 'config'), events.find((one) => one.kind === 'run-start')];
  const [first, second] = [config?.route, config?.routes?.[0]];
  if (!first || !second || !start) throw new Error('this recording has only one route');
  const { writesPerSecond, readsPerSecond = writesPerSecond } = second;
  const { numbersApart } = ROUTE_LOAD;
  const renumber = (number: number): number =>
    number >= 2 * numbersApart ? number : (number + numbersApart) % (2 * numbersApart);
  return events.map((event): HistoryEvent => {
    if (event.kind === 'run-start') return { ...event, load: { ...event.load, writesPerSecond, readsPerSecond } };
    if (event.kind === 'config') return { ...event, route: second, routes: [{ ...first, ...start.load }] };
    if (event.kind === 'final-read' && event.present) {
      const rows = Object.entries(event.present).map(([writer, ranges]) => [renumber(Number(writer)), ranges] as const);
      return { ...event, present: Object.fromEntries(rows) };
    }
    if (event.kind !== 'write' && event.kind !== 'read' && event.kind !== 'skipped' && event.kind !== 'untimed-connect')
      return event;
    const { route, ...rest } = event;
    const moved = route === undefined ? { ...rest, route: first.name } : rest;
    if (moved.kind === 'write') return { ...moved, writer: renumber(moved.writer) };
    return moved.kind === 'read' ? { ...moved, reader: renumber(moved.reader) } : moved;
  });
}
