import { hideArguments, listArguments } from '../../../core/secrets/commands.js';
import { digestSecret, HIDDEN } from '../../../core/secrets/hidden.js';
import { isSecretName, maskPasswords } from '../../../core/secrets/places.js';
import { SCALAR_NAMES } from './dynamic-config.js';
import { parameterNames } from './parameter-names.js';
import { RECOVERY_PARAMETER } from './parameters.js';
import { parseBoolean, scalarText, sectionOf } from './values.js';

/** Which of Patroni's and PostgreSQL's settings can hold a secret. A path is such as `postgresql.parameters.work_mem`. */

type Path = readonly string[];

const COMMAND = /(?:^|[._])command$|(?:^|\.)(?:pre_promote|before_stop|post_init|post_bootstrap|callbacks\.\w+)$/i;
const PLAIN_PATHS = [
  /^(permanent_(replication_)?)?slots\.[^.]+\.(type|database|plugin|cluster_type)$/,
  /^ignore_slots\.\d+\.(name|type|database|plugin)$/,
  /^standby_cluster\.(host|port|primary_slot_name|recovery_min_apply_delay|create_replica_methods)$/,
  /^postgresql\.(pg_ident|create_replica_methods|pg_ctl_timeout)$/,
];

/** Whether Patroni or PostgreSQL runs the setting with this name or path as a command. */
export function isCommandSetting(name: string): boolean {
  return COMMAND.test(name);
}

/** Returns a value of the dynamic configuration only if it is a switch, or if its setting is known to hold no secret. */
export function maskSetting(path: Path, text: string): string {
  // A comment, and the options of a method such as ldapbindpasswd, can hold a password.
  if (path.join('.') === 'postgresql.pg_hba') return text.replace(/\s*(#|"?\w+"?\s*=).*/s, ` ${HIDDEN}`).trim();
  return text === '' || parseBoolean(text) !== undefined || isPlain(path) ? text : HIDDEN;
}

/** As `maskSetting`, for a parameter of PostgreSQL. A command keeps its program, and a small number stays. */
export function maskParameter(name: string, text: string): string {
  // That is what PostgreSQL shows as archive_command while archive_mode is off.
  if (text === '(disabled)' || /^\d{1,6}[a-zA-Z]{0,3}$/.test(text)) return text;
  return isCommandSetting(name) ? hideArguments(text) : maskSetting(['postgresql', 'parameters', name], text);
}

function isPlain(path: Path): boolean {
  const name = path.join('.');
  const [, parameter] = /^postgresql\.(?:parameters|recovery_conf)\.(.*)/s.exec(name.toLowerCase()) ?? [];
  if (parameter === undefined) return SCALAR_NAMES.includes(name) || PLAIN_PATHS.some((one) => one.test(name));
  const isKnown = parameterNames().includes(parameter) || RECOVERY_PARAMETER.test(parameter);
  return isKnown && !isCommandSetting(parameter) && !parameter.includes('conninfo');
}

/**
 * Returns the value of one of Patroni's keys in the DCS without its secrets. The hidden settings of `config` get digests,
 * so that the judge still sees which of them has changed.
 */
export function maskDcsValue(key: string, value: string): string {
  const isConfig = key === 'config';
  if (!isConfig && !value.startsWith('{')) return maskPasswords(value);
  try {
    return JSON.stringify(mapScalars(JSON.parse(value), isConfig ? maskStoredSetting : maskMemberField));
  } catch {
    return value === '' ? value : HIDDEN;
  }
}

/** Returns a member's tags without their secrets. */
export function maskTags<Tags>(tags: Tags): Tags {
  return mapScalars(tags, maskMemberField, ['tags']) as Tags;
}

function maskStoredSetting(path: Path, value: unknown): unknown {
  const text = scalarText(value);
  const masked = isCommandSetting(path.join('.')) ? hideArguments(text) : maskSetting(path, text);
  return masked === text ? value : masked.replaceAll(HIDDEN, digestSecret(text));
}

function maskMemberField([section, name = '']: Path, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (section === 'pending_restart_reason') return maskParameter(name, value);
  return section === 'tags' && isSecretName(name)
    ? HIDDEN
    : maskPasswords(value.replace(/(?<=:\/\/\S*\?)(?!application_name=)\S+/, HIDDEN));
}

/** The items of a list of scalars have the path of their list. */
function mapScalars(value: unknown, map: (path: Path, scalar: unknown) => unknown, path: Path = []): unknown {
  if (value === null || value === undefined) return value;
  if (typeof value !== 'object') return map(path, value);
  if (Array.isArray(value))
    return value.map((item, index) => mapScalars(item, map, typeof item === 'object' ? [...path, `${index}`] : path));
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, mapScalars(inner, map, [...path, key])]));
}

/** Returns what a program could repeat of the secrets in a configuration: its passwords, and its commands' arguments. */
export function listSecrets(config: unknown): string[] {
  const found: string[] = [];
  const collect = (path: Path, value: unknown): void => {
    const text = scalarText(value);
    if (isCommandSetting(path.join('.'))) found.push(...listArguments(text));
    else if (parseBoolean(text) === undefined && isPassword(config, path)) found.push(text);
  };
  mapScalars(config, collect);
  return found;
}

/** Patroni passes the other keys of a replica's or a bootstrap's method to its command, as arguments. */
function isPassword(config: unknown, path: Path): boolean {
  const section = path.slice(0, -1).reduce((inner, key) => sectionOf(inner[key]), sectionOf(config));
  return /(?:pass(?:word|phrase)|secret|token)$/i.test(path.at(-1) ?? '') || 'command' in section;
}
