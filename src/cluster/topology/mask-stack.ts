import { hideArguments, listArguments, ownTexts } from '../../core/secrets/commands.js';
import { mapTexts, type TextPath } from '../../core/secrets/map-texts.js';
import { rememberPasswords, rememberSecret } from '../../core/secrets/mask.js';
import { isSecretName, isValue } from '../../core/secrets/places.js';
import { isCommandSetting } from '../components/patroni/secret-settings.js';
import { PASSWORD_STAND_IN } from '../components/pgbouncer/twin-paths.js';

/** The secrets in the settings that a user has written for a test cluster. Each hidden value is remembered. */

/** Where the files of HAProxy, PgBouncer, keepalived, vip-manager and etcd have a secret. */
const IN_FILE =
  /(\bstats\s+auth\s+[^\s:]*:|\bauth_pass\s+|\buser\s+\S+\s+(?:insecure-)?password\s+|(?:password|token)"?\s*[=:]\s*"?|Authorization:?\\?\s+"?(?:\w+\\?\s+)?)([^\s"\\]+)/gi;
const WITH_FILES = ['pgbouncer', 'haproxy'];
/** What a twin has in the place of the user's secrets. */
const STAND_IN = new RegExp(`^(?:(?:secret|token)\\d+|hidden|redacted|simple|${PASSWORD_STAND_IN})$`, 'i');
/** The parameter of an application, and not of an extension that we know. */
const CUSTOM =
  /^(?!(?:pg_\w+|auto_explain|auth_delay|pgaudit|plpgsql|cron|timescaledb|citus|pglogical|postgis|hnsw|ivfflat)\.).+\./i;

/** Returns a text of a scenario's `stack` without its secrets; undefined at a path that is for no secret. */
export function hideInStack([key, ...rest]: TextPath, text: string): string | undefined {
  const names = rest.filter((step) => typeof step === 'string');
  if (key === 'postgresql') return hideInSetting(['parameters', ...names], text);
  if (key === 'patroni' || key === 'local' || key === 'tags') return hideInSetting(names, text);
  if (!WITH_FILES.includes(String(key)) && !(key === 'programs' && names[0] === 'file')) return undefined;
  return text.replace(IN_FILE, (all, before: string, value: string) =>
    STAND_IN.test(value) ? all : before + rememberSecret(value),
  );
}

/** Returns a copy of a stack, or of some of its keys, without secrets. */
export function maskStack<Stack>(stack: Stack): Stack {
  return mapTexts(stack, hideInStack);
}

/** The same for one setting of Patroni. Its path is such as `postgresql.recovery_conf.restore_command`. */
export function hideInSetting(path: readonly string[], text: string): string {
  const [section, name = ''] = path.length > 1 ? path.slice(-2) : ['', ...path];
  if (ownTexts.has(text) || !isValue(text)) return text;
  if (isCommandSetting(path.join('.'))) {
    listArguments(text).forEach(rememberSecret);
    return hideArguments(text);
  }
  const isUnreadable = section === 'parameters' && CUSTOM.test(name) && !/^\d{1,6}[a-zA-Z]{0,3}$/.test(text);
  return isUnreadable || isSecretName(name) ? rememberSecret(text) : rememberPasswords(text);
}
