import type { Read, Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { countAttempts } from '../outage/outage.js';
import { lowerBound } from '../../../core/sorted.js';
import type { ReadCounts } from '../results.js';

/** Tolerance for sent times, which are stored in whole microseconds. */
const ROUNDING_MS = 0.001;

/** A read is stale if it misses a write that had been acknowledged for longer than this. */
export const STALE_MS = 1000;

/** Whether the session had none: `watch` only writes. Then reads are no question. */
export function hadNoReaders({ start }: Pick<Facts, 'start'>): boolean {
  return start?.load.readsPerSecond === 0;
}

/**
 * Whether reads have a route of their own, which leads to replicas. Without one they go where writes go. Only the time
 * before the first fault tells, since a demoted leader answers as a replica does.
 */
export function hasReadRoute({ reads, firstFaultMs }: Pick<Facts, 'reads' | 'firstFaultMs'>): boolean {
  return reads.some(({ inRecovery, t }) => inRecovery === true && t < (firstFaultMs ?? Infinity));
}

/**
 * The counts of the reads and their worst staleness. A read's staleness is how long the first write that it did not see
 * had been acknowledged when the read began. No verdict depends on it: a replica may lag on a healthy cluster.
 */
export function readCountsOf(facts: Facts): ReadCounts {
  const byNode: { [node: string]: number } = {};
  let succeeded = 0;
  let maxStalenessMs: number | null = null;
  for (const read of facts.reads) {
    if (read.outcome !== 'ok') continue;
    succeeded++;
    if (read.node !== undefined) byNode[read.node] = (byNode[read.node] ?? 0) + 1;
    // The first write that it did not see is newer than what it saw.
    if (maxStalenessMs !== null && read.startMs - (read.newestSentMs ?? 0) <= maxStalenessMs) continue;
    const stalenessMs = stalenessOf(read, facts);
    if (stalenessMs !== null && stalenessMs > (maxStalenessMs ?? -1)) maxStalenessMs = stalenessMs;
  }
  return { attempted: countAttempts(facts.reads), succeeded, byNode, maxStalenessMs };
}

/** The staleness of a read in ms; null where it is not recorded. One that saw an empty table has missed every write. */
export function stalenessOf(read: Read, { acks }: Pick<Facts, 'acks'>): number | null {
  if (read.newestSentMs === undefined) return null;
  return Math.max(0, read.startMs - firstUnseenMs(acks, read.newestSentMs ?? -Infinity));
}

/**
 * When the first write that was sent after a given time was acknowledged, in ms; infinity: none was. A write sent later
 * also ended later, so only the few that were under way at that time are looked at.
 */
function firstUnseenMs(acks: readonly Write[], newestSentMs: number): number {
  const sinceMs = newestSentMs + ROUNDING_MS;
  let place = lowerBound(acks, ({ t }) => t > sinceMs);
  for (let ack = acks[place]; ack !== undefined; ack = acks[++place]) if (ack.startMs > sinceMs) return ack.t;
  return Number.POSITIVE_INFINITY;
}
