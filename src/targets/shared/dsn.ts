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
import { requiresTls, securityOf } from '../../core/libpq/security.js';

/** A run reaches containers at addresses that no certificate names, and from clients that have none of these. */
const UNSUPPORTED: readonly Keyword[] = [
  'sslrootcert',
  'sslcrl',
  'sslcert',
  'sslkey',
  'ssl_min_protocol_version',
  'ssl_max_protocol_version',
  'require_auth',
  'options',
];

/**
 * The login of `--dsn`, and the option without its secrets. The hosts are those of the project.
 * @throws UsageError `DSN`; `CONNECTION_SETTING` for what a run cannot honour.
 */
export function readDsn(text: string, env: Environment = process.env): { login: LibpqParameters; shown: string } {
  const given = without(parseConninfo(text, '--dsn', 'DSN'), 'host', 'hostaddr', 'port');
  return { login: readLogin(given, '--dsn', env), shown: formatConninfo(given) };
}

/** Completes the login of an option as libpq does. @throws UsageError `CONNECTION_SETTING` */
export function readLogin(given: LibpqParameters, option: string, env: Environment): LibpqParameters {
  const login = withDefaults({ ...given, host: '' }, env);
  const refuse = (keyword: Keyword, value = '') => {
    const { variable } = ruleOf(keyword);
    return badSetting(
      `${option}: ${keyword}${value} is not supported in a run on your cluster`,
      `Leave it out${variable ? `, and unset ${variable}` : ''}. sslmode=require encrypts, without certificates.`,
    );
  };
  const unsupported = UNSUPPORTED.find((keyword) => login[keyword]);
  if (unsupported) throw refuse(unsupported);
  if (login.sslmode?.startsWith('verify-')) throw refuse('sslmode', `=${login.sslmode}`);
  if (login.channel_binding === 'require') throw refuse('channel_binding', '=require');
  if (login.sslnegotiation === 'direct') throw refuse('sslnegotiation', '=direct');
  if (requiresTls(login.sslmode) && securityOf(login, env).tls?.rejectUnauthorized) {
    throw refuse('sslmode', '=require with ~/.postgresql/root.crt');
  }
  return login;
}

/** Whether to use TLS, for each attempt in turn. Without an sslmode plain sessions come first: a pooler may lack TLS. */
export function tlsAttempts({ sslmode = 'allow' }: LibpqParameters): boolean[] {
  return { disable: [false], allow: [false, true], prefer: [true, false] }[sslmode] ?? [true];
}
