import { findMax } from '../core/extremes.js';
import type { HistoryEvent, ProxyServer, RunStart, Write } from './events.js';
import { DEFAULT_ROUTE } from './route.js';

/** An event of any release. */
export type StoredEvent =
  | Exclude<HistoryEvent, RunStart | ProxyServer>
  | (RunStart & { aheadMs?: number })
  | (Omit<ProxyServer, 'port'> & { port?: string });

/** Gives the events of a stored history today's shape, and leaves those of today as they are. */
export function upgradeHistory(stored: readonly StoredEvent[]): HistoryEvent[] {
  const events = stored.map(upgradeEvent);
  const unserved = new Set(groupWritesByRoute(events).flatMap(listUnservedWrites));
  return events.map((event) =>
    event.kind === 'write' && unserved.has(event) ? { ...event, isUnserved: true } : event,
  );
}

const STOPPED = /^(ran until its heal|timeout)(:|$)/;

function upgradeEvent(event: StoredEvent): HistoryEvent {
  if (event.kind === 'fault') return { ...event, target: upgradeTarget(event.target) };
  // 0.1.0 had one route, and did not record it.
  if (event.kind === 'config') return { ...event, route: event.route ?? DEFAULT_ROUTE };
  if (event.kind === 'proxy-server')
    return { ...event, port: event.port ?? DEFAULT_ROUTE[event.backend === 'postgres_rw' ? 'write' : 'read'] };
  // Up to 0.15.0, only its outcome told that we had stopped a step.
  if (event.kind === 'step' && event.stage === 'ended' && (event.name === 'surge' || STOPPED.test(event.outcome ?? '')))
    return { sinceMs: event.t, ...event };
  if (event.kind !== 'run-start') return event;
  // A stack could once be brought up ahead of its run.
  const { aheadMs, ...start } = event;
  return aheadMs !== undefined || start.isReused === true ? { ...start, wasUp: true } : start;
}

/** The roles from when etcd was the only DCS. */
const FORMER_ROLES = new Map([
  ['etcd-leader', 'dcs-leader'],
  ['etcd-follower', 'dcs-follower'],
  ['etcd-majority', 'dcs-majority'],
  ['all-etcd', 'all-dcs'],
]);

/** Returns a target, or a list of targets with commas between them, with today's names of the roles. */
export function upgradeTarget(target: string): string {
  return target.replace(/(?<=^|,)(\s*)([a-z-]+)(?=\s*(?:,|$))/g, (whole, space: string, name: string) => {
    const role = FORMER_ROLES.get(name);
    return role === undefined ? whole : space + role;
  });
}

/** The writes of each route that has probes of single hosts, in order of time. */
function groupWritesByRoute(events: readonly HistoryEvent[]): Write[][] {
  const writes = events.filter((event) => event.kind === 'write');
  const routes = new Set(writes.filter(({ host }) => host !== undefined).map(({ route }) => route));
  return [...routes].map((name) => writes.filter(({ route }) => route === name).sort((a, b) => a.t - b.t));
}

/** Probes of one outage reach their hosts within this time of each other. */
const TOGETHER_MS = 500;
/** A write that waits for longer hangs. */
const HUNG_MS = 1000;

/**
 * Probes once asked each host of a list by itself, and the load then kept their session. A client stops at the first
 * host that lets it in. While a commit hangs there, a later host serves nobody, until a new session gets to it.
 */
function listUnservedWrites(writes: readonly Write[]): Write[] {
  const hung = writes.filter(
    ({ host, stage, t, startMs }) => host !== undefined && stage === 'execute' && t - startMs > HUNG_MS,
  );
  const acks = writes.filter(({ outcome, localOnly }) => outcome === 'ok' && localOnly !== true);
  let pastUntilMs = Number.NEGATIVE_INFINITY;
  return acks.filter((ack) => {
    if (ack.host === undefined && ack.firstByteMs !== undefined) pastUntilMs = Number.NEGATIVE_INFINITY;
    // The probes are numbered in the order of the list.
    const isBefore = ({ writer, startMs, t }: Write): boolean =>
      writer < ack.writer && startMs < ack.t + TOGETHER_MS && t > ack.t + HUNG_MS;
    if (ack.host !== undefined) pastUntilMs = findMax([pastUntilMs, ...hung.filter(isBefore).map(({ t }) => t)]);
    return ack.t < pastUntilMs;
  });
}
