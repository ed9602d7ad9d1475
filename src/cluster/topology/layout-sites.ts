import { listProgramsOnMachine, type Layout } from './layout.js';

/**
 * The sites of one Patroni cluster, such as its data centres. They share one DCS, unlike the sites of
 * components/sites.ts, each of which is a cluster of its own.
 */

/** The programs of each site, by its name: patroni1, dcs1, proxy1. */
export type SitePrograms = ReadonlyMap<string, readonly string[]>;

/** Returns the sites of a layout. A program is in the site of any other on its machine. */
export function listSites(layout: Layout | undefined): SitePrograms {
  const stated = [
    ...Object.entries(layout?.nodes ?? {}).flatMap(([node, { site }]) => (site ? [[node, site] as const] : [])),
    ...Object.entries(layout?.sites ?? {}).flatMap(([site, programs]) => programs.map((one) => [one, site] as const)),
  ];
  const sites = new Map<string, string>();
  for (const [program, site] of stated) if (!sites.has(program)) sites.set(program, site);
  for (const [program, site] of stated)
    for (const beside of listProgramsOnMachine(program, layout)) if (!sites.has(beside)) sites.set(beside, site);
  const bySite = Map.groupBy(sites.keys(), (program) => sites.get(program) ?? '');
  return new Map([...bySite].map(([site, programs]) => [site, programs.toSorted()]));
}

export function findSite(sites: SitePrograms, program: string | null | undefined): string | undefined {
  return sites.entries().find(([, programs]) => programs.includes(program ?? ''))?.[0];
}

/** Whether the Patroni nodes are in several sites, so that the cluster may survive the loss of one. */
export function spansSites(sites: SitePrograms): boolean {
  return [...sites.values()].filter((programs) => programs.some((one) => one.startsWith('patroni'))).length > 1;
}
