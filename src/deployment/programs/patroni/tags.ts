import { readTags, tagMeant, UNPARSED_TAGS } from '../../../cluster/components/patroni/tags.js';
import { parseInteger, scalarText } from '../../../cluster/components/patroni/values.js';
import { isKnownRelease } from '../../../cluster/components/patroni/versions.js';
import { isPortable } from './other-keys.js';
import type { Twin } from './parameters.js';
import { takeSwitch } from './postgresql.js';
import type { Section } from '../../../cluster/source/section.js';
import type { Source } from '../../../cluster/source/source.js';
import { omit } from '../../../cluster/components/patroni/source/reasons.js';

type Tags = Record<string, string | number | boolean>;

/** The tags of one node, with the values that Patroni makes of them. */
export function takeTags(section: Section, twin: Twin): Tags {
  const taken: Tags = {};
  for (const key of section.keys.filter((one) => section.values[one] !== null)) {
    const value = takeTag(section, key, twin);
    if (value !== undefined) taken[key] = value;
  }
  return taken;
}

function takeTag(section: Section, key: string, twin: Twin): Tags[string] | undefined {
  const { nodeOf, askedLabels = [], release } = twin;
  if (UNPARSED_TAGS.includes(key)) return takeSwitch(section, key);
  if (key === 'nostream') return readTags({ nostream: section.take(key) }).nostream;
  if (key === 'failover_priority' || key === 'sync_priority') {
    const priority = parseInteger(section.take(key));
    if (priority === undefined)
      section.noteValue(key, 'changed: Patroni cannot read it, and uses 1', { kind: 'ignored' });
    return priority ?? 1;
  }
  if (key !== 'replicatefrom') {
    const mayBeRead = !isKnownRelease(release.runs) && isPortable(key, section.values[key], twin);
    return takeLabel(section, key, mayBeRead || askedLabels.includes(key));
  }
  const node = nodeOf(scalarText(section.take(key)));
  if (node === null) section.note(key, omit('ignored', 'no source names that member, so the node follows the leader'));
  return node ?? undefined;
}

/** Returns the labels that a health check in these files asks for, as `/replica?tag_zone=a` does. */
export function findAskedLabels({ launches }: Source): string[] {
  const texts = launches.flatMap(({ files }) => files.map(({ text }) => text));
  const asked = texts.flatMap((text) => [...text.matchAll(/[?&](tag_[^\s=&]+=)/g)]);
  const names = asked.flatMap(([, parameter]) => [...new URLSearchParams(parameter).keys()]);
  return names.map((name) => name.slice('tag_'.length));
}

/** Any label may hold a secret, so the twin gets only those that a check or a new release may read, and mistyped tags. */
function takeLabel(section: Section, key: string, isAsked: boolean): Tags[string] | undefined {
  const text = scalarText(section.values[key]);
  const meant = tagMeant(key);
  if (meant !== undefined)
    section.note(key, { why: `kept, but Patroni does not act on it: did you mean ${meant}?`, kind: 'ignored' });
  const isPlain = /^([\p{L}\d_ -]+|\d+\.\d+)$/u.test(text) && !/pass|secret|token|(api|access|private).?key/i.test(key);
  if (isPlain && (isAsked || meant !== undefined)) return section.take(key) as Tags[string];
  section.note(key, omit('monitoring', 'a label that may hold an address or a secret'));
  return undefined;
}
