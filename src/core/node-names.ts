/**
 * A test cluster calls its nodes patroni1, patroni2 and so on, and so do histories and logs. People read and type the
 * names of their own files. This file translates, and each text must pass it only once: a user's patroni2 may be our
 * patroni1.
 */

/** The user's name for each node, by ours. Undefined where they are the same. */
export type NodeNames = Readonly<Record<string, string>> | undefined;

/** A scope that a test cluster can have. It stands in YAML, in keys of the DCS and in commands. */
export const SCOPE = /^[a-z\d]\w*(?:[.-]\w+)*$/i;

/** One of our numbered names, unless it is part of a path or of a longer name. HAProxy logs `postgres_rw/patroni1`. */
const OUR_NAME = /(?:(?<![\w/.-])|(?<=\bpostgres_r[wo]\/))[a-z]+\d(?![\w/]|[.-]\w)/g;

/** The names that a test cluster may give to its other containers. */
const OTHER_SERVICE = /^(etcd|consul|zookeeper|dcs|proxy|haproxy|pgbouncer)\d$/;

/** Names `count` nodes after the members that they stand for. No two containers get the same name. */
export function assignNodeNames(members: readonly { node: string; name: string }[], count: number): NodeNames {
  const names: Record<string, string> = {};
  for (let number = 1; number <= count; number += 1) {
    const name = members.find(({ node }) => node === `patroni${number}`)?.name ?? `node ${number}`;
    names[`patroni${number}`] = Object.values(names).includes(name) ? `${name} (node ${number})` : name;
  }
  if (Object.entries(names).every(([node, name]) => node === name)) return undefined;
  for (const name of Object.values(names)) if (OTHER_SERVICE.test(name)) names[name] = `service ${name}`;
  return names;
}

/** Returns the user's name for one of our nodes. */
export function showNode(node: string, names: NodeNames): string {
  return names && Object.hasOwn(names, node) ? (names[node] ?? node) : node;
}

/** "pg1 is patroni1, pg2 is patroni2", for the places that keep our names. */
export function formatNodeNames(names: NonNullable<NodeNames>): string {
  return Object.entries(names)
    .map(([node, name]) => `${name} is ${node}`)
    .join(', ');
}

/** Returns a text of ours with the user's name for each node. */
export function showNodesIn(text: string, names: NodeNames): string {
  return names ? text.replaceAll(OUR_NAME, (node) => showNode(node, names)) : text;
}

/** The same for all texts and keys of plain data, except below the keys that `isKept` picks. */
export function showNodesInData<Data>(
  data: Data,
  names: NodeNames,
  isKept: (key: string, parent: object) => boolean = () => false,
): Data {
  const show = (value: unknown): unknown => {
    if (typeof value === 'string') return showNodesIn(value, names);
    if (Array.isArray(value)) return value.map(show);
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value).map(([key, one]: [string, unknown]) => [
      showNodesIn(key, names),
      isKept(key, value) ? one : show(one),
    ]);
    return Object.fromEntries(entries);
  };
  return names ? (show(data) as Data) : data;
}

/**
 * Returns our name for a name that the user has typed. Any other word stays as it is, so our own names work too. Only
 * if the user's names are like ours, one of ours could be misread, and the result is undefined.
 */
export function resolveNode(typed: string, names: NodeNames): string | undefined {
  const pairs = Object.entries(names ?? {});
  const [node] = pairs.find(([, name]) => name === typed) ?? [];
  if (node !== undefined) return node;
  const isAmbiguous = pairs.some(([own, name]) => own !== name && /^patroni\d$/.test(name));
  return isAmbiguous && pairs.some(([own]) => own === typed) ? undefined : typed;
}
