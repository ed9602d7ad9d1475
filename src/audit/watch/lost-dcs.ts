import type { EffectiveConfig, NewEvent } from '../../history/events.js';

/** A cycle may take this much longer than loop_wait: Patroni waits 2 s for a member that does not answer. */
const LONG_CYCLE_MS = 2000;
/** Twice what the bounds of a switchover allow from the shutdown to the deletion of the key. */
const GIVES_BACK_WITHIN_MS = 5000;

interface LostKey {
  leader: string;
  lostMs: number;
  /** When its PostgreSQL was shut down, unless a switchover is known to be the reason. */
  shutdownMs: number | null;
  settings: EffectiveConfig['patroni'];
}

/**
 * Whether a leader whose Patroni went on answering lost its key for lack of the DCS. It then shuts PostgreSQL down as
 * in a switchover, but keeps the key and starts a replica at once (ha.py, demote, mode offline).
 */
export function lostItsDcs(events: readonly NewEvent[], { leader, lostMs, shutdownMs, settings }: LostKey): boolean {
  const [unseenMs] = events.flatMap((event) =>
    event.kind === 'member' && event.node === leader && event.t >= lostMs && event.t < lostMs + settings.ttlMs
      ? (event.dcsUnseenMs ?? [])
      : [],
  );
  if (unseenMs !== undefined && unseenMs > settings.loopWaitMs + LONG_CYCLE_MS) return true;
  const answers = events.flatMap((event) =>
    event.kind === 'probe' && event.target === leader && event.outcome === 'ok' ? event : [],
  );
  // Patroni may give up only after ttl. It never gives the key back while its primary runs.
  const isPrimaryWithoutKey = answers.some(
    ({ startMs, inRecovery }) => !inRecovery && startMs > lostMs && startMs < lostMs + LONG_CYCLE_MS,
  );
  if (isPrimaryWithoutKey && (unseenMs ?? 0) > LONG_CYCLE_MS) return true;
  if (shutdownMs === null) return false;
  // This also tells a DCS that came back a moment too late.
  if (answers.some(({ t, inRecovery }) => inRecovery && t > shutdownMs && t < lostMs)) return true;
  // In a switchover with a slow shutdown the key stays long too, but Patroni goes on reading the DCS.
  const heldMs = lostMs - shutdownMs;
  return heldMs > GIVES_BACK_WITHIN_MS && (unseenMs === undefined || unseenMs > heldMs);
}
