import { formatDuration, plural } from '../../../core/units.js';
import type { Analysis } from '../analysis.js';

interface Ack {
  startMs: number;
  t: number;
}

/**
 * The longest span of acknowledgements that one failure has cost a client or a route, which is what an RPO limits.
 * `lost` is a part of `acks`, and both are in order of time.
 */
export function measureLossSpanMs(acks: readonly Ack[], lost: readonly Ack[], analysis: Analysis): number {
  const isLost = new Set(lost);
  const failuresMs = [
    ...analysis.injections.map(({ beganMs }) => beganMs),
    ...analysis.failovers.flatMap(({ milestones }) => milestones.T4?.atMs ?? []),
  ];
  // Two losses are of different failures if a write was kept after the first failure, and before the second loss.
  const areApart = (earlier: Ack, later: Ack): boolean => {
    const failureMs = Math.min(...failuresMs.filter((ms) => ms > earlier.t));
    return (
      failureMs < later.t && acks.some((ack) => ack.startMs > failureMs && ack.t < later.startMs && !isLost.has(ack))
    );
  };
  let longestMs = 0;
  let first: Ack | undefined;
  let previous: Ack | undefined;
  for (const ack of lost) {
    if (!first || (previous && areApart(previous, ack))) first = ack;
    longestMs = Math.max(longestMs, ack.t - first.t);
    previous = ack;
  }
  return longestMs;
}

/** "27 writes, over 5.20 s". */
export function formatLossSpan(count: number, spanMs: number): string {
  return count < 2 ? String(count) : `${plural(count, 'write')}, over ${formatDuration(spanMs)}`;
}
