import type { Analysis } from '../../measure/analysis.js';
import { plural } from '../../../core/units.js';
import { isLeftOutOfSyncKey } from '../../measure/cluster/sync-key.js';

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

/** Whether a promotion from an older timeline explains every lost write. */
export function isLostToStalePromotion(analysis: Analysis): boolean {
  return findStalePromotion(analysis)?.lost === analysis.ledger.lost.length;
}

/** The node that took the leader key after the first lost write, if the sync key did not name it then. */
export function findUnsynchronousPromotion(analysis: Analysis): string | undefined {
  const { holder, t = 0, unc = 0 } = findTakeover(analysis) ?? {};
  return holder && isLeftOutOfSyncKey(analysis.facts, holder, t - unc - 1) ? holder : undefined;
}

/** When another node took the leader key after the first lost write. */
function findTakeover({ facts, ledger: { lost } }: Analysis): Analysis['facts']['leaderKeys'][number] | undefined {
  const [first] = lost;
  return facts.leaderKeys.find(({ holder, t }) => first && holder && holder !== first.node && t > first.t);
}

/** What was wrong with the promotion that has lost writes. */
export function explainPromotion(analysis: Analysis): string[] {
  const stale = findStalePromotion(analysis);
  if (stale) {
    const { node, timeline, newerTimeline, lost } = stale;
    return [
      `${node} was promoted from timeline ${timeline}, although the cluster had moved on to timeline ${newerTimeline} and acknowledged ${plural(lost, 'write')} there.`,
    ];
  }
  const node = findTakeover(analysis)?.holder;
  if (!node) return [];
  const leftOut = `The sync key did not name ${node} as a synchronous standby`;
  if (findUnsynchronousPromotion(analysis)) return [`${leftOut} when it took over.`];
  const wasNamedLate = isLeftOutOfSyncKey(analysis.facts, node, analysis.ledger.lost[0]?.t ?? 0);
  return wasNamedLate ? [`${leftOut} when the first of those writes was acknowledged, but only later.`] : [];
}
