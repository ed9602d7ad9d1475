import { readDynamicConfig } from './dynamic-config.js';
import type { Level } from './parameters.js';
import { readTags, TAG_SINCE } from './tags.js';
import { isTruthy, sectionOf, type Mapping } from './values.js';
import { BY_ROLE_SINCE, isSince, SETTINGS_SINCE, SITES_SINCE } from './versions.js';

/** The keys of `postgresql` that hold only while a node has that role. */
export const BY_ROLE = /^(parameters|pg_hba|pg_ident|pg_hosts)_(primary|replica|standby_leader)$/;

/** A key that only some releases of Patroni read. */
export interface NewKey {
  path: string[];
  /** The first branch that reads it. */
  since: string;
}

/** Returns the keys that a release does not read, unless they have the value with which it behaves anyway. */
export function listKeysAfter(version: string, config: Mapping, level: Level): NewKey[] {
  const byRole = Object.entries(sectionOf(config['postgresql']))
    .filter(([key, value]) => BY_ROLE.test(key) && isTruthy(value))
    .map(([key]) => ({ path: ['postgresql', key], since: BY_ROLE_SINCE }));
  const own = level === 'dynamic' ? listDynamicKeys(config) : listFileKeys(config);
  return [...own, ...byRole].filter(({ since }) => !isSince(version, since));
}

function listDynamicKeys(dynamic: Mapping): NewKey[] {
  const [config, defaults] = [readDynamicConfig(dynamic), readDynamicConfig({})];
  return Object.entries(SETTINGS_SINCE)
    .filter(([key]) => key in dynamic && isTruthy(config[key]) && config[key] !== defaults[key])
    .map(([key, since]) => ({ path: [key], since }));
}

function listFileKeys({ site, tags }: Mapping): NewKey[] {
  const [own, defaults] = [new Map(Object.entries(readTags(tags))), new Map(Object.entries(readTags({})))];
  const ofTags = [...TAG_SINCE]
    .filter(([tag]) => tag in sectionOf(tags) && own.get(tag) !== defaults.get(tag))
    .map(([tag, since]) => ({ path: ['tags', tag], since }));
  return [...(isTruthy(site) ? [{ path: ['site'], since: SITES_SINCE }] : []), ...ofTags];
}
