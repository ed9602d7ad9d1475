/** A service of a topology, or a node of a history. Those with the same `host` run on one host. */
interface Placed {
  name: string;
  host?: string | undefined;
}

/** The host of the node of that name; undefined where none is named, so that it has one to itself. */
export function hostOf(nodes: readonly Placed[], name: string | null | undefined): string | undefined {
  return nodes.find((node) => node.name === name)?.host;
}

/** The names of the other programs on the host of a node. */
export function namesBeside(nodes: readonly Placed[], name: string | null | undefined): string[] {
  const own = hostOf(nodes, name);
  return nodes.filter((node) => own !== undefined && node.host === own && node.name !== name).map((node) => node.name);
}
