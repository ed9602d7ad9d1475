import { UsageError } from '../errors.js';
import { didYouMean, oneOf } from '../nearest.js';

interface Rule {
  /** The environment variable that has its default. */
  variable?: string;
  /** The values that can be honoured; absent: any. The others are refused. */
  values?: readonly string[];
}

export const TLS_VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'] as const;

/** The parameters of libpq 18 (PostgreSQL documentation, "Parameter Key Words" and "Environment Variables"). */
const RULES = {
  host: { variable: 'PGHOST' },
  hostaddr: { variable: 'PGHOSTADDR' },
  port: { variable: 'PGPORT' },
  dbname: { variable: 'PGDATABASE' },
  user: { variable: 'PGUSER' },
  password: { variable: 'PGPASSWORD' },
  passfile: { variable: 'PGPASSFILE' },
  service: { variable: 'PGSERVICE' },
  // Without their variables: what is measured must not depend on the user's shell.
  options: {},
  application_name: {},
  connect_timeout: {},
  target_session_attrs: {
    variable: 'PGTARGETSESSIONATTRS',
    values: ['any', 'read-write', 'read-only', 'primary', 'standby'],
  },
  load_balance_hosts: { variable: 'PGLOADBALANCEHOSTS', values: ['disable', 'random'] },

  sslmode: { variable: 'PGSSLMODE', values: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] },
  sslnegotiation: { variable: 'PGSSLNEGOTIATION', values: ['postgres', 'direct'] },
  sslrootcert: { variable: 'PGSSLROOTCERT' },
  sslcrl: { variable: 'PGSSLCRL' },
  sslcert: { variable: 'PGSSLCERT' },
  sslkey: { variable: 'PGSSLKEY' },
  sslpassword: {},
  ssl_min_protocol_version: { variable: 'PGSSLMINPROTOCOLVERSION', values: TLS_VERSIONS },
  ssl_max_protocol_version: { variable: 'PGSSLMAXPROTOCOLVERSION', values: TLS_VERSIONS },
  channel_binding: { variable: 'PGCHANNELBINDING', values: ['disable', 'prefer', 'require'] },
  require_auth: { variable: 'PGREQUIREAUTH' },

  // pg or Node cannot do these, or only some of their values.
  sslcertmode: { variable: 'PGSSLCERTMODE', values: ['disable', 'allow'] },
  sslsni: { variable: 'PGSSLSNI', values: ['1'] },
  sslcrldir: { variable: 'PGSSLCRLDIR', values: [] },
  sslkeylogfile: { values: [] },
  requirepeer: { variable: 'PGREQUIREPEER', values: [] },
  gssencmode: { variable: 'PGGSSENCMODE', values: ['disable', 'prefer'] },
  gssdelegation: { variable: 'PGGSSDELEGATION', values: ['0'] },
  min_protocol_version: { variable: 'PGMINPROTOCOLVERSION', values: ['3.0'] },
  replication: { values: ['0', 'false', 'off', 'no'] },
  scram_client_key: { values: [] },
  scram_server_key: { values: [] },
  oauth_issuer: { values: [] },
  oauth_client_id: { values: [] },
  oauth_client_secret: { values: [] },
  oauth_scope: { values: [] },

  // Without effect, and none of them protects a connection that we can make.
  client_encoding: {},
  fallback_application_name: {},
  keepalives: {},
  keepalives_idle: {},
  keepalives_interval: {},
  keepalives_count: {},
  tcp_user_timeout: {},
  max_protocol_version: {},
  sslcompression: {},
  krbsrvname: {},
  gsslib: {},
} satisfies Record<string, Rule>;

export type Keyword = keyof typeof RULES;
export type LibpqParameters = { [Key in Keyword]?: string };
export type Environment = Readonly<Record<string, string | undefined>>;

export const KEYWORDS = Object.keys(RULES) as Keyword[];

export function isKeyword(word: string): word is Keyword {
  return Object.hasOwn(RULES, word);
}

export function without(parameters: LibpqParameters, ...keywords: Keyword[]): LibpqParameters {
  return Object.fromEntries(Object.entries(parameters).filter(([keyword]) => !keywords.includes(keyword as Keyword)));
}

export function ruleOf(keyword: Keyword): Rule {
  return RULES[keyword];
}

/**
 * Returns the value of a parameter if it can be honoured.
 * @param where Its origin, for the message: an option, a variable or `file:line:column`.
 * @throws UsageError `CONNECTION_SETTING`
 */
export function checkedValue(keyword: Keyword, value: string, where: string): string {
  const { values } = ruleOf(keyword);
  if (!values || (values.length === 0 && value === '')) return value;
  if (values.length === 0) throw badSetting(`${where}: ${keyword} is not supported`, 'Connect without it, if you may.');
  const known = values.find((one) => one.toLowerCase() === value.toLowerCase());
  if (known !== undefined) return known;
  // After a wrong separator, the rest of the value may be a password.
  const shown = value.replace(/[=:].*/s, '…') || 'nothing';
  throw badSetting(`${where}: expected ${keyword} as ${oneOf(values)}, got ${shown}${didYouMean(shown, values)}`);
}

export function badSetting(message: string, hint?: string): UsageError {
  return new UsageError(message, { code: 'CONNECTION_SETTING', ...(hint === undefined ? {} : { hint }) });
}
