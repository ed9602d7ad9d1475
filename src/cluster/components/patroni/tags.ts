import { distance } from 'fastest-levenshtein';
import { isTruthy, parseBoolean, parseInteger, scalarText, sectionOf } from './values.js';
import { isSince } from './versions.js';

/** The tags of a member as Patroni understands them (patroni/tags.py). */
export interface MemberTags {
  /** Also by a `failover_priority` of 0. */
  nofailover: boolean;
  failover_priority: number;
  /** Also by a `sync_priority` of 0. */
  nosync: boolean;
  sync_priority: number;
  nostream: boolean;
  noloadbalance: boolean;
  clonefrom: boolean;
  replicatefrom: string | undefined;
}

/** The first version of Patroni that knows a tag, where not all do. */
export const TAG_SINCE: ReadonlyMap<string, string> = new Map([
  ['failover_priority', '3.2'],
  ['nostream', '3.3'],
  ['sync_priority', '4.1'],
]);

/** Converts tags as a file or the REST API has them. A tag has no effect in a version that does not know it. */
export function readTags(stored: unknown, version?: string): MemberTags {
  const tags = sectionOf(stored);
  const since = (name: string): unknown =>
    version === undefined || isSince(version, TAG_SINCE.get(name) ?? '0') ? tags[name] : undefined;
  const failover = parseInteger(since('failover_priority')) ?? 1;
  const sync = parseInteger(since('sync_priority')) ?? 1;
  return {
    nofailover: isTruthy(tags['nofailover'] ?? failover <= 0),
    failover_priority: isTruthy(tags['nofailover']) ? 0 : failover,
    nosync: isTruthy(tags['nosync'] ?? sync <= 0),
    sync_priority: isTruthy(tags['nosync']) ? 0 : sync,
    nostream: parseBoolean(since('nostream')) === true,
    noloadbalance: isTruthy(tags['noloadbalance']),
    clonefrom: isTruthy(tags['clonefrom']),
    replicatefrom: scalarText(tags['replicatefrom']) || undefined,
  };
}

/** The tags that Patroni acts on. Any other is only a label. */
export const TAG_NAMES: readonly string[] = Object.keys(readTags({}));

/** The tags for which any text counts as true. */
export const UNPARSED_TAGS: readonly string[] = ['nofailover', 'nosync', 'noloadbalance', 'clonefrom'];

/** The tag of Patroni that a label is probably a typo of. */
export function tagMeant(label: string): string | undefined {
  if (TAG_NAMES.includes(label)) return undefined;
  const letters = (name: string): string => name.toLowerCase().replaceAll(/[-_ ]/g, '');
  return TAG_NAMES.find((name) => distance(letters(name), letters(label)) <= (name.length > 10 ? 3 : 2));
}
