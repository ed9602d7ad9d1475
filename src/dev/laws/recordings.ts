import { NumberRanges } from '../../core/number-ranges.js';
import type { ClientWrite } from '../../history/client.js';
import type { HistoryEvent, Read, Write } from '../../history/events.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { readStoredRun } from '../histories/stored-run.js';

/** A real run with two routes and three sound services, each of which has a `stored` query. */
export interface Recording {
  scenario: ScenarioInput;
  events: readonly HistoryEvent[];
}

export const RECORDINGS = ['one-fault', 'two-faults'] as const;
export type RecordingName = (typeof RECORDINGS)[number];

/** `blog` takes 250 ms for a request, so it always has one under way. */
export const CLIENTS = ['shop', 'blog', 'wiki'] as const;
export const ROUTES = ['haproxy', 'libpq'] as const;
export const READ_PORTS = ['haproxy reads', 'libpq reads'] as const;
export type ClientName = (typeof CLIENTS)[number];
/** Whose requests are meant: those of a client, or the writes or reads of a route. */
export type Sender = ClientName | (typeof ROUTES)[number] | (typeof READ_PORTS)[number];
export type Request = Write | Read | ClientWrite;

const loaded = new Map<string, Recording>();

export function loadRecording(name: string): Recording {
  const known = loaded.get(name);
  if (known) return known;
  const recording = readStoredRun(`../laws/recordings/${name}`);
  loaded.set(name, recording);
  return recording;
}

export function isClient(sender: Sender): sender is ClientName {
  return CLIENTS.some((name) => name === sender);
}

export function isRequest(event: HistoryEvent): event is Request {
  return event.kind === 'write' || event.kind === 'read' || event.kind === 'client-write';
}

function nameSender(request: Request): Sender {
  if (request.kind === 'client-write') return request.client as ClientName;
  const [ofLoad, other] = request.kind === 'write' ? ROUTES : READ_PORTS;
  return request.route === undefined ? ofLoad : other;
}

/** The requests of one sender, in order of their end, without the attempts that the load itself called off. */
export function listRequests(events: readonly HistoryEvent[], sender: Sender): Request[] {
  const own = events.filter((event) => isRequest(event) && event.code !== 'ABANDONED' && nameSender(event) === sender);
  return (own as Request[]).sort((a, b) => a.t - b.t);
}

/** The history in which no node and no `stored` query has the rows of these requests at the end. */
export function removeRows(events: readonly HistoryEvent[], requests: readonly Request[]): HistoryEvent[] {
  const idsOfClients = new Set<number>();
  const byWriter = new Map<string, NumberRanges>();
  for (const request of requests) {
    if (request.kind === 'client-write') idsOfClients.add(request.seq);
    if (request.kind !== 'write') continue;
    const removed = byWriter.get(String(request.writer)) ?? new NumberRanges();
    removed.add(request.seq);
    byWriter.set(String(request.writer), removed);
  }
  return events.map((event) => {
    if (event.kind === 'client-read')
      return { ...event, present: (event.present ?? []).filter((id) => !idsOfClients.has(id)) };
    if (event.kind !== 'final-read') return event;
    const present: Record<string, [number, number][]> = {};
    for (const [writer, ranges] of Object.entries(event.present ?? {})) {
      const left = new NumberRanges(ranges).without(byWriter.get(writer) ?? new NumberRanges());
      present[writer] = left.ranges.map(([first, last]) => [first, last]);
    }
    return { ...event, present };
  });
}

/** The history with further events, which get the next ids. */
export function appendEvents(events: readonly HistoryEvent[], added: readonly object[]): HistoryEvent[] {
  const lastId = events.reduce((most, { id }) => Math.max(most, id), 0);
  const numbered = added.map((event, index) => ({ ...event, id: lastId + 1 + index }) as HistoryEvent);
  return [...events, ...numbered];
}
