import * as fc from 'fast-check';
import { NumberRanges } from '../../../core/number-ranges.js';
import type { HistoryEvent } from '../../../history/events.js';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import {
  CLIENTS,
  listRequests,
  loadRecording,
  RECORDINGS,
  removeRows,
  type ClientName,
  type RecordingName,
  type Sender,
} from '../recordings.js';

/** `unchecked`: a service without a `stored` query. */
export type Role = 'stored' | 'unchecked' | 'driver' | 'absent';

/** A variation of a recorded run, none of which does any harm. */
export interface Setup {
  recording: RecordingName;
  roles: Record<ClientName, Role>;
  /** These send only every second request. */
  slowed: Sender[];
  /** `worst case`: a built-in scenario with a limit. `built-in`: the same on a user's configuration. Absent: the user's own. */
  kind?: 'worst case' | 'built-in' | undefined;
}

export interface Limits {
  rtoMs?: number | undefined;
  rpoMs?: number | undefined;
  /** The scenario's `readOutage`. */
  readsMs?: number | undefined;
}

/** A part of a history, as shares of its length, in which the machine has no idle core and the harness is late. */
export interface Load {
  from: number;
  to: number;
  lateMs: number;
}

const role = fc.constantFrom<Role>('stored', 'unchecked', 'driver', 'absent');
export const share: fc.Arbitrary<number> = fc.oneof(
  { arbitrary: fc.constantFrom(0, 1), weight: 1 },
  { arbitrary: fc.noBias(fc.nat(1000)).map((thousandths) => thousandths / 1000), weight: 3 },
);
export const setups: fc.Arbitrary<Setup> = fc.record({
  recording: fc.constantFrom(...RECORDINGS),
  roles: fc.record({ shop: role, blog: role, wiki: role }),
  slowed: fc.subarray<Sender>(['haproxy', 'libpq', ...CLIENTS]),
  kind: fc.constantFrom(undefined, 'worst case', 'built-in'),
});
export const loads: fc.Arbitrary<Load> = fc
  .tuple(share, share, fc.constantFrom(0, 0, 400))
  .map(([a, b, lateMs]) => ({ from: Math.min(a, b), to: Math.max(a, b), lateMs }));

export const IDLE: Load = { from: 0, to: 0, lateMs: 0 };
export const SATURATED: Load = { from: 0, to: 1, lateMs: 0 };

const histories = new Map<string, readonly HistoryEvent[]>();

/** The recorded history at the rates of the setup. */
export function buildHistory({ recording, slowed }: Setup): readonly HistoryEvent[] {
  const key = [recording, ...slowed].join();
  const events = histories.get(key) ?? slowed.reduce(halveRate, loadRecording(recording).events);
  histories.set(key, events);
  return events;
}

/** Judges a history as `run` does, with the clients in the roles of the setup. */
export function judgeRun(setup: Setup, events: readonly HistoryEvent[], limits: Limits, load = IDLE): RunResult {
  const { scenario } = loadRecording(setup.recording);
  const { rtoMs, rpoMs, readsMs } = limits;
  const expect = { ...scenario.expect, ...(readsMs !== undefined && { readOutage: `<= ${Math.ceil(readsMs)}ms` }) };
  const userOptions = { ...(rtoMs !== undefined && { rtoMs }), ...(rpoMs !== undefined && { rpoMs }) };
  const cast = CLIENTS.reduce((all, client) => castClient(all, client, setup.roles[client]), events);
  const kind = { isWorstCase: setup.kind && true, isBuiltIn: setup.kind === 'built-in' || undefined };
  return judge(scenarioSchema.parse({ ...scenario, expect, userOptions, ...kind }), setLoad(cast, load));
}

/** Replaces what the recording says about its machine. */
export function setLoad(events: readonly HistoryEvent[], { from, to, lateMs }: Load): HistoryEvent[] {
  const endMs = events.reduce((last, { t }) => Math.max(last, t), 0);
  return events.map((event) => {
    if (event.kind !== 'machine' && event.kind !== 'loop-delay') return event;
    const isBusy = event.t > from * endMs && event.t <= to * endMs;
    const delayMs = isBusy ? lateMs : 0;
    if (event.kind === 'loop-delay') return { ...event, maxMs: delayMs, p99Ms: delayMs };
    const { id, kind, t, unc, src, periodMs } = event;
    return { id, kind, t, unc, src, periodMs, idleShare: isBusy ? 0 : 0.6, cpuStalledShare: isBusy ? 0.95 : 0.1 };
  });
}

function halveRate(events: readonly HistoryEvent[], sender: Sender): readonly HistoryEvent[] {
  const requests = listRequests(events, sender).sort((a, b) => a.startMs - b.startMs);
  const unsent = requests.filter((_request, index) => index % 2 === 1);
  const ids = new Set(unsent.map(({ id }) => id));
  const sent = removeRows(events, unsent).filter(({ id }) => !ids.has(id));
  return sent.map((event) => {
    if (event.kind === 'run-start' && sender === 'haproxy')
      return { ...event, load: { ...event.load, writesPerSecond: event.load.writesPerSecond / 2 } };
    if (event.kind === 'config' && event.routes && sender === 'libpq')
      return { ...event, routes: event.routes.map((one) => ({ ...one, writesPerSecond: one.writesPerSecond / 2 })) };
    // A real run would have gone on until the proof was complete.
    if (event.kind === 'client-start' && event.service && event.client === sender)
      return { ...event, service: { ...event.service, proofRequests: 50 } };
    return event;
  });
}

function castClient(events: readonly HistoryEvent[], client: ClientName, as: Role): readonly HistoryEvent[] {
  if (as === 'stored') return events;
  const isOwn = (event: HistoryEvent): boolean => 'client' in event && event.client === client;
  if (as === 'absent') return events.filter((event) => !isOwn(event));
  const start = events.filter(isOwn).find((event) => event.kind === 'client-start');
  const read = events.filter(isOwn).find((event) => event.kind === 'client-read');
  if (!start?.service || !read?.present) throw new Error(`the recording lacks the service ${client}`);
  const { service, ...ofDriver } = start;
  const rows = new NumberRanges(read.present.map((id) => [id, id])).ranges as [number, number][];
  const unread = events.filter((event) => event !== read);
  return unread.map((event): HistoryEvent => {
    if (event === start) return as === 'driver' ? ofDriver : { ...start, service: { ...service, checksData: false } };
    if (event.kind !== 'final-read' || as !== 'driver') return event;
    return { ...event, present: { ...event.present, [start.writer]: rows } };
  });
}
