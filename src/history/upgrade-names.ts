import { nameNode, type NodeNames } from '../core/node-names.js';
import type { HistoryEvent } from './events.js';

/** Up to 0.16, a test cluster ran under the keys of its nodes. Its stored files have them, beside the members' names. */

/** A key, unless it is part of a path or of a longer name. HAProxy logged `postgres_rw/patroni1`. */
const KEY = /(?:(?<![\w/.-])|(?<=\bpostgres_r[wo]\/))[a-z]+\d(?![\w/]|[.-]\w)/g;

/** Replaces the keys in all texts of plain data, except below the fields that `isKept` picks. */
export function upgradeNames<Data>(
  data: Data,
  names: NodeNames,
  isKept: (field: string, parent: object) => boolean = () => false,
): Data {
  const upgradeText = (text: string): string => text.replaceAll(KEY, (key) => nameNode(key, names));
  const upgrade = (value: unknown): unknown => {
    if (typeof value === 'string') return upgradeText(value);
    if (Array.isArray(value)) return value.map(upgrade);
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value).map(([field, one]: [string, unknown]) => [
      upgradeText(field),
      isKept(field, value) ? one : upgrade(one),
    ]);
    return Object.fromEntries(entries);
  };
  return names ? (upgrade(data) as Data) : data;
}

/** The same for a history. */
export function upgradeNamesInEvents(events: HistoryEvent[], names: NodeNames): HistoryEvent[] {
  if (!names) return events;
  return events.map((event) => {
    // These are nearly all events of a history.
    if (event.kind === 'write' || event.kind === 'read')
      return event.node === undefined ? event : { ...event, node: nameNode(event.node, names) };
    return event.kind === 'test-failed' ? event : upgradeNames(event, names);
  });
}

/** The logs of such a run are named after the keys. */
export function listFormerLogs(names: NonNullable<NodeNames>): Record<string, string> {
  return Object.fromEntries(Object.entries(names).map(([key, name]) => [name, `logs/${key}.log`]));
}
