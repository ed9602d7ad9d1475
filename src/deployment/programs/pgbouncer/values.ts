import { PASSWORD_STAND_IN, TWIN_PATHS } from '../../../cluster/components/pgbouncer/twin-paths.js';
import type { Suite } from '../../../core/packages.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { findSetting, isSpoiled } from './validate.js';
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
export const STAND_IN: Fate = { why: 'changed: a name, address or path of the twin', kind: 'stand-in' };
/** The twin's accounts. The first is also the user of the system that runs PgBouncer. */
export const ACCOUNTS = { staff: 'postgres', application: 'app' } as const;

const KEYWORD = /^(pool_mode|auth_type|load_balance_hosts|syslog_facility|\w+_tls_(sslmode|dheparams|ecdhcurve))$/;
const WORDS = /^(\w+_parameters|\w+_tls\w*_(protocols|ciphers)|client_encoding|datestyle|timezone)$/;
/** With a unit or quotes, as people write it by mistake. */
const NUMBER = /^["']?-?(\d*\.?\d+|0x[\da-f]+) ?[a-z]{0,3}["']?$/i;

export const PGBOUNCER_IN: Readonly<Record<Suite, string>> = {
  bullseye: '1.15',
  bookworm: '1.18',
  trixie: '1.24',
  forky: '1.25',
};

/** Returns what the twin's lack of a setting can affect. */
export function classifyLack(name: string): Omit<Fate, 'why'> {
  if (/^(log_|stats_|syslog|verbose)|notify/.test(name)) return { kind: 'monitoring' };
  if (/^(max_|peer_id$|scram_)|_size$/.test(name)) return { kind: 'sizing' };
  if (/^auth_|ciphers$/.test(name)) return { kind: 'stand-in' };
  // The load sends no cancel request through PgBouncer, and sets no such parameter.
  if (/^(cancel_|track_extra)/.test(name)) return { kind: 'data' };
  return { kind: 'left-out', affects: 'way', name };
}

/** Whether the twin takes the value as it is, so that a placeholder in it has to be filled in. */
export function isTakenAsWritten(name: string): boolean {
  return KEYWORD.test(name) || /^max_|_(size|timeout|retry|lifetime|delay)$/.test(name);
}

export function translateValue(section: string, name: string, value: string, suite: Suite): Translated {
  const setting = findSetting(section, name);
  if (setting && !isSince(PGBOUNCER_IN[suite], setting.since)) {
    const why = "left out: the twin's PgBouncer is too old for it";
    return { value: undefined, fate: { why, ...(value === '0' ? { kind: 'equivalent' } : classifyLack(name)) } };
  }
  // The observer needs the admin console too.
  if (value === '' && name !== 'admin_users') return { value };
  const standIn = standInFor(section, name, value);
  if (standIn !== undefined && section === 'pgbouncer' && isSpoiled(name, value))
    return { value: `"${standIn}"`, fate: STAND_IN };
  if (standIn !== undefined) return { value: standIn, fate: standIn === value ? undefined : STAND_IN };
  const isPlain = setting?.isText === false && setting.values.test(value);
  return forTheLoad(name, value) ?? asSql(name, value) ?? (isPlain ? { value } : withoutSecrets(name, value));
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
  const changed = (to: string, why: string, kind: Fate['kind'] = 'stand-in'): Translated => ({
    value: to,
    fate: { why: `changed: ${why}`, kind, routine: false },
  });
  if (is(/^auth_type=(cert|pam|ldap)$/i)) return changed('md5', "the twin's load logs in with a password");
  if (is(/^client_tls_sslmode=verify-(ca|full)$/i)) return changed('require', "the twin's load has no certificate");
  if (is(/^server_tls_sslmode=verify-full$/i)) return changed('verify-ca', "the twin's certificates have other names");
  return is(/^disable_pqexec=1$/)
    ? changed('0', "the twin's load uses the simple query protocol", 'equivalent')
    : undefined;
}

function asSql(name: string, value: string): Translated | undefined {
  if (name === 'auth_query') {
    const why = "assumed: it returns the user's password, as the twin's own query does";
    return { value: equivalentAuthQuery(value), fate: { why, kind: 'equivalent', routine: false } };
  }
  if (!/^(connect|server_check|server_reset)_query$/.test(name)) return undefined;
  // PgBouncer's own word for an empty query, since 1.25.
  const { sql, isWhole } = equivalentSql(value === '<empty>' ? ';' : value);
  if (isWhole)
    return { value: sql, fate: sql === value ? undefined : { why: 'changed: an equivalent', kind: 'equivalent' } };
  const why = 'left out: the twin runs no SQL of yours';
  return {
    value: sql,
    fate: { why, ...(name === 'server_reset_query' ? { kind: 'data', routine: false } : classifyLack(name)) },
  };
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
  return { value: shown, fate: isPlain ? undefined : { why: 'changed: it may be a secret', kind: 'stand-in' } };
}
