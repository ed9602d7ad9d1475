import type { Reason } from '../../../deployment/section.js';

/** The reasons against carrying a setting over. Only one that is named here can be routine. */

export const leftOut = (why: string): Reason => ({ why: `left out: ${why}` });
export const routine = (why: string): Reason => ({ ...leftOut(why), routine: true });

export const OWN = routine('the stack has its own');
export const OFF = routine('it is switched off');
export const IGNORED = leftOut('Patroni ignores it in this place');
export const HOST = leftOut('a program or a file of your host');
export const ARCHIVE = leftOut('it archives nothing in these sources, so the twin has no archive');
const TRANSLATED: Reason = { why: 'changed: `layout` has it, with stand-ins', routine: true };
const LOGGING = routine('the harness reads the logs in its own format');

type Rules = readonly [RegExp, Reason][];

const KEYS: Rules = [
  [/^(scope|namespace|name|restapi|bootstrap\.(initdb|pg_hba))$/, TRANSLATED],
  [/^postgresql\.(authentication|superuser|replication|pg_hba|name|listen|connect_address)$/, TRANSLATED],
  [/^(ctl|bootstrap\.users)$/, OWN],
  [/^log$/, LOGGING],
  [/^citus$/, leftOut('the twin is one group, without Citus')],
  [/^thread_(pool|stack)_size$/, leftOut('the size of your machine')],
  [/^bootstrap\.(method|post_init|post_bootstrap)$/, routine('it runs once, when the cluster is made')],
  [/^postgresql\.(pg_rewind|pgpass|pg_ident|krbsrvname|database)$/, OWN],
  [/^postgresql\.(scope|proxy_address|(data|config|bin)_dir|(bin|config_base)_name)$/, OWN],
  [/^postgresql\.use_unix_socket(_repl)?$/, TRANSLATED],
  [/^postgresql\.(callbacks|custom_conf|pre_promote|before_stop)$/, HOST],
  [/^postgresql\.create_replica_methods?$/, leftOut('the stack makes replicas with pg_basebackup')],
  [
    /^postgresql\.(rewind|(parameters|pg_hba|pg_ident)_(primary|replica|standby_leader))$/,
    leftOut('the stack has no setting for it'),
  ],
];

/** Why a key that the twin does not take is left out, by its path in a patroni.yml. */
export function reasonFor(path: string): Reason {
  return KEYS.find(([pattern]) => pattern.test(path))?.[1] ?? IGNORED;
}

const PARAMETERS: Rules = [
  [/^(listen_addresses|port|cluster_name|hot_standby)$/, routine('Patroni sets it')],
  [/^include(_dir|_if_exists)?$/, HOST],
  [/^archive_(mode|command|library)$/, ARCHIVE],
  [/^(pg_stat_statements|auto_explain)\./, routine('statistics of an extension')],
  [/\.|_libraries$|^(jit_provider|default_table_access_method)$/, leftOut('an extension of your host')],
  [/^ssl$/, { why: 'changed: `tls` turns it on, with certificates of the stack', routine: true }],
  [/^unix_socket_directories$/, TRANSLATED],
  [/^(ssl_|krb_|unix_socket_|bonjour)|^(password_encryption|scram_iterations|db_user_namespace)$/, OWN],
  [/^(log_|syslog_|debug_print_)|^(logging_collector|event_source|backtrace_functions|client_min_messages)$/, LOGGING],
  [/^(lc_|timezone)|^(datestyle|client_encoding|default_text_search_config)$/, routine('locale and time zone')],
  [
    /^(search_path|application_name|default_tablespace|temp_tablespaces)$/,
    routine('the twin has none of your objects'),
  ],
  [/^(default_)?transaction_read_only$/, leftOut('the workload has to write')],
  [/^update_process_title$/, routine('the harness finds processes by their titles')],
  [/_buffers$|_work_mem$|^huge_page|shared_memory|^(max_stack_depth|io_method)$/, leftOut('the size of your machine')],
  [/_(file|directory|path|destdir)$/, routine('a path of your host')],
];

/** Why a parameter of PostgreSQL is left out; undefined where nothing speaks against it. */
export function reasonAgainstParameter(name: string): Reason | undefined {
  return PARAMETERS.find(([pattern]) => pattern.test(name))?.[1];
}
