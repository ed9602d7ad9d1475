import { isDeepStrictEqual } from 'node:util';
import { distance } from 'fastest-levenshtein';
import { didYouMean } from '../../../core/nearest.js';
import { readDynamicConfig, SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { below, ignored, SLOT_KEYS, type Ignored } from '../../../cluster/components/patroni/ignored.js';
import { DCS_SECTIONS, listOf, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { parameterNames } from '../../../cluster/components/patroni/parameter-names.js';
import {
  acceptedParameters,
  DEFAULT_PARAMETERS,
  RECOVERY_PARAMETER,
} from '../../../cluster/components/patroni/parameters.js';
import { TAG_NAMES } from '../../../cluster/components/patroni/tags.js';
import {
  isTruthy,
  parseBoolean,
  scalarText,
  sectionOf,
  type Mapping,
} from '../../../cluster/components/patroni/values.js';
import { BY_ROLE, listKeysAfter } from '../../../cluster/components/patroni/new-keys.js';
import { isKnownRelease, withNewNames } from '../../../cluster/components/patroni/versions.js';

/** Keys where Patroni does not look. Source: config.py, _build_effective_configuration and _safe_copy_dynamic_configuration. */

type Level = 'local' | 'dynamic';

const PARAMETERS = ['postgresql', 'parameters'];
const ONLY_DYNAMIC = 'takes effect only in the dynamic configuration';
const AT_TOP = `${ONLY_DYNAMIC}, at its top, beside ttl`;
const DYNAMIC_SECTIONS = [...SLOT_KEYS, 'ignore_slots', 'standby_cluster'];
/** The keys of `postgresql` that both a file and the DCS may have, and that mean nothing elsewhere. */
const SHARED_KEYS =
  `parameters pg_hba pg_ident pg_hosts recovery_conf callbacks create_replica_methods use_pg_rewind use_slots pre_promote
  before_stop pg_ctl_timeout remove_data_directory_on_rewind_failure remove_data_directory_on_diverged_timelines`.split(
    /\s+/,
  );
const LOCAL_KEYS = ['connect_address', 'proxy_address', 'listen', 'config_dir', 'data_dir', 'pgpass', 'authentication'];
const POSTGRESQL_KEYS = [
  ...SHARED_KEYS,
  ...LOCAL_KEYS,
  ...`basebackup rewind bin_dir bin_name config_base_name custom_conf create_replica_method database krbsrvname name scope
    pg_rewind replication superuser use_unix_socket use_unix_socket_repl`.split(/\s+/),
];
const FILE_SECTIONS = ['bootstrap', 'name', 'namespace', 'postgresql', 'restapi', 'tags', 'watchdog'];
const WATCHDOG_KEYS = ['mode', 'device', 'driver', 'safety_margin'];
const REST_KEYS =
  `listen connect_address auth authentication certfile keyfile keyfile_password cafile ciphers verify_client
  allowlist allowlist_include_members`.split(/\s+/);
/** Headings of a node's file, which get pasted into `edit-config` with their settings. */
const PASTED = [['dcs'], ['bootstrap', 'dcs']];
const OF_SLOTS = /^((ignore|permanent)\w*[-_])?slots?$/;
const SET_BY_PATRONI = ['cluster_name', 'port', 'listen_addresses', 'hot_standby'];
const PARAMETER_NAMES = new Set(parameterNames().filter((name) => !SET_BY_PATRONI.includes(name)));

/** The keys that Patroni reads somewhere, as far as our tables know. */
const KNOWN_NAMES = [
  ...SCALAR_NAMES,
  ...DYNAMIC_SECTIONS,
  ...POSTGRESQL_KEYS,
  ...FILE_SECTIONS,
  ...REST_KEYS,
  ...WATCHDOG_KEYS,
  ...TAG_NAMES,
  ...DCS_SECTIONS,
  ...'citus ctl dcs initdb log method post_bootstrap post_init site users'.split(' '),
];

const ALL_PARAMETER_NAMES = new Set(parameterNames());

/** Whether a key is one that Patroni or PostgreSQL reads somewhere, or a slip of one. Any other may be a new one. */
export function isFamiliarKey(key: string): boolean {
  const name = newNameOf(key.split('.').at(-1) ?? '').toLowerCase();
  if (BY_ROLE.test(name) || RECOVERY_PARAMETER.test(name) || ALL_PARAMETER_NAMES.has(name)) return true;
  return KNOWN_NAMES.some((known) => distance(known, name.replaceAll('-', '_')) <= Math.min(2, name.length / 3));
}

/** Whether we may say that a key is no setting. `release` is the one that the user has named. */
function mayCallUnknown(key: string, release: string | undefined): boolean {
  return release === undefined ? isFamiliarKey(key) : isKnownRelease(release);
}

/** What a node's file has in the wrong place, beside `bootstrap.dcs`. `release` is the one that the user has named. */
export function misplacedInFile(file: Mapping, dynamic: Mapping, release?: string): Ignored[] {
  const slots = readDynamicConfig(dynamic).postgresql.use_slots;
  return [
    ...misplaced(file, [[], ['bootstrap'], ['dcs'], ['postgresql'], PARAMETERS], { level: 'local', release }, dynamic),
    ...refusedParameters(file, 'local', dynamic),
    ...below(file, ['postgresql'], (key, value) => key === 'use_slots' && !isSame(value, slots) && ONLY_DYNAMIC),
    ...below(file, ['bootstrap'], (key) => key === 'postgresql' && 'takes effect only below bootstrap.dcs'),
    ...typos(file, [], [...FILE_SECTIONS, 'site'], release),
    ...typos(file, ['restapi'], REST_KEYS, release),
    ...typos(file, ['watchdog'], WATCHDOG_KEYS, release),
  ];
}

export function misplacedInDynamic(dynamic: Mapping, release?: string): Ignored[] {
  const config = readDynamicConfig(dynamic);
  const isStrictAlone = config.synchronous_mode_strict && !config.synchronous_mode && !config.standby_cluster;
  return [
    ...misplaced(dynamic, [[], ['postgresql'], PARAMETERS, ...PASTED], { level: 'dynamic', release }, dynamic),
    ...PASTED.flatMap((path) => below(dynamic, path, (key) => key === 'postgresql' && AT_TOP)),
    ...(release === undefined || isKnownRelease(release) ? findBuriedSettings(dynamic) : []),
    ...refusedParameters(dynamic, 'dynamic', dynamic),
    ...below(dynamic, ['postgresql'], (key) => LOCAL_KEYS.includes(key) && "takes effect only in a node's own file"),
    ...below(dynamic, [], (key, value) => {
      const name = newNameOf(key);
      if (name !== key) return name in dynamic && !isSame(value, dynamic[name]) && `is overruled by ${name}`;
      return key === 'synchronous_mode_strict' && isStrictAlone && 'needs synchronous_mode';
    }),
  ];
}

/** Returns the unknown keys that hold settings at any depth, such as `members.db3.tags` (patroni#3489). */
function findBuriedSettings(dynamic: Mapping): Ignored[] {
  const inForce = readDynamicConfig(dynamic);
  const search = (section: unknown): string[] =>
    (Array.isArray(section) ? section : [section])
      .flatMap((one) => Object.entries(sectionOf(one)))
      .flatMap(([key, value]) => {
        const why = elsewhere(key, value, { at: 'unknown', level: 'dynamic' }, inForce);
        return why ? `its key ${key} ${why}` : search(value);
      });
  const known = new Set([...DYNAMIC_SECTIONS, ...POSTGRESQL_KEYS, ...PASTED.flat(), 'postgresql', 'tags', 'watchdog']);
  return [[], ['postgresql']].flatMap((path) =>
    below(dynamic, path, (key, value) => {
      const isOther =
        known.has(key) ||
        BY_ROLE.test(key) ||
        'command' in sectionOf(value) ||
        misspelled(key, value, { at: path.join(), level: 'dynamic' }, dynamic);
      const [why] = isOther ? [] : search(value);
      return why !== undefined && `is not a setting, and ${why}`;
    }),
  );
}

/** The settings of a node's file or of the dynamic configuration that only a later Patroni reads. */
export function unknownTo(version: string, config: Mapping, level: Level): Ignored[] {
  return listKeysAfter(version, config, level).map(({ path, since }) => ({
    ...ignored(path, `needs Patroni ${since}, and ${version} does not read it`),
    since,
  }));
}

function misplaced(
  config: Mapping,
  paths: string[][],
  { level, release }: { level: Level; release: string | undefined },
  dynamic: Mapping,
): Ignored[] {
  const inForce = readDynamicConfig(dynamic);
  return paths
    .flatMap((path) =>
      below(config, path, (key, value) => {
        const place = { at: path.join('.'), level };
        return (
          elsewhere(key, value, place, inForce) ||
          describeDottedKey(key, value, place, inForce) ||
          ((path === PARAMETERS || mayCallUnknown(key, release)) && misspelled(key, value, place, config))
        );
      }),
    )
    .map((one) => (OF_SLOTS.test(one.path.at(-1) ?? '') ? { ...one, harm: 'loses-slot' } : one));
}

interface Place {
  at: string;
  level: Level;
}

/** Where a key belongs, if not here. It does no harm where it says what is in force anyway. */
function elsewhere(key: string, value: unknown, { at, level }: Place, inForce: Mapping): string | false {
  const name = newNameOf(key);
  const isTopOf = (wanted: Level): boolean => at === '' && level === wanted;
  if (SCALAR_NAMES.includes(name)) return !isTopOf('dynamic') && !isSame(value, inForce[name]) && AT_TOP;
  if (DYNAMIC_SECTIONS.includes(key))
    return !isTopOf('dynamic') && isTruthy(value) && !isDeepStrictEqual(value, inForce[key]) && AT_TOP;
  if (TAG_NAMES.includes(key)) return isTruthy(value) && "takes effect only below tags, in a node's file";
  if (key === 'site') return !isTopOf('local') && isTruthy(value) && "takes effect only at the top of a node's file";
  if (key === 'tags' || key === 'watchdog')
    return (
      !isTopOf('local') &&
      Object.values(sectionOf(value)).some(isTruthy) &&
      "takes effect only at the top of a node's file"
    );
  if (SHARED_KEYS.includes(key))
    return at !== 'postgresql' && `${at}.${key}` !== 'bootstrap.pg_hba' && 'takes effect only below postgresql';
  if (at === PARAMETERS.join('.') || scalarText(value) === '') return false;
  if (RECOVERY_PARAMETER.test(key)) return 'takes effect only below postgresql.recovery_conf';
  const current = valueAt(inForce, [...PARAMETERS, key]) ?? DEFAULT_PARAMETERS[key];
  return PARAMETER_NAMES.has(key) && !isSame(value, current) && 'takes effect only below postgresql.parameters';
}

/** Patroni splits no key at its dots. Among parameters, a dot belongs to the name of an extension's setting. */
function describeDottedKey(key: string, value: unknown, { at, level }: Place, inForce: Mapping): string | false {
  const [section = '', ...rest] = key.split('.');
  const name = rest.at(-1);
  const isOfPatroni = [...FILE_SECTIONS, 'postgres', 'patroni', 'dcs'].includes(section);
  if (name === undefined || (at === PARAMETERS.join('.') && !isOfPatroni)) return false;
  const why = elsewhere(name, value, { at: 'unknown', level }, inForce);
  if (why) return `is not a setting, and ${name} ${why}`;
  return FILE_SECTIONS.includes(section) && `is not a setting: write ${rest.join('.')} indented below ${section}`;
}

/** Installers keep labels of their own at the top, so only a key that resembles one of Patroni's counts there. */
function misspelled(key: string, value: unknown, { at, level }: Place, config: Mapping): string | false {
  if (at === PARAMETERS.join('.')) return misspelledParameter(key.toLowerCase());
  const isOfPostgresql = at === 'postgresql';
  if (!isOfPostgresql && (at !== '' || level === 'local')) return false;
  const atTop = [...SCALAR_NAMES, ...DYNAMIC_SECTIONS, 'postgresql'];
  const isKnown = [...atTop, ...POSTGRESQL_KEYS, ...TAG_NAMES, 'tags', 'watchdog'].includes(newNameOf(key));
  if (isKnown || BY_ROLE.test(key) || PARAMETER_NAMES.has(key) || SET_BY_PATRONI.includes(key)) return false;
  // Each way to make a replica has a section of its name.
  const methods = listOf(valueAt(config, ['postgresql', 'create_replica_methods']));
  if (isOfPostgresql && (methods.includes(key) || 'command' in sectionOf(value))) return false;
  const guess = didYouMean(key, isOfPostgresql ? [...POSTGRESQL_KEYS, 'ignore_slots'] : atTop);
  const isUnknown = isOfPostgresql && level === 'dynamic' && scalarText(value) !== '';
  return (guess !== '' || isUnknown) && `is not a setting${guess}`;
}

/** Whether a name in lower case is a slip of one of PostgreSQL's parameters. */
export function isMisspelledParameter(name: string): boolean {
  return misspelledParameter(name) !== false;
}

/** Forks and later releases have parameters of their own, so only a slip of two letters counts. */
function misspelledParameter(name: string): string | false {
  if (PARAMETER_NAMES.has(name) || RECOVERY_PARAMETER.test(name) || name.includes('.')) return false;
  const meant = [...PARAMETER_NAMES].find(
    (known) => distance(known, name.replaceAll('-', '_')) <= Math.min(2, name.length / 5),
  );
  return meant !== undefined && `is not a parameter: did you mean ${meant}?`;
}

/** Keys that resemble one that the section lacks. Any other may be a label, or hold a YAML anchor. */
function typos(config: Mapping, path: string[], known: readonly string[], release: string | undefined): Ignored[] {
  const lacking = known.filter((key) => !(key in sectionOf(valueAt(config, path))));
  return below(config, path, (key) => {
    const guess = known.includes(key) || !mayCallUnknown(key, release) ? '' : didYouMean(key, lacking);
    return guess !== '' && `is not a setting${guess}`;
  });
}

function refusedParameters(config: Mapping, level: Level, dynamic: Mapping): Ignored[] {
  const accepted = acceptedParameters(valueAt(dynamic, PARAMETERS), 'dynamic');
  const inForce: Mapping = { ...DEFAULT_PARAMETERS, wal_keep_size: '128MB', wal_keep_segments: 8, ...accepted };
  return below(config, PARAMETERS, (key, value) => {
    if (!(key in inForce) || isSame(value, inForce[key]) || key in acceptedParameters({ [key]: value }, level))
      return false;
    return level === 'local' ? ONLY_DYNAMIC : 'has a value that Patroni refuses';
  });
}

function newNameOf(key: string): string {
  return Object.keys(withNewNames({ [key]: null }))[0] ?? key;
}

function isSame(one: unknown, other: unknown): boolean {
  const plain = (value: unknown): string => scalarText(parseBoolean(value) ?? value).replace('hot_standby', 'replica');
  return plain(one) === plain(other);
}
