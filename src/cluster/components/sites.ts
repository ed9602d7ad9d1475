/** A site is a Patroni cluster with a DCS of its own. The second begins as a standby cluster of the first. */
export const SITES = ['first-site', 'second-site'] as const;

export type Site = (typeof SITES)[number];

/** A node of a stack, a topology or a history. A proxy has no site, and neither has any node of a single cluster. */
interface Placed {
  name: string;
  role: string;
  site?: string | undefined;
}

export function isSite(name: string): name is Site {
  return (SITES as readonly string[]).includes(name);
}

export function hasSites(nodes: readonly Placed[]): boolean {
  return nodes.some(({ site }) => site !== undefined);
}

/** The site of the node with that name. */
export function siteOf(nodes: readonly Placed[], name: string | null | undefined): string | undefined {
  return nodes.find((node) => node.name === name)?.site;
}

/** The stack without the other site; all of it where there are no sites. */
export function atSite<Stack extends { nodes: readonly Placed[] }>(stack: Stack, site: string = SITES[0]): Stack {
  return { ...stack, nodes: stack.nodes.filter((node) => (node.site ?? site) === site) };
}

/** The Patroni clusters of a stack. */
export function eachSite<Stack extends { nodes: readonly Placed[] }>(stack: Stack): Stack[] {
  return hasSites(stack.nodes) ? SITES.map((site) => atSite(stack, site)) : [stack];
}

/** The names of the members of one Patroni cluster; by default, of the first. */
export function membersAt(nodes: readonly Placed[], site?: string): string[] {
  return atSite({ nodes }, site).nodes.flatMap(({ name, role }) => (role === 'patroni' ? [name] : []));
}

const SLOT = 'other_site';

/**
 * The change of the dynamic configuration that gives a site its role; null removes a key. Patroni makes no slot for a
 * standby cluster by itself (docs/standby_cluster.rst).
 */
export function roleConfig(
  nodes: readonly (Placed & { ports: Record<string, { container: number }> })[],
  site: string,
  role: 'primary' | 'standby',
): { standby_cluster: object | null; slots: Record<string, object | null> } {
  if (role === 'primary') return { standby_cluster: null, slots: { [SLOT]: { type: 'physical' } } };
  const other = SITES.find((name) => name !== site);
  const host = membersAt(nodes, other).join(',');
  const port = nodes.find((node) => node.role === 'patroni')?.ports['postgres']?.container;
  return { standby_cluster: { host, port, primary_slot_name: SLOT }, slots: { [SLOT]: null } };
}
