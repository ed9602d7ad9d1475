import { distance } from 'fastest-levenshtein';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { isNewerThanTables } from '../../../cluster/components/known-bugs/bug.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import {
  DATABASES,
  optionsOf,
  parameterOf,
  PARAMETERS,
  type Statement,
} from '../../../cluster/components/pgbouncer/config-file.js';

/** The names and values that PgBouncer takes (main.c and loader.c). `name@19` has come with 1.19. */

const ANY = /^/;
const POOL_MODE = /^(session|transaction|statement)$/i;
const PORT = /^\+?0*[1-9]/;

const ROWS: readonly [section: string, values: RegExp, names: string][] = [
  [PARAMETERS, POOL_MODE, 'pool_mode'],
  [PARAMETERS, /^(any|trust|plain|md5|cert|hba|ldap|pam|scram-sha-256)$/i, 'auth_type'],
  [PARAMETERS, /^(disable|allow|prefer|require|verify-ca|verify-full)$/i, 'client_tls_sslmode server_tls_sslmode'],
  [
    PARAMETERS,
    /^[-+]?(0x[\da-f]+|0[0-7]*|[1-9]\d*)$/i,
    `application_name_add_host default_pool_size disable_pqexec listen_backlog listen_port log_connections
    log_disconnections log_pooler_errors log_stats max_client_conn max_db_client_connections@24 max_db_connections
    max_packet_size max_prepared_statements@21 max_user_client_connections@24 max_user_connections min_pool_size
    peer_id@19 pkt_buf query_wait_notify@25 reserve_pool_size sbuf_loopcnt scram_iterations@25 server_fast_close
    server_reset_query_always server_round_robin so_reuseport stats_period syslog tcp_defer_accept tcp_keepalive
    tcp_keepcnt tcp_keepidle tcp_keepintvl tcp_socket_buffer tcp_user_timeout unix_socket_mode verbose`,
  ],
  [
    PARAMETERS,
    /^\+?((\d+\.?\d*|\.\d+)(e[-+]?\d+)?|0x[\da-f]+)$/i,
    `autodb_idle_timeout cancel_wait_timeout@19 client_idle_timeout client_login_timeout dns_max_ttl dns_nxdomain_ttl
    dns_zone_check_period idle_transaction_timeout pool_idle_timeout@26 query_timeout query_wait_timeout
    reserve_pool_timeout server_check_delay server_connect_timeout server_idle_timeout server_lifetime
    server_login_retry suspend_timeout transaction_timeout@25`,
  ],
  [
    PARAMETERS,
    ANY,
    `admin_users auth_dbname@19 auth_file auth_hba_file auth_ident_file@23 auth_ldap_options@25 auth_query auth_user
    client_tls13_ciphers@25 client_tls_ca_file client_tls_cert_file client_tls_ciphers client_tls_dheparams
    client_tls_ecdhcurve client_tls_key_file client_tls_protocols conffile ignore_startup_parameters job_name
    listen_addr logfile login_notify_message@26 pidfile resolv_conf server_check_query server_reset_query
    server_tls13_ciphers@25 server_tls_ca_file server_tls_cert_file server_tls_ciphers server_tls_key_file
    server_tls_protocols stats_users syslog_facility syslog_ident track_extra_parameters@20 unix_socket_dir
    unix_socket_group user`,
  ],
  [DATABASES, POOL_MODE, 'pool_mode'],
  [DATABASES, PORT, 'port'],
  [DATABASES, /^(disable|round-robin)$/i, 'load_balance_hosts@24'],
  [
    DATABASES,
    ANY,
    `application_name auth_dbname@19 auth_query@22 auth_user client_encoding connect_query datestyle dbname host
    max_db_client_connections@24 max_db_connections min_pool_size@16 password pool_size query_wait_timeout@26
    reserve_pool reserve_pool_size@24 server_lifetime@23 timezone user`,
  ],
  ['users', POOL_MODE, 'pool_mode'],
  [
    'users',
    ANY,
    `client_idle_timeout@24 idle_transaction_timeout@24 max_user_client_connections@24 max_user_connections
    pool_size@23 query_timeout@24 query_wait_timeout@26 reserve_pool_size@24 transaction_timeout@25`,
  ],
  ['peers', ANY, 'host port pool_size'],
];

const SETTINGS = ROWS.flatMap(([section, values, names]) =>
  names.split(/\s+/).map((word) => {
    const [name = '', minor = 0] = word.split('@');
    return { section, name, values, isText: values === ANY, since: `1.${minor}` };
  }),
);

export function findSetting(section: string, name: string): (typeof SETTINGS)[number] | undefined {
  return SETTINGS.find((one) => one.section === section && one.name === name);
}

/** A line that PgBouncer does not work with. No text of it is quoted, since any word may be part of a password. */
export interface Mistake {
  line: number;
  /** A clause about PgBouncer. */
  fact: string;
  /** `syntax` and `value` keep it from starting, and so does `unknown` in all releases that we know. `login` may not. */
  kind: 'syntax' | 'value' | 'unknown' | 'login';
}

export function findMistakes(statements: readonly Statement[], release?: string): Mistake[] {
  return statements.flatMap((statement) => {
    const mistake = checkStatement(statement, release) ?? checkText(statement, statements);
    // Before 1.16, PgBouncer only logged most errors.
    const isLogged = release !== undefined && !isSince(release, '1.16') && mistake?.kind !== 'syntax';
    return mistake && !isLogged ? { ...mistake, line: statement.line } : [];
  });
}

type Found = Omit<Mistake, 'line'> | undefined;

const refuse = (fact: string): Found => ({ kind: 'value', fact });

function checkStatement({ kind, section, name, value }: Statement, release: string | undefined): Found {
  if (kind === 'include') return undefined;
  if (kind === 'malformed')
    return INVISIBLE.test(value)
      ? refuse(`cannot read a line${explain(value)}`)
      : { kind: 'syntax', fact: 'cannot read a line' };
  if (!ROWS.some(([known]) => known === section))
    return kind === 'header' || section === '' ? refuse('has a line outside the sections that it knows') : undefined;
  if (kind === 'header') return undefined;
  if (section === PARAMETERS) return checkSetting(section, [name, value], release);
  if (section === DATABASES && name === PARAMETERS) return refuse('reserves the database name pgbouncer');
  const { options, rest } = optionsOf(value);
  const isGarbled = options.some(([key, text]) => key === 'host' && /[\s"]/.test(text) && !placeholderIn(text));
  const found =
    rest === '' || placeholderIn(rest)
      ? options.map((option) => checkSetting(section, option, release)).find(Boolean)
      : refuse(`cannot read the options of an entry${explain(` ${rest}`)}`);
  // PgBouncer reads the entry `*` only when a client needs it.
  if (found) return name === '*' ? { ...found, kind: 'login' } : found;
  return isGarbled ? { kind: 'login', fact: `cannot resolve the host of an entry${explain(value)}` } : undefined;
}

function checkSetting(section: string, [name, value]: [string, string], release: string | undefined): Found {
  const setting = findSetting(section, name);
  if (!setting) {
    const near = SETTINGS.filter((one) => distance(name.toLowerCase(), one.name) <= Math.min(2, name.length / 4));
    const meant = near.find((one) => one.section === section) ?? near[0];
    const fact = `does not know a name in [${section}]`;
    if (meant)
      return refuse(
        `${fact}: ${meant.section === section ? `it may mean ${meant.name}` : `${meant.name} belongs in [${meant.section}]`}`,
      );
    if (release !== undefined && isNewerThanTables('pgbouncer', release)) return undefined;
    // These are libpq's, which PgBouncer's entries only resemble.
    return { fact, kind: release === undefined && !/^(ssl|target_|connect_t)/.test(name) ? 'unknown' : 'value' };
  }
  if (release !== undefined && !isSince(release, setting.since))
    return refuse(`has ${name} only since ${setting.since}`);
  return setting.values.test(value) || placeholderIn(value)
    ? undefined
    : refuse(`refuses the value of ${name}${explain(value)}`);
}

/** Whether a path, an account or an address that PgBouncer needs has quotes, a comment or an invisible character. */
export function isSpoiled(name: string, value: string): boolean {
  const isNeeded = /^(listen_addr|unix_socket_dir|user|auth_(user|file))$/.test(name);
  return isNeeded && explain(value) !== '' && !placeholderIn(value);
}

function checkText(statement: Statement, all: readonly Statement[]): Found {
  const { name, value } = statement;
  if (!isSpoiled(name, value) || parameterOf(all, name) !== statement) return undefined;
  if (name.startsWith('auth_') && parameterOf(all, 'auth_type')?.value === 'any') return undefined;
  return {
    kind: name.startsWith('auth_') ? 'login' : 'value',
    fact: `cannot use the value of ${name}${explain(value)}`,
  };
}

const INVISIBLE = /[^\S \t]/;

function explain(text: string): string {
  if (INVISIBLE.test(text)) return `, which has a ${text.includes('\ufeff') ? 'byte-order mark' : 'no-break space'}`;
  if (/\s[;#]/.test(text)) return ', since it takes a comment for part of the value';
  return /^["']/.test(text) ? ', since it takes quotes for part of the value' : '';
}
