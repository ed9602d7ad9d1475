import type { Reason } from '../../../source/section.js';
import type { ClusterPart, HARMLESS_KINDS } from '../../../topology/changes.js';

/** Why the twin lacks a setting of Patroni or PostgreSQL, and what that can affect. */

export function omit(kind: keyof typeof HARMLESS_KINDS, why: string): Reason {
  return { why: `left out: ${why}`, kind };
}

export function leaveUntested(affects: ClusterPart, why: string): Reason {
  return { why: `left out: ${why}`, kind: 'left-out', affects };
}

export const BY_DEFAULT = { kind: 'default' } as const;
/** The twin has logins or certificates of its own in their place, which reports list. */
export const OWN_CREDENTIALS = { kind: 'stand-in', routine: false } as const;
export const OWN: Reason = omit('stand-in', 'the stack has its own');
export const OFF: Reason = omit('equivalent', 'it is switched off');
export const SET_BY_PATRONI: Reason = omit('equivalent', 'Patroni sets it');
export const IGNORED: Reason = omit('ignored', 'Patroni ignores it in this place');
export const SCRIPT: Reason = leaveUntested('promotion', 'the twin runs no script of yours');
export const ARCHIVE: Reason = omit('unused', 'it archives nothing in these sources, so the twin has no archive');
export const NO_SETTING: Reason = leaveUntested('rejoin', 'the stack has no setting for it');
const TRANSLATED: Reason = { why: 'changed: `layout` has it, with stand-ins', kind: 'stand-in' };
const LOGGING = omit('monitoring', 'the harness reads the logs in its own format');
const SIZING = omit('sizing', 'the size of your machine');

type Reasons = readonly [RegExp, Reason][];

const KEYS: Reasons = [
  [/^(scope|namespace|name|restapi|bootstrap\.(initdb|pg_hba))$/, TRANSLATED],
  [/^postgresql\.(authentication|superuser|replication|pg_hba|name|listen|connect_address)$/, TRANSLATED],
  [/^(ctl|bootstrap\.users)$/, OWN],
  [/^log$/, LOGGING],
  [/^citus$/, leaveUntested('cluster', 'the twin is one group, without Citus')],
  [/^bootstrap\.(method|post_init|post_bootstrap)$/, omit('data', 'it runs once, when the cluster is created')],
  [/^postgresql\.(pg_rewind|pgpass|pg_ident|pg_hosts|krbsrvname|database)$/, OWN],
  [/^postgresql\.(scope|proxy_address|(data|config|bin)_dir|(bin|config_base)_name)$/, OWN],
  [/^postgresql\.use_unix_socket(_repl)?$/, TRANSLATED],
  [/^postgresql\.(pre_promote|before_stop)$/, SCRIPT],
  [/^postgresql\.rewind$/, NO_SETTING],
];

/** Returns why the twin lacks a key, by its path in a patroni.yml; undefined if it can have it. */
export function explainKey(path: string): Reason | undefined {
  return KEYS.find(([pattern]) => pattern.test(path))?.[1];
}

const PARAMETERS: Reasons = [
  [/^(listen_addresses|port|cluster_name|hot_standby)$/, SET_BY_PATRONI],
  // postgresql/validator.py, _transform_parameter_value
  [
    /^include(_dir|_if_exists)?$/,
    omit('ignored', 'Patroni drops it, since it is not a parameter; custom_conf includes a file'),
  ],
  [/^archive_(mode|command|library)$/, ARCHIVE],
  [/^(pg_stat_statements|auto_explain)\./, omit('monitoring', 'statistics of an extension')],
  [
    /\.|_libraries$|^(jit_provider|default_table_access_method)$/,
    { ...omit('data', 'an extension of your host'), routine: false },
  ],
  [/^ssl$/, { why: 'changed: `tls` turns it on, with certificates of the stack', kind: 'stand-in' }],
  [/^unix_socket_directories$/, TRANSLATED],
  [/^(ssl_|krb_|unix_socket_|bonjour)|^(password_encryption|scram_iterations|db_user_namespace)$/, OWN],
  [/^(log_|syslog_|debug_print_)|^(logging_collector|event_source|backtrace_functions|client_min_messages)$/, LOGGING],
  [/^(lc_|timezone)|^(datestyle|client_encoding|default_text_search_config)$/, omit('data', 'locale and time zone')],
  [
    /^(search_path|application_name|default_tablespace|temp_tablespaces)$/,
    omit('data', 'the twin has none of your objects'),
  ],
  [/^(default_)?transaction_read_only$/, leaveUntested('promotion', 'the workload has to write')],
  [/^update_process_title$/, omit('monitoring', 'the harness finds processes by their titles')],
  [/_buffers$|_work_mem$|^huge_page|shared_memory|^(max_stack_depth|io_method)$/, SIZING],
  [/_(file|directory|path|destdir)$/, omit('stand-in', 'a path of your host')],
];

/** Returns why the twin lacks a parameter of PostgreSQL; undefined if it can have it. */
export function explainParameter(name: string): Reason | undefined {
  return PARAMETERS.find(([pattern]) => pattern.test(name))?.[1];
}
