import type { NewEvent, Write } from '../../history/events.js';
import { findMin } from '../../core/extremes.js';

type NewWrite = Extract<NewEvent, { kind: 'write' }>;

/** A gap between two acknowledged writes is the pace and its jitter up to this many intervals. */
const PACE_INTERVALS = 2;

/**
 * Dates the end of the service before each gap without an acknowledged write: when an idle session was closed, which a
 * server that dies does at once. Without that it lies between the last acknowledgement and the beginning of the next
 * attempt, and the middle is taken.
 */
export function withServiceEnds(events: readonly NewEvent[], intervalMs: number): NewEvent[] {
  const writes = events.filter((event) => event.kind === 'write');
  const ends = new Map<NewEvent, Pick<Write, 'servedUntilMs'>>();
  for (const writer of new Set(writes.map((write) => write.writer))) {
    const own = writes.filter((write) => write.writer === writer);
    const acks = own.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.t - b.t);
    for (const [index, last] of acks.entries()) {
      const backMs = acks[index + 1]?.t ?? Number.POSITIVE_INFINITY;
      if (backMs - last.t <= PACE_INTERVALS * intervalMs) continue;
      const lostMs = firstLoss(events, last);
      const missedMs = nextStart(own, last, lostMs);
      if (Number.isFinite(lostMs) && lostMs <= missedMs) ends.set(last, { servedUntilMs: lostMs });
      else if (missedMs < backMs) ends.set(last, { servedUntilMs: (last.t + missedMs) / 2 });
    }
  }
  return events.map((event) => ({ ...event, ...ends.get(event) }));
}

/** From when on the next attempt after this one's answer was not served. */
function nextStart(writes: readonly NewWrite[], { t }: NewWrite, lostMs: number): number {
  return findMin(writes.filter(({ startMs }) => startMs > t).map((write) => refusedFrom(write, lostMs)));
}

/** What a client sees of a session that its server ends. */
const CUT_OFF: readonly string[] = ['CLOSED', 'ECONNRESET', '57P01'];
/** A statement that waited for longer had no server already: a proxy ends such sessions after some seconds. */
const AT_WORK_MS = 250;

/**
 * From when on a failed attempt shows that its server is gone. That is its beginning, unless the server was at work on
 * it: then it was there until it ended the session. Or until `lostMs`, when it closed an idle one in the meantime.
 */
export function refusedFrom(attempt: Pick<NewWrite, 'startMs' | 't' | 'stage' | 'code'>, lostMs: number): number {
  const { startMs, t, stage, code = '' } = attempt;
  if (lostMs > startMs && lostMs < Math.min(t, startMs + AT_WORK_MS)) return lostMs;
  const isCutOff = stage === 'execute' && CUT_OFF.includes(code) && t - startMs < AT_WORK_MS;
  return isCutOff ? t : startMs;
}

/** When the next session of the same writer was closed. */
function firstLoss(events: readonly NewEvent[], { t, writer }: NewWrite): number {
  const lost = events.filter((event) => event.kind === 'session-lost' && event.writer === writer && event.t > t);
  return findMin(lost.map((event) => event.t));
}
