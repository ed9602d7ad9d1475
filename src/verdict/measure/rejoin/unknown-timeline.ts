import type { LogLine } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { isPrimary } from '../failover/leader.js';

/** A probe may see a promotion this much later than a replica does. */
const SEEN_LATE_MS = 5000;

/**
 * Returns a timeline that a node complained about before any primary had it. PostgreSQL words a stray history file
 * as it words a divergence, although the node's data is sound, and a new copy would meet the same file.
 */
export function findUnknownTimeline(facts: Facts, node: string): number | undefined {
  const complaints = facts.logs.filter((log) => log.node === node && log.tag === 'timeline-forked');
  if (complaints.length === 0) return undefined;
  const seen = [
    ...facts.probes.filter(isPrimary),
    ...facts.logs.flatMap((log) => (log.tag === 'promoted' ? { t: log.t, timeline: listTimelines(log)[0] } : [])),
  ];
  // Earlier timelines are from before the run.
  const first = facts.probes.find(({ timeline }) => timeline !== undefined)?.timeline ?? Infinity;
  const wasKnown = (timeline: number, ms: number): boolean =>
    timeline <= first || seen.some((one) => one.timeline === timeline && one.t <= ms + SEEN_LATE_MS);
  return complaints.flatMap((log) => listTimelines(log).filter((timeline) => !wasKnown(timeline, log.t)))[0];
}

function listTimelines({ line }: LogLine): number[] {
  return [...line.matchAll(/\btimeline (?:ID: )?(\d+)/g)].map(([, number]) => Number(number));
}
