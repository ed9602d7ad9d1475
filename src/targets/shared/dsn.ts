import { withDefaults } from '../../core/libpq/connection.js';
import { formatConninfo, parseConninfo } from '../../core/libpq/conninfo.js';
import {
  badSetting,
  ruleOf,
  without,
  type Environment,
  type Keyword,
  type LibpqParameters,
} from '../../core/libpq/keywords.js';
import { chooseTls } from '../../core/libpq/server-check.js';
import type { TlsNeed } from '../../core/libpq/tls-need.js';
import { securityOf } from '../../core/libpq/security.js';

/** The sessions of a run have none of these. */
const UNSUPPORTED: readonly Keyword[] = [
  'sslcert',
  'sslkey',
  'ssl_min_protocol_version',
  'ssl_max_protocol_version',
  'require_auth',
  'options',
];

/**
 * The login of `--dsn`, and the option without its secrets. The addresses are those of the project, so its hosts stay
 * only with verify-full, as names that a certificate may have.
 * @throws UsageError `DSN`; and as readLogin.
 */
export function readDsn(text: string, env: Environment = process.env): { login: LibpqParameters; shown: string } {
  const all = parseConninfo(text, '--dsn', 'DSN');
  const given = without(all, 'host', 'hostaddr', 'port');
  const login = readLogin(given, '--dsn', env);
  const named = login.sslmode === 'verify-full' && all.host ? { host: all.host } : {};
  return { login: { ...login, ...named }, shown: formatConninfo({ ...given, ...named }) };
}

/** Completes the login of an option as libpq does. @throws UsageError `CONNECTION_SETTING`, `TLS_FILES` */
export function readLogin(given: LibpqParameters, option: string, env: Environment): LibpqParameters {
  const login = withDefaults({ ...given, host: '' }, env);
  const refuse = (keyword: Keyword, value = '') => {
    const { variable } = ruleOf(keyword);
    return badSetting(
      `${option}: ${keyword}${value} is not supported in a run on your cluster`,
      `Leave it out${variable ? `, and unset ${variable}` : ''}.`,
    );
  };
  const unsupported = UNSUPPORTED.find((keyword) => login[keyword]);
  if (unsupported) throw refuse(unsupported);
  if (login.channel_binding === 'require') throw refuse('channel_binding', '=require');
  if (login.sslnegotiation === 'direct') throw refuse('sslnegotiation', '=direct');
  if (login.sslrootcert === 'system') login.sslmode ??= 'verify-full';
  // A missing CA is refused before any host is asked.
  securityOf({ ...login, sslcertmode: 'disable' }, env);
  return login;
}

/**
 * The TLS of each attempt in turn, at a server with these names. Without an sslmode plain sessions come first: a pooler
 * may lack TLS.
 */
export function tlsAttempts(login: LibpqParameters, names: readonly string[]): TlsNeed[] {
  const { sslmode = 'allow', host = '' } = login;
  if (sslmode === 'disable') return [false];
  const tls = chooseTls(login, [...host.split(','), ...names]);
  return { allow: [false, tls], prefer: [tls, false] }[sslmode] ?? [tls];
}
