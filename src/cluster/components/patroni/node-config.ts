import { isTruthy, parseBoolean, parseInteger, scalarText, sectionOf, type Mapping } from './values.js';
import { tryPyYaml } from './pyyaml.js';

/** How Patroni puts a node's configuration together from its file and its environment (patroni/config.py). */

/** In the order in which Patroni looks for them: it uses the first that it finds. */
export const DCS_SECTIONS: readonly string[] = [
  'consul',
  'etcd',
  'etcd3',
  'exhibitor',
  'kubernetes',
  'raft',
  'zookeeper',
];

/** The name of the section that Patroni takes its DCS from, among those that any of these configurations has. */
export function usedDcsSection(...configs: readonly (Mapping | undefined)[]): string | undefined {
  return DCS_SECTIONS.find((name) => configs.some((config) => config && name in config));
}

/** The variables after `PATRONI_`, in lower case, and the paths that they set (docs/ENVIRONMENT.rst). */
const VARIABLES: readonly [RegExp, string][] = [
  [/^(name|namespace|scope|site|thread_(?:pool|stack)_size)$/, '$1'],
  [/^(restapi|ctl)_(username|password)$/, '$1.authentication.$2'],
  [/^(etcd3?)_(username|password)$/, '$1.$2'],
  [
    /^(replication|superuser|rewind)_(username|password|ssl\w+|gssencmode|channel_binding)$/,
    'postgresql.authentication.$1.$2',
  ],
  [/^postgresql_(listen|(?:connect|proxy)_address|(?:config|data|bin)_dir|pgpass)$/, 'postgresql.$1'],
  [/^postgresql_bin_(\w+)$/, 'postgresql.bin_name.$1'],
  [/^citus_(group|database)$/, 'citus.$1'],
  [/^(restapi|ctl|log|raft|kubernetes)_(\w+)$/, '$1.$2'],
  [/^log(level|format)$/, 'log.$1'],
  [
    /^(consul|etcd3?|exhibitor|zookeeper)_(hosts?|port|use_(?:proxies|ssl)|protocol|srv(?:_suffix)?|url|proxy|(?:ca)?cert|key(?:_password)?|verify(?:_hostname)?|hostname_checks_common_name|token|checks|dc|consistency|register_service|service_\w+|set_acls|auth_data)$/,
    '$1.$2',
  ],
];

/** The setting that a variable stands for; undefined where it stands for none. */
export function pathOfVariable(variable: string): string[] | undefined {
  const name = /^PATRONI_([A-Z\d_]+)$/.exec(variable)?.[1]?.toLowerCase() ?? '';
  const rule = VARIABLES.find(([pattern]) => pattern.test(name));
  return rule && name.replace(...rule).split('.');
}

/** A further file of a configuration directory over those before it: maps are merged, and null removes a key. */
export function patched(config: Mapping, file: Mapping): Mapping {
  const result = new Map(Object.entries(config));
  for (const [key, value] of Object.entries(file)) {
    const before = result.get(key);
    const areMaps = [before, value].every((one) => sectionOf(one) === one);
    if (value === null) result.delete(key);
    else result.set(key, areMaps ? patched(sectionOf(before), sectionOf(value)) : value);
  }
  return Object.fromEntries(result);
}

/** A node's file, with the `PATRONI_*` variables over it. A section without content does not count. */
export function withEnvironment(file: unknown, variables: Readonly<Record<string, string | undefined>>): Mapping {
  let config: Mapping = Object.fromEntries(Object.entries(sectionOf(file)).filter(([, value]) => value !== null));
  for (const [variable, text] of Object.entries(variables)) {
    const path = pathOfVariable(variable);
    const value = path && text ? valueOfVariable(variable, text) : undefined;
    // Patroni compares the two as texts, and keeps the file's value if they are equal.
    const isSame = typeof value === 'number' && valueAt(config, path ?? []) === String(value);
    if (path && value !== undefined && !isSame) config = withValue(config, path, value);
  }
  return config;
}

function valueOfVariable(variable: string, text: string): unknown {
  if (/_(GROUP|PORT)$/.test(variable)) return parseInteger(text);
  if (/_(HOSTS|CHECKS|PARTNER_ADDRS|ALLOWLIST)$/.test(variable)) return listOf(text);
  if (variable.endsWith('_KUBERNETES_LABELS')) return yamlIn(text.trim().startsWith('{') ? text : `{${text}}`);
  if (variable.endsWith('_KUBERNETES_PORTS')) return yamlIn(/^\s*-|\[/.test(text) ? text : `[${text}]`);
  return /_(USE_PROXIES|REGISTER_SERVICE|INCLUDE_MEMBERS|USE_ENDPOINTS)$/.test(variable) ? parseBoolean(text) : text;
}

function yamlIn(text: string): unknown {
  return valueAt(tryPyYaml(`value:\n${text.replaceAll(/^/gm, '  ')}`)?.value, ['value']);
}

/** The items of a list, or of a text with commas, as `hosts` may be. */
export function listOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.map(scalarText);
  const items = scalarText(value)
    .trim()
    .replace(/^\[(.*)\]$/s, '$1')
    .split(/[,\n]/);
  return items.map((item) => item.replaceAll(/^\s*- |['"]/g, '').trim()).filter((item) => item !== '');
}

export function withValue(config: Mapping, [key = '', ...rest]: readonly string[], value: unknown): Mapping {
  return { ...config, [key]: rest.length === 0 ? value : withValue(sectionOf(config[key]), rest, value) };
}

/** The value at a path; undefined where there is none. */
export function valueAt(config: unknown, path: readonly string[]): unknown {
  return path.reduce((at, key) => sectionOf(at)[key], config);
}

/** The name of the member; Spilo has it below `postgresql`. */
export function memberName(local: Mapping): string | undefined {
  return scalarText(local['name'] ?? valueAt(local, ['postgresql', 'name'])) || undefined;
}

/** The dynamic configuration that this node gives a new cluster. With Citus, quorum mode is the default. */
export function bootstrapConfig(local: Mapping): Mapping {
  const { group, database } = sectionOf(local['citus']);
  const hasCitus = Number.isInteger(group) && typeof database === 'string';
  return { ...(hasCitus ? { synchronous_mode: 'quorum' } : {}), ...sectionOf(valueAt(local, ['bootstrap', 'dcs'])) };
}

/** With accounts outside `authentication`, as before 1.0, the key `pg_rewind` overrules every `use_pg_rewind`. */
export function legacyRewind(postgresql: Mapping): boolean | undefined {
  const isLegacy = !('authentication' in postgresql) && isTruthy(postgresql['superuser'] ?? postgresql['replication']);
  return isLegacy ? 'pg_rewind' in postgresql : undefined;
}
