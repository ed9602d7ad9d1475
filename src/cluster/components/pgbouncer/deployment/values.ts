import { PASSWORD_STAND_IN, TWIN_PATHS } from '../twin-paths.js';
import { SUITES, type Suite } from '../../../../infra/images/packages.js';
import type { Fate } from './addresses.js';
import { equivalentAuthQuery, equivalentSql } from './sql.js';

/** The twin's value for a parameter of PgBouncer, or for an option of a database or a user. A wrong one stays wrong. */

export interface Translated {
  /** Undefined: the twin does not have the setting. */
  value: string | undefined;
  fate?: Fate | undefined;
}

/** In place of a text that may be a secret or an address. No number and no keyword of PgBouncer is spelled so. */
export const HIDDEN = 'hidden';
export const STAND_IN: Fate = { why: 'changed: a name, address or path of the twin', routine: true };
/** The twin's accounts. The first is also the user of the system that runs PgBouncer. */
export const ACCOUNTS = { staff: 'postgres', application: 'app' } as const;

const KEYWORD = /^(pool_mode|auth_type|load_balance_hosts|syslog_facility|\w+_tls_(sslmode|dheparams|ecdhcurve))$/;
const WORDS = /^(\w+_parameters|\w+_tls\w*_(protocols|ciphers)|client_encoding|datestyle|timezone)$/;
/** With a unit or quotes, as people write it by mistake. */
const NUMBER = /^["']?-?(\d*\.?\d+|0x[\da-f]+) ?[a-z]{0,3}["']?$/i;

/** The first release whose PgBouncer has a setting, where not all have it: PgBouncer does not start with an unknown one. */
const NEW_IN: Readonly<Record<string, Readonly<Partial<Record<Suite | 'later', RegExp>>>>> = {
  pgbouncer: {
    trixie:
      /^(auth_(dbname|ident_file)|cancel_wait_timeout|max_(db|user)_client_connections|max_prepared_statements|peer_id|track_extra_parameters)$/,
    forky: /^(auth_ldap_options|(client|server)_tls13_ciphers|query_wait_notify|scram_iterations|transaction_timeout)$/,
    later: /^(login_notify_message|pool_idle_timeout)$/,
  },
  databases: {
    trixie: /^(auth_(dbname|query)|reserve_pool_size|max_db_client_connections|server_lifetime|load_balance_hosts)$/,
    later: /^query_wait_timeout$/,
  },
  users: {
    trixie: /^((reserve_)?pool_size|(idle_transaction|query|client_idle)_timeout|max_user_client_connections)$/,
    forky: /^transaction_timeout$/,
    later: /^query_wait_timeout$/,
  },
};

export function isBefore(suite: Suite, other: string): boolean {
  const index = SUITES.findIndex((one) => one === other);
  return index < 0 || SUITES.indexOf(suite) < index;
}

/** Whether the twin takes the value as it is, so that a placeholder in it has to be filled in. */
export function isTakenAsWritten(name: string): boolean {
  return KEYWORD.test(name) || /^max_|_(size|timeout|retry|lifetime|delay)$/.test(name);
}

export function translateValue(section: string, name: string, value: string, suite: Suite): Translated {
  if (Object.entries(NEW_IN[section] ?? {}).some(([since, names]) => names.test(name) && isBefore(suite, since))) {
    const why = "left out: the twin's PgBouncer is too old for it";
    return { value: undefined, fate: { why, ...(name === 'load_balance_hosts' && { replaces: 'way' }) } };
  }
  // The observer needs the admin console too.
  if (value === '' && name !== 'admin_users') return { value };
  const standIn = standInFor(section, name, value);
  if (standIn !== undefined) return { value: standIn, fate: standIn === value ? undefined : STAND_IN };
  return forTheLoad(name, value) ?? asSql(name, value) ?? withoutSecrets(name, value);
}

function standInFor(section: string, name: string, value: string): string | undefined {
  if (Object.hasOwn(TWIN_PATHS, name)) return TWIN_PATHS[name as keyof typeof TWIN_PATHS];
  if (name === 'password') return PASSWORD_STAND_IN;
  if (name === 'user' && section === 'databases') return ACCOUNTS.application;
  // PgBouncer refuses to run as root.
  if (name === 'user' && value === 'root') return value;
  return /^(user|auth_user|(admin|stats)_users|unix_socket_group)$/.test(name) ? ACCOUNTS.staff : undefined;
}

/** What would shut out the twin's load, but not the user's applications. */
function forTheLoad(name: string, value: string): Translated | undefined {
  const is = (pattern: RegExp): boolean => pattern.test(`${name}=${value}`);
  const changed = (to: string, why: string): Translated => ({ value: to, fate: { why: `changed: ${why}` } });
  if (is(/^auth_type=(cert|pam|ldap)$/i)) return changed('md5', "the twin's load logs in with a password");
  if (is(/^client_tls_sslmode=verify-(ca|full)$/i)) return changed('require', "the twin's load has no certificate");
  if (is(/^server_tls_sslmode=verify-full$/i)) return changed('verify-ca', "the twin's certificates have other names");
  return is(/^disable_pqexec=1$/) ? changed('0', "the twin's load uses the simple query protocol") : undefined;
}

function asSql(name: string, value: string): Translated | undefined {
  if (name === 'auth_query') {
    const why = "assumed: it returns the user's password, as the twin's own query does";
    return { value: equivalentAuthQuery(value), fate: { why } };
  }
  if (!/^(connect|server_check|server_reset)_query$/.test(name)) return undefined;
  // PgBouncer's own word for an empty query, since 1.25.
  const { sql, isWhole } = equivalentSql(value === '<empty>' ? ';' : value);
  if (isWhole)
    return { value: sql, fate: sql === value ? undefined : { why: 'changed: an equivalent', routine: true } };
  const why = 'left out: the twin runs no SQL of yours';
  return { value: sql, fate: { why, ...(name !== 'server_reset_query' && { replaces: 'way' }) } };
}

/** PgBouncer takes a comment for a part of the value, so one stays in its place. */
function withoutSecrets(name: string, written: string): Translated {
  const [, value = written, mark] = /^(.*?)\s+([;#])/s.exec(written) ?? [];
  const isPlain = KEYWORD.test(name)
    ? /^["']?[\w-]+["']?$/.test(value)
    : WORDS.test(name)
      ? /^[\w ,:!+@=/'".-]+$/.test(value) && !/\d+\.\d+\.\d/.test(value)
      : /_|^(verbose|syslog)$/.test(name) &&
        !/pas+w|secret|token/i.test(name) &&
        (NUMBER.test(value) || /^(on|off|yes|no|true|false)$/i.test(value));
  const shown = (isPlain ? value : HIDDEN) + (mark === undefined ? '' : ` ${mark} comment`);
  return { value: shown, fate: isPlain ? undefined : { why: 'changed: it may be a secret', routine: true } };
}
