import { listKeysAfter, type NewKey } from '../../../cluster/components/patroni/new-keys.js';
import type { Level } from '../../../cluster/components/patroni/parameters.js';
import type { Mapping } from '../../../cluster/components/patroni/values.js';
import { isSince, NEWEST_TESTED } from '../../../cluster/components/patroni/versions.js';
import type { Section } from '../../../cluster/source/section.js';
import { findPatroniRelease, type Packages } from '../../../core/packages.js';
import { RELEASE_OPTION } from './other-keys.js';

/** The releases of one program that decide what becomes of a key. */
export interface Releases<Version> {
  /** What the twin runs, also where an option chooses that. */
  runs: Version;
  /** The user's own, where it is known. */
  running: Version | undefined;
  /** That one, or else the one that an option chooses. */
  named: Version | undefined;
}

/** The tested release of each branch that is newer than Debian's, oldest first. */
const FETCHED = ['4.1.6', NEWEST_TESTED.patroni];

/** Returns the oldest release that reads all keys of these files, and a key that needs it; undefined if `packages` do. */
export function findNeededRelease(
  packages: Packages,
  files: readonly Section[],
  dynamic: Mapping = {},
): { release: string; key: NewKey } | undefined {
  const list = (version: string): NewKey[] => [
    ...files.flatMap(({ values }) => listKeysAfter(version, values, 'local')),
    ...listKeysAfter(version, dynamic, 'dynamic'),
  ];
  const key = list(findPatroniRelease(packages)).toSorted((a, b) => b.since.localeCompare(a.since))[0];
  const release = FETCHED.find((one) => list(one).length === 0);
  return key && release !== undefined ? { release, key } : undefined;
}

/** Notes the keys that the twin's Patroni is too old for. Only if the user's is too old as well is that no difference. */
export function noteUnreadKeys(config: Section, level: Level, { runs, running }: Releases<string>): void {
  for (const { path, since } of listKeysAfter(runs, config.values, level)) {
    const section = path.slice(0, -1).reduce((outer, key) => outer.section(key), config);
    const why = `kept, but it needs Patroni ${since}, and the twin has ${runs}`;
    const isUnreadAnyway = running !== undefined && !isSince(running, since);
    section.note(
      path.at(-1) ?? '',
      isUnreadAnyway ? { why, kind: 'ignored' } : { why, kind: 'changed', ...(!running && { option: RELEASE_OPTION }) },
    );
  }
}
