import type { Base } from './events.js';

/** The role of a site or the holder of its leader key, at first and with each change. Only in a stack of two sites. */
export interface SiteState extends Base {
  kind: 'site';
  site: string;
  /** `standby`: its dynamic configuration has `standby_cluster`. */
  role: 'primary' | 'standby';
  holder: string | null;
}

/** Each change of a site, with its state before. */
export function siteChanges(states: readonly SiteState[]): { before: SiteState; now: SiteState }[] {
  const last = new Map<string, SiteState>();
  return states.flatMap((now) => {
    const before = last.get(now.site);
    last.set(now.site, now);
    return before ? [{ before, now }] : [];
  });
}

/** The promotions and demotions of sites. */
export function roleChanges(states: readonly SiteState[]): SiteState[] {
  return siteChanges(states).flatMap(({ before, now }) => (before.role === now.role ? [] : [now]));
}

/** Whether the node held the leader key of a primary site then. After a promotion there can be two. */
export function ledPrimarySite(states: readonly SiteState[], node: string, ms: number): boolean {
  const latest = new Map(states.filter(({ t }) => t <= ms).map((state) => [state.site, state]));
  return [...latest.values()].some(({ role, holder }) => role === 'primary' && holder === node);
}
