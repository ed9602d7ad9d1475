import { setMaxListeners } from 'node:events';
import { messageOf } from '../../core/errors.js';
import type { Random } from '../../core/random.js';
import { sleep } from '../../core/wait.js';
import { dial, type RouteTarget } from './dial.js';
import type { Session } from './session.js';

export interface SurgeSize {
  sessions: number;
  queriesPerSecond: number;
  port: 'write' | 'read';
  walKilobytes?: number | undefined;
}

interface SurgeCounts {
  /** The most that were open at one time. */
  mostSessions: number;
  answered: number;
  /** Connections and queries. */
  failed: number;
  lastError: string;
}

export interface Surge {
  /** Every session has made its first attempt to connect. */
  started: Promise<unknown>;
  stop: () => Promise<SurgeCounts>;
}

/** Between the first attempts of two sessions. All logins at once would stall the observers of this thread. */
const RAMP_MS = 10;
const RECONNECT_MS = 1000;

/** The write needs no table, yet its commit is flushed and waits for synchronous standbys. */
const writeOf = (bytes: number): string =>
  `SELECT pg_logical_emit_message(true, 'patroni-chaos', repeat('x', ${bytes}))`;

/** Starts sessions beside the load. They are counted, and are no part of the ledger. */
export function startSurge(
  target: RouteTarget,
  { sessions, queriesPerSecond, port, walKilobytes }: SurgeSize,
  options: { signal: AbortSignal; random: Random },
): Surge {
  const counts: SurgeCounts = { mostSessions: 0, answered: 0, failed: 0, lastError: '' };
  const text = port === 'read' ? 'SELECT 1' : writeOf(walKilobytes === undefined ? 100 : walKilobytes * 1024);
  const open = new Set<Session>();
  const stopped = new AbortController();
  const signal = AbortSignal.any([options.signal, stopped.signal]);
  setMaxListeners(0, signal);
  const pause = (ms: number): Promise<void> => sleep(Math.max(0, ms), signal).catch(() => undefined);
  const countFailure = (error: unknown): null => {
    if (!signal.aborted) Object.assign(counts, { failed: counts.failed + 1, lastError: messageOf(error) });
    return null;
  };
  const connect = async (afterMs: number): Promise<Session | null> => {
    await pause(afterMs);
    return signal.aborted ? null : dial(target, { ...options, signal }).catch(countFailure);
  };
  const intervalMs = (1000 * sessions) / queriesPerSecond;
  const use = async (session: Session, index: number): Promise<void> => {
    counts.mostSessions = Math.max(counts.mostSessions, open.add(session).size);
    let dueMs = performance.now() + (intervalMs * (index + 1)) / sessions;
    while (session.usable && !signal.aborted) {
      if (performance.now() >= dueMs) {
        await session.query({ text, values: [] });
        counts.answered += 1;
        dueMs = Math.max(dueMs + intervalMs, performance.now());
      }
      await pause(Math.min(RECONNECT_MS, dueMs - performance.now()));
    }
  };
  const firsts = Array.from({ length: sessions }, (_, index) => connect(index * RAMP_MS));
  const clients = firsts.map(async (first, index) => {
    for (let session = await first; session || !signal.aborted; session = await connect(RECONNECT_MS)) {
      if (!session) continue;
      await use(session, index).catch(countFailure);
      open.delete(session);
      session.drop();
    }
  });
  const stop = async (): Promise<SurgeCounts> => {
    stopped.abort();
    for (const session of open) session.drop();
    await Promise.all(clients);
    return counts;
  };
  return { started: Promise.all(firsts), stop };
}
