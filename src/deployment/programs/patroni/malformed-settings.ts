import { didYouMean } from '../../../core/nearest.js';
import { readDynamicConfig, textsTakenAsOn } from '../../../cluster/components/patroni/dynamic-config.js';
import { below, ignored, SLOT_KEYS, type Ignored } from '../../../cluster/components/patroni/ignored.js';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { readTags, tagMeant, UNPARSED_TAGS } from '../../../cluster/components/patroni/tags.js';
import {
  isTruthy,
  parseBoolean,
  parseInteger,
  scalarText,
  sectionOf,
  type Mapping,
} from '../../../cluster/components/patroni/values.js';

/** Values in the right place whose form Patroni cannot use. */

export const SLOT_NAME = /^[a-z\d_]{1,63}$/;
const SLOT_FIELDS = ['type', 'database', 'plugin'];
const STANDBY_KEYS = `host port primary_slot_name create_replica_methods restore_command archive_cleanup_command
  recovery_min_apply_delay`.split(/\s+/);
const CALLBACKS = ['on_start', 'on_stop', 'on_restart', 'on_reload', 'on_role_change'];
const NOT_A_SLOT = 'is not a valid slot name, which has only lower-case letters, digits and underscores';

export function malformedInDynamic(dynamic: Mapping): Ignored[] {
  return [
    ...inSlots(dynamic),
    ...inIgnoreSlots(dynamic['ignore_slots']),
    ...inStandbyCluster(dynamic),
    ...inPostgresql(dynamic),
    ...below(
      dynamic,
      ['postgresql'],
      (key, value) =>
        key === 'use_slots' && parseBoolean(value) === undefined && 'is not a boolean, and is treated as off',
    ),
  ];
}

export function malformedInFile(file: Mapping): Ignored[] {
  return [
    ...inPostgresql(file),
    ...inTags(file),
    ...oneOfWords(file, ['watchdog', 'mode'], /^(required?|auto(matic)?|false|off|disabled?)$/i, 'off'),
    ...oneOfWords(file, ['restapi', 'verify_client'], /^(required|optional|none|false|)$/i, 'none'),
  ];
}

/** Sources: watchdog/base.py, parse_mode; api.py, reload_config. */
function oneOfWords(file: Mapping, path: string[], words: RegExp, otherwise: string): Ignored[] {
  const value = valueAt(file, path) ?? otherwise;
  if (words.test(scalarText(value)) || isOpen(value)) return [];
  return [ignored(path, `has a value that Patroni does not know, and is treated as ${otherwise}`)];
}

/** Source: dcs/__init__.py, _merge_permanent_slots. */
function inSlots(dynamic: Mapping): Ignored[] {
  const [key, ...overruled] = SLOT_KEYS.filter((one) => isTruthy(dynamic[one]));
  if (key === undefined) return [];
  const lost = (path: string[], why: string): Ignored[] => [ignored(path, why, 'loses-slot')];
  if (!readDynamicConfig(dynamic).postgresql.use_slots) return lost([key], 'needs postgresql.use_slots');
  const entries = Object.entries(sectionOf(dynamic[key])).flatMap(([name, entry]) => {
    const path = [key, name];
    const { database, plugin, type } = sectionOf(entry);
    const isWhole = isTruthy(database) && isTruthy(plugin);
    if (!SLOT_NAME.test(name)) return lost(path, NOT_A_SLOT);
    if (isTruthy(entry) && !isMapping(entry)) return lost(path, 'needs names and values, such as type: physical');
    if (type !== undefined && type !== 'physical' && type !== 'logical')
      return lost([...path, 'type'], 'has to be physical or logical');
    if (type === 'logical' && !isWhole) return lost(path, 'needs both database and plugin');
    if (type === undefined && !isWhole && isTruthy(database ?? plugin))
      return lost(path, 'is created as a physical slot, since a logical one needs both database and plugin');
    if (type === 'physical' && isWhole)
      return lost(path, 'is created as a physical slot, whatever its database and plugin');
    return unknownKeys(sectionOf(entry), path, [...SLOT_FIELDS, 'cluster_type']);
  });
  return [
    ...needs('names and values', dynamic, [key], 'trips'),
    ...entries,
    ...overruled.flatMap((other) => lost([other], `is overruled by ${key}`)),
  ];
}

/** Source: postgresql/slots.py, ignore_replication_slot. An error there also keeps it from making missing slots. */
export function inIgnoreSlots(matchers: unknown): Ignored[] {
  if (!Array.isArray(matchers)) return needs('a list', { ignore_slots: matchers }, ['ignore_slots'], 'trips');
  return matchers.flatMap((matcher: unknown, index) => {
    const path = ['ignore_slots', String(index)];
    const { name, type } = sectionOf(matcher);
    if (!isMapping(matcher)) return ignored(path, 'needs names and values, such as name: my_slot', 'trips');
    if (name !== undefined && name !== null && (typeof name !== 'string' || !(SLOT_NAME.test(name) || isOpen(name))))
      return ignored([...path, 'name'], NOT_A_SLOT, 'loses-slot');
    if (isTruthy(type) && type !== 'physical' && type !== 'logical')
      return ignored([...path, 'type'], 'has to be physical or logical', 'loses-slot');
    return unknownKeys(sectionOf(matcher), path, ['name', ...SLOT_FIELDS]);
  });
}

/** Source: global_config.py, is_standby_cluster; ha.py, get_remote_member. */
function inStandbyCluster(dynamic: Mapping): Ignored[] {
  const path = ['standby_cluster'];
  const section = sectionOf(dynamic['standby_cluster']);
  // Templates leave a list of methods in a section that is otherwise empty.
  const saysSomething = Object.entries(section).some(
    ([key, value]) => key !== 'create_replica_methods' && isTruthy(value),
  );
  const isIdle = saysSomething && !readDynamicConfig(dynamic).standby_cluster;
  return [
    ...needs('names and values', dynamic, path, 'trips'),
    ...(isIdle ? [ignored(path, 'needs host, port or restore_command, so this is a primary cluster')] : []),
    ...inHost(section['host'], [...path, 'host']),
    ...unknownKeys(section, path, STANDBY_KEYS),
    ...needs('a list', dynamic, [...path, 'create_replica_methods']),
  ];
}

/** Patroni hands it to libpq as it is. */
function inHost(host: unknown, path: string[]): Ignored[] {
  if (Array.isArray(host) && host.length > 0)
    return [ignored(path, 'needs one string, with commas between the hosts', 'trips')];
  const hasPort = /(^|,)\s*[\w.-]+:\d+\s*(,|$)/.test(scalarText(host));
  return hasPort ? [ignored(path, 'has a port, which belongs in standby_cluster.port', 'trips')] : [];
}

/** Patroni goes through a text letter by letter where it expects a list (postgresql/config.py, bootstrap.py). */
function inPostgresql(config: Mapping): Ignored[] {
  const at = (key: string): string[] => ['postgresql', key];
  return [
    ...needs('a list', config, at('pg_hba'), 'trips'),
    ...['pg_ident', 'create_replica_methods'].flatMap((key) => needs('a list', config, at(key))),
    ...needs('names and values', config, at('recovery_conf'), 'trips'),
    ...needs('names and values', config, at('callbacks')),
    ...unknownKeys(sectionOf(valueAt(config, at('callbacks'))), at('callbacks'), CALLBACKS),
    ...below(config, at('recovery_conf'), (key, value) => {
      const isOwn = /^(recovery_target|primary_(conninfo|slot_name)$)/i.test(key);
      return isOwn && isTruthy(value) && value !== 'latest' && 'is set by Patroni itself';
    }),
  ];
}

/** Source: tags.py. */
function inTags(file: Mapping): Ignored[] {
  const tags = sectionOf(file['tags']);
  const inForce = readTags(tags);
  const why = (key: string, value: unknown): string | false => {
    const meant = tagMeant(key);
    if (meant !== undefined) return isTruthy(value) && `is not the tag ${meant}`;
    if (isOpen(value)) return false;
    if (key === 'nostream') return parseBoolean(value) === undefined && 'is not a boolean, and is treated as off';
    if (key === 'replicatefrom')
      return isTruthy(value) && typeof value !== 'string' && "needs one member's name, as a string";
    if (key !== 'failover_priority' && key !== 'sync_priority') return false;
    const [priority, tag] = [parseInteger(value), key === 'sync_priority' ? 'nosync' : 'nofailover'] as const;
    if (priority === undefined) return 'is not a number, and is treated as 1';
    return inForce[tag] !== priority <= 0 && `is overruled by ${tag}`;
  };
  return [
    ...needs('names and values', file, ['tags'], 'stops'),
    ...below(file, ['tags'], why),
    ...textsTakenAsOn(file, 'tags', UNPARSED_TAGS).map(({ path, message }) => ({ path, text: message })),
  ];
}

function needs(
  form: 'a list' | 'names and values',
  config: Mapping,
  path: string[],
  harm?: Ignored['harm'],
): Ignored[] {
  const value = valueAt(config, path);
  if (!isTruthy(value) || isOpen(value) || (form === 'a list' ? Array.isArray(value) : isMapping(value))) return [];
  const found = isMapping(value) ? 'names and values' : Array.isArray(value) ? 'a list' : 'one value';
  const result = harm && (harm === 'stops' ? ', so Patroni does not start' : ', so Patroni fails when it uses it');
  return [ignored(path, `needs ${form} but has ${found}${result ?? ''}`, harm)];
}

function unknownKeys(section: Mapping, path: string[], known: readonly string[]): Ignored[] {
  return Object.keys(section)
    .filter((key) => !known.includes(key) && section[key] !== '')
    .map((key) => ignored([...path, key], `is not a setting${didYouMean(key, known)}`));
}

function isMapping(value: unknown): boolean {
  return sectionOf(value) === value;
}

/** A placeholder may become any value. */
function isOpen(value: unknown): boolean {
  return /\{\{|\$\{?\w/.test(scalarText(value));
}
