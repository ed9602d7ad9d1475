import type { Analysis } from '../analysis.js';
import { plural } from '../checks/check.js';

/** A node took the leader key on an older timeline than that of writes which are lost. */
interface StalePromotion {
  node: string;
  timeline: number;
  newerTimeline: number;
  lost: number;
}

export function findStalePromotion({ facts, ledger }: Analysis): StalePromotion | undefined {
  for (const [index, { holder: node, t }] of facts.leaderKeys.entries()) {
    if (!node || facts.leaderKeys[index - 1]?.holder === node) continue;
    const known = facts.members.findLast((one) => one.node === node && one.t <= t && one.timeline !== undefined);
    const timeline = known?.timeline ?? Infinity;
    const newer = ledger.lost.filter((write) => write.t < t && write.node !== node && (write.timeline ?? 0) > timeline);
    const newerTimeline = newer.at(-1)?.timeline;
    if (newerTimeline !== undefined) return { node, timeline, newerTimeline, lost: newer.length };
  }
  return undefined;
}

export function explainStalePromotion(analysis: Analysis): string[] {
  const promotion = findStalePromotion(analysis);
  if (!promotion) return [];
  const { node, timeline, newerTimeline, lost } = promotion;
  return [
    `${node} was promoted from timeline ${timeline}, although the cluster had moved on to timeline ${newerTimeline} and acknowledged ${plural(lost, 'write')} there.`,
  ];
}
