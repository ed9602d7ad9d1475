import type { Probe } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { isPrimary } from '../failover/leader.js';
import { finalReadOf } from '../writes/ledger.js';
import { meansOf } from './rejoin-means.js';

/**
 * Two nodes were promoted to one timeline, and a replica with the WAL of one follows the other. PostgreSQL compares
 * only the number of the timeline, so the replica streams, and may differ in any table (patroni/patroni#2175).
 */
export interface TwinTimeline {
  timeline: number;
  promoted: [first: string, second: string];
  /** The replicas that were neither rewound nor copied since. */
  followers: string[];
  /** False if the logs of those replicas would not show a repair. */
  isProven: boolean;
  evidence: number[];
}

export function findTwinTimeline(analysis: Analysis): TwinTimeline | undefined {
  const { probes, newClustersMs } = analysis.facts;
  const sinceMs = newClustersMs.at(-1) ?? -Infinity;
  const firstByTimeline = new Map<number, Probe>();
  const compared = new Set<string>();
  for (const probe of probes) {
    if (!isPrimary(probe) || probe.timeline === undefined || probe.t < sinceMs) continue;
    const first = firstByTimeline.get(probe.timeline) ?? probe;
    firstByTimeline.set(probe.timeline, first);
    const key = `${probe.timeline} ${probe.target}`;
    if (first.target === probe.target || compared.has(key)) continue;
    compared.add(key);
    const found = findFollowers(analysis, first, probe);
    if (found) return found;
  }
  return undefined;
}

/** `first` and `second` are the probes that first saw each node as the primary of that timeline. */
function findFollowers({ facts, leadership }: Analysis, first: Probe, second: Probe): TwinTimeline | undefined {
  const { timeline = 0 } = first;
  const isOfFirst = (probe: Probe): boolean => probe.timeline === timeline && probe.t >= first.t && probe.t < second.t;
  const lastOfFirst = facts.patroniNodes
    .filter((node) => node !== second.target)
    .flatMap((node) => facts.probesByNode.get(node)?.findLast(isOfFirst) ?? []);
  const ofFirst = lastOfFirst.flatMap((probe) => assessRepair(facts, probe, second.t));
  const ofSecond = assessRepair(facts, second, second.t);
  if (ofFirst.length === 0 || ofSecond.length === 0) return undefined;
  const leads = ({ node }: { node: string }): boolean => node === leadership.after;
  const others = ofSecond.some(leads) ? ofFirst : ofFirst.some(leads) ? ofSecond : [...ofFirst, ...ofSecond];
  const following = others.filter(({ node }) => isStreaming(facts, node));
  if (following.length === 0) return undefined;
  return {
    timeline,
    promoted: [first.target, second.target],
    followers: following.map(({ node }) => node),
    isProven: following.some(({ isProven }) => isProven),
    evidence: [first.id, second.id],
  };
}

/** The node of that probe, unless it was rewound or copied afterwards. */
function assessRepair(
  facts: Facts,
  { target: node, t }: Probe,
  splitMs: number,
): { node: string; isProven: boolean }[] {
  const { means } = meansOf(facts, node, { fromMs: t, toMs: facts.endMs }, t);
  // pg_rewind ends with success and changes nothing if both nodes name the same timeline.
  const rewinds = facts.logs.filter((log) => log.node === node && log.t > t && log.tag === 'rewind-done');
  const skipped = facts.logs.filter((log) => log.node === node && log.t > splitMs && log.tag === 'rewind-not-needed');
  const isSkipped = rewinds.length > 0 && skipped.length >= rewinds.length;
  if (means === 'basebackup' || (means === 'rewind' && !isSkipped)) return [];
  return [{ node, isProven: means !== 'unknown' }];
}

function isStreaming(facts: Facts, node: string): boolean {
  const last = facts.probesByNode.get(node)?.findLast(({ outcome }) => outcome === 'ok');
  return finalReadOf(facts, node)?.inRecovery === true && last?.walReceiver === 'streaming';
}
