import { hideSecret, hideCommandSetting, hideNamed, hideValue } from '../../../core/secrets/input.js';
import { isSecretName, isValue } from '../../../core/secrets/suspects.js';
import { isCommandSetting, maskParameter } from './secret-settings.js';

/**
 * The secrets in the settings that a user has written for a test cluster. Unlike those that are read from a cluster,
 * such settings are used again, so a harmless command or value stays.
 */

/** Extensions whose parameters are no secrets of an application. */
const OF_EXTENSION =
  /^(?:pg_\w+|auto_explain|auth_delay|pgaudit|plpgsql|cron|timescaledb|citus|pglogical|postgis|hnsw|ivfflat)\./i;
/** A quantity, or a word that is too short for a secret. */
const SHORT = /^(?:-?\d{1,6}(?:\.\d+)?\s?[a-zA-Z]{0,3}|[a-z]{1,5})$/;

/** Returns the value of a parameter of PostgreSQL without its secrets. */
export function hideInParameter(name: string, text: string): string {
  if (isCommandSetting(name)) return hideCommandSetting(text);
  if (/conninfo/i.test(name) || OF_EXTENSION.test(name)) return hideValue(name, text);
  const isCustom = name.includes('.');
  const isPlain = (maskParameter(name, text) === text || SHORT.test(text)) && !(isCustom && isSecretName(name));
  return isPlain || !isValue(text) ? text : hideSecret(text, `${name}=`);
}

/** The same for any setting of Patroni. Its path is such as `postgresql.recovery_conf.restore_command`. */
export function hideInSetting(path: readonly string[], text: string): string {
  const [section, name = ''] = path.length > 1 ? path.slice(-2) : ['', ...path];
  if (section === 'parameters' || section === 'recovery_conf') return hideInParameter(name, text);
  if (isCommandSetting(path.join('.'))) return hideCommandSetting(text);
  if (isSecretName(name)) return hideValue(name, text);
  const isOfNames = /(?:^|\.)(?:pg_hba|pg_ident|\w*slots)(?:\.|$)/.test(path.join('.'));
  return isOfNames ? hideNamed(text) : hideValue(name, text);
}
