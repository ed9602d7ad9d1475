/**
 * A stack file has the keys patroni1, patroni2 and so on for its nodes, and so has Compose. The running cluster has the
 * names of the user's members (cluster/topology/member-names.ts), and so has all that a run records.
 */

/** The name of each member, by the key of its node. Undefined where they are the same. */
export type NodeNames = Readonly<Record<string, string>> | undefined;

/** A scope that a test cluster can have. It stands in YAML, in keys of the DCS and in commands. */
export const SCOPE = /^[a-z\d]\w*(?:[.-]\w+)*$/i;

/** The names that a test cluster may give to its other containers. */
const OTHER_SERVICE = /^((etcd|consul|zookeeper|dcs|proxy|haproxy|pgbouncer)\d?|subscriber)$/;

/** Returns a name that can stand in haproxy.cfg, in a command and in the name of a file: `node 2` becomes `node2`. */
export function toSafeName(name: string): string {
  return name
    .replace(/\bnode (?=\d)/, 'node')
    .replaceAll(/[^\w.-]+/g, '-')
    .replaceAll(/^[.-]+|-+$/g, '');
}

/** Makes each name safe, and gives no two containers the same one. */
export function toSafeNames(written: NonNullable<NodeNames>): Record<string, string> {
  const names: Record<string, string> = {};
  const given = Object.values(written).map(toSafeName);
  for (const [key, name] of Object.entries(written)) {
    let safe = toSafeName(name);
    if (safe === '' || Object.values(names).includes(safe)) {
      safe = toSafeName(`${safe} ${key.replace('patroni', 'node')}`);
      while (given.includes(safe)) safe += '-assumed';
    }
    names[key] = safe;
  }
  for (const name of Object.values(names)) if (OTHER_SERVICE.test(name)) names[name] ??= `service-${name}`;
  return names;
}

/** Names `count` nodes after the members that they stand for. */
export function assignNodeNames(members: readonly { node: string; name: string }[], count: number): NodeNames {
  const keys = Array.from({ length: count }, (_none, index) => `patroni${index + 1}`);
  const pairs = keys.map((key) => [key, members.find(({ node }) => node === key)?.name ?? ''] as const);
  return pairs.every(([key, name]) => key === name) ? undefined : toSafeNames(Object.fromEntries(pairs));
}

/** Returns the name of the node with that key. Any other word stays as it is. */
export function nameNode(key: string, names: NodeNames): string {
  return names && Object.hasOwn(names, key) ? (names[key] ?? key) : key;
}

/** Returns the name that a member has on the user's own cluster. It may be no safe name. */
export function nameMember(key: string, members: readonly { node: string; name: string }[]): string {
  return members.find(({ node }) => node === key)?.name ?? key.replace('patroni', 'node');
}

/** Returns the key that a node of a running cluster has in its stack, which is also its service in Compose. */
export function findKey({ name, key }: { name: string; key?: string | undefined }): string {
  return key ?? name;
}
