export { PATRONI_IN } from '../../../core/packages.js';

/** `localeCompare` with options would make one at each call. */
const BY_NUMBERS = new Intl.Collator('en', { numeric: true });

/** Whether a version is `since` or later; both as "4.0" or "4.0.7". */
export function isSince(version: string, since: string): boolean {
  return BY_NUMBERS.compare(version, since) >= 0;
}

/**
 * Whether Patroni looks once a second whether PostgreSQL has stopped (#2067). Before, it waited for the end of the
 * process, and noticed it at once.
 */
export function pollsShutdown(version: string): boolean {
  return isSince(version, '2.1.2');
}

/** The first release that reads a dynamic setting (docs/releases.rst). */
export const SETTINGS_SINCE = {
  failsafe_mode: '3.0',
  member_slots_ttl: '4.0',
  primary_race_backoff: '5.0',
  synchronous_cross_site: '5.0',
  manage_synchronized_standby_slots: '5.0',
} as const;

/** The first release that reads `parameters_primary`, `pg_hba_replica` and their like (#3530). */
export const BY_ROLE_SINCE = '5.0';

/** The first release that reads a node's `site`. */
export const SITES_SINCE = '5.0';

/**
 * Whether strict mode lets only the standbys that Patroni has named confirm a commit (#3435). Without a standby to
 * name, earlier releases set synchronous_standby_names to `*`, which any replica matches as soon as it streams.
 */
export function namesStrictStandbys(version: string): boolean {
  return isSince(version, '5.0');
}

/** For each PostgreSQL, the first Patroni whose release notes name support for it, betas included (docs/releases.rst). */
const SUPPORTED_SINCE: Readonly<Record<string, string>> = {
  13: '2.0.0',
  14: '2.1.0',
  15: '2.1.5',
  16: '3.0.3',
  17: '3.3.3',
  18: '4.0.7',
};

/** A sentence if that Patroni is older than its support for that PostgreSQL. A branch such as 3.3 means its newest release. */
export function describeUnsupportedPair(versions: { patroni: string; postgresql: string }): string | undefined {
  const [major = ''] = versions.postgresql.split('.');
  const since = SUPPORTED_SINCE[major];
  if (since === undefined || !/^\d+\.\d+/.test(versions.patroni)) return undefined;
  if (isSince(versions.patroni, since) || since.startsWith(`${versions.patroni}.`)) return undefined;
  return `Patroni ${versions.patroni} does not support PostgreSQL ${major}: its release notes add that in Patroni ${since}.`;
}

/** The newest releases on which scenarios have passed (docs/reference/platforms.md#tested-platforms). */
export const NEWEST_TESTED = { patroni: '5.0.0', postgresql: '18' } as const;

/** Whether our tables have the keys of that release. A later one may read any key. */
export function isKnownRelease(version: string): boolean {
  return isSince(NEWEST_TESTED.patroni, version);
}

/** A sentence if Patroni or PostgreSQL is newer than the tested ones. A branch such as 4.1.x is newer only as a whole. */
export function describeUntestedVersions(versions: { patroni: string; postgresql: string }): string | undefined {
  const [patroni = ''] = /^\d+(?:\.\d+)+/.exec(versions.patroni) ?? [];
  const major = Number.parseInt(versions.postgresql, 10);
  const newer = [
    ...(isSince(NEWEST_TESTED.patroni, patroni) ? [] : [`Patroni ${versions.patroni}`]),
    ...(major > Number(NEWEST_TESTED.postgresql) ? [`PostgreSQL ${major}`] : []),
  ];
  if (newer.length === 0) return undefined;
  const tested = `Patroni ${NEWEST_TESTED.patroni} and PostgreSQL ${NEWEST_TESTED.postgresql}`;
  return `patroni-chaos has been tested up to ${tested}, and not with ${newer.join(' or ')}.`;
}

/** Dynamic settings that had another name before Patroni 3.0. */
const OLD_NAMES: Readonly<Record<string, string>> = {
  primary_start_timeout: 'master_start_timeout',
  primary_stop_timeout: 'master_stop_timeout',
};

/** A dynamic configuration with the names that this version reads. */
export function withNamesOf(version: string, config: Record<string, unknown>): Record<string, unknown> {
  if (isSince(version, '3.0')) return config;
  return Object.fromEntries(Object.entries(config).map(([name, value]) => [OLD_NAMES[name] ?? name, value] as const));
}

/** A dynamic configuration with the names since 3.0. */
export function withNewNames(config: Record<string, unknown>): Record<string, unknown> {
  const newNames = new Map(Object.entries(OLD_NAMES).map(([name, old]) => [old, name]));
  const renamed = Object.entries(config).flatMap(([old, value]) => {
    const name = newNames.get(old) ?? old;
    return name !== old && name in config ? [] : [[name, value] as const];
  });
  return Object.fromEntries(renamed);
}
