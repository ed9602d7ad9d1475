import { formatDuration, plural } from '../../../core/units.js';
import type { Read, Write } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { STALE_MS, stalenessOf } from './reads.js';
import { lastBefore } from '../../../core/sorted.js';

export interface StaleReads {
  /** The reads of the load that missed a write which had been acknowledged for more than STALE_MS. */
  reads: Read[];
  /** The worst staleness of any read; null: no read tells. */
  worstMs: number | null;
  worstNode?: string | undefined;
}

/**
 * The stale reads of a run. A write that the failover lost ages only while its leader still acknowledges writes.
 * Otherwise one lost write would make every read of the outage stale, although no living node has anything newer.
 */
export function staleReadsOf(facts: Facts, lost: readonly Write[]): StaleReads {
  const isLost = new Set(lost);
  const { acks } = facts.allWrites;
  const kept = { acks: lost.length === 0 ? acks : acks.filter((ack) => !isLost.has(ack)) };
  const found: StaleReads = { reads: [], worstMs: null };
  for (const read of facts.reads) {
    const ofKept = read.outcome === 'ok' && read.t >= facts.load.fromMs ? stalenessOf(read, kept) : null;
    if (ofKept === null) continue;
    const lastLost = lastBefore(lost, ({ t }) => t > read.startMs);
    const ofLost = lastLost && stalenessOf({ ...read, startMs: lastLost.t }, { acks });
    const ms = Math.max(ofKept, ofLost ?? 0);
    if (ms > (found.worstMs ?? -1)) [found.worstMs, found.worstNode] = [ms, read.node];
    if (ms > STALE_MS) found.reads.push(read);
  }
  return found;
}

/** "The load got 212 stale reads, up to 38.0 s behind on patroni3". */
export function describeStaleReads({ reads, worstMs, worstNode }: StaleReads): string {
  const behind = `up to ${formatDuration(worstMs ?? 0)} behind${worstNode === undefined ? '' : ` on ${worstNode}`}`;
  return reads.length === 0 ? `Reads were ${behind}` : `The load got ${plural(reads.length, 'stale read')}, ${behind}`;
}
