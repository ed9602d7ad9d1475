import { siteOf } from '../../../cluster/components/sites.js';
import { formatDuration, plural } from '../../../core/units.js';
import type { Write } from '../../../history/events.js';
import { roleChanges, siteChanges } from '../../../history/site.js';
import type { Facts } from '../events/facts.js';
import type { Ledger } from '../writes/ledger.js';

/** The promotion of a standby cluster, and what it had not received. The loss is null without a final read. */
export interface SitePromotion {
  site: string;
  atMs: number;
  /** Acknowledged by the other site before the promotion. What it acknowledges later is a split-brain. */
  lostWrites: number | null;
  /** The recovery point: from the last write that survived to the last that was lost. */
  lostMs: number | null;
}

interface Judged {
  facts: Facts;
  ledger: Ledger;
}

/** Whether two nodes belong to different Patroni clusters. */
export function crossesSites({ start }: Facts, one: string | null, other: string | null | undefined): boolean {
  const [from, to] = [one, other].map((node) => siteOf(start?.nodes ?? [], node));
  return from !== undefined && to !== undefined && from !== to;
}

export function sitePromotionsOf({ facts, ledger }: Judged): SitePromotion[] {
  const promotions = roleChanges(facts.sites).filter(({ role }) => role === 'primary');
  return promotions.map(({ site, t: atMs }, index) => {
    if (!ledger.truth) return { site, atMs, lostWrites: null, lostMs: null };
    const sinceMs = promotions[index - 1]?.t ?? 0;
    const isBefore = ({ t, node }: Write): boolean =>
      t > sinceMs && t <= atMs && siteOf(facts.start?.nodes ?? [], node) !== site;
    const isLost = new Set(ledger.lost);
    const survivor = facts.allWrites.acks.findLast((ack) => isBefore(ack) && !isLost.has(ack));
    // An earlier failover within the other site may have had a loss of its own.
    const lost = ledger.lost.filter((write) => isBefore(write) && write.t >= (survivor?.startMs ?? 0));
    const lostMs = Math.max(0, (lost.at(-1)?.t ?? 0) - (survivor?.t ?? lost[0]?.startMs ?? 0));
    return { site, atMs, lostWrites: lost.length, lostMs };
  });
}

/** Sentences about promotions and standby leaders; empty for a single cluster. */
export function describeSites(judged: Judged): string {
  const promotions = sitePromotionsOf(judged).map(({ site, lostWrites, lostMs }) => {
    const loss = lostWrites ? ` without the last ${formatDuration(lostMs ?? 0)} (${plural(lostWrites, 'write')})` : '';
    return `The ${site.replace('-', ' ')} was promoted${loss}.`;
  });
  const taken = siteChanges(judged.facts.sites.filter(({ holder }) => holder !== null)).findLast(
    ({ before, now }) => before.role === 'standby' && now.role === 'standby' && before.holder !== now.holder,
  );
  if (promotions.length > 0 || !taken) return promotions.join(' ');
  return `${taken.now.holder} took over from ${taken.before.holder} as standby leader.`;
}
