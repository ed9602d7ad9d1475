import type { EffectiveConfig } from '../../history/events.js';

type Timers = Pick<EffectiveConfig['patroni'], 'loopWaitMs' | 'statusIntervalMs' | 'choosesStandby'>;

/** PostgreSQL's default wal_receiver_status_interval. */
const STATUS_INTERVAL_MS = 10_000;
/** A new primary writes a snapshot of its transactions to the WAL this long after its promotion (bgwriter.c). */
const SNAPSHOT_MS = 15_000;
/** What a standby takes on an idle machine to stop, rewind and stream again, besides a cycle of its HA loop. */
const REWIND_MS = 2500;

/** Estimates how long after the promotion commits can wait for a standby that has to rewind. */
export function estimateRewindWaitMs(timers: Timers): number {
  const streamsMs = timers.loopWaitMs + REWIND_MS;
  return streamsMs + findReplyWaitMs(streamsMs, timers);
}

/**
 * How long commits can go on waiting for a standby that streams again, `streamsMs` after the promotion. In about half of
 * all runs they return at once. In the others no new WAL is written, since every session waits, and they return only
 * with the leader's second cycle of the HA loop or with that snapshot. The standby's next status ends any longer wait.
 */
export function findReplyWaitMs(
  streamsMs: number,
  { loopWaitMs, statusIntervalMs = STATUS_INTERVAL_MS, choosesStandby }: Timers,
): number {
  // Patroni writes WAL when it names the standby, and that wait is a timer of its own.
  if (choosesStandby) return 0;
  const snapshotMs = streamsMs < SNAPSHOT_MS ? SNAPSHOT_MS - streamsMs : Infinity;
  // 0 turns the status off.
  return Math.min(2 * loopWaitMs, snapshotMs, statusIntervalMs || Infinity);
}
