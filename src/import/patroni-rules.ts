import type { DcsModel } from '../components/dcs.js';
import { DCS_MODELS } from '../components/dcs-models.js';

/** What becomes of the settings of a user's Patroni and PostgreSQL in a stack. */

/** Dynamic settings that a stack takes besides those of the table of settings. */
export const DYNAMIC_TAKEN = [
  'check_timeline',
  'max_timelines_history',
  'member_slots_ttl',
  'primary_race_backoff',
  'primary_stop_timeout',
];

/** Names of before Patroni 3.0. */
export const NEW_NAMES: Readonly<Record<string, string>> = {
  master_start_timeout: 'primary_start_timeout',
  master_stop_timeout: 'primary_stop_timeout',
};

/** Keys of `postgresql:` that a stack takes, whether they stand in the DCS or in a node's file. */
export const POSTGRESQL_TAKEN = [
  'pg_ctl_timeout',
  'remove_data_directory_on_diverged_timelines',
  'remove_data_directory_on_rewind_failure',
  'use_pg_rewind',
  'use_slots',
];

const OWN = 'left out: the stack has its own';
const HOST = 'left out: a program or a path of your host';
const NO_FAILOVER = 'left out: it does not matter to a failover';

/** Why other keys are left out, by their path in a patroni.yml. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  scope: OWN,
  namespace: OWN,
  name: OWN,
  restapi: 'left out: addresses, certificates and passwords; the stack has its own',
  ctl: NO_FAILOVER,
  log: NO_FAILOVER,
  watchdog: 'left out: containers have no watchdog',
  bootstrap: OWN,
  pause: 'left out: a paused cluster does not fail over',
  slots: 'left out: slots of databases and plugins that the stack does not have',
  ignore_slots: NO_FAILOVER,
  standby_cluster: 'left out: the stack follows no other cluster',
  'postgresql.authentication': 'left out: secrets',
  'postgresql.listen': OWN,
  'postgresql.connect_address': OWN,
  'postgresql.proxy_address': OWN,
  'postgresql.data_dir': OWN,
  'postgresql.config_dir': OWN,
  'postgresql.basebackup': OWN,
  'postgresql.bin_dir': OWN,
  'postgresql.bin_name': OWN,
  'postgresql.pgpass': OWN,
  'postgresql.pg_hba': 'left out: addresses of your network',
  'postgresql.pg_ident': OWN,
  'postgresql.use_unix_socket': OWN,
  'postgresql.use_unix_socket_repl': OWN,
  'postgresql.callbacks': HOST,
  'postgresql.create_replica_methods': 'left out: the stack makes replicas with pg_basebackup',
  'postgresql.recovery_conf': HOST,
  'postgresql.custom_conf': HOST,
  'postgresql.pre_promote': HOST,
  'postgresql.before_stop': HOST,
};

export function reasonFor(path: string): string {
  return LEFT_OUT[path] ?? NO_FAILOVER;
}

/**
 * Parameters of PostgreSQL that decide whether, when and with what loss a cluster fails over, and those that decide how
 * much WAL it writes in the background.
 */
const PARAMETERS_TAKEN = new Set(
  `authentication_timeout autovacuum autovacuum_analyze_scale_factor autovacuum_analyze_threshold
   autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age autovacuum_naptime
   autovacuum_vacuum_cost_delay autovacuum_vacuum_cost_limit autovacuum_vacuum_insert_scale_factor
   autovacuum_vacuum_insert_threshold autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold bgwriter_delay
   bgwriter_lru_maxpages bgwriter_lru_multiplier checkpoint_completion_target checkpoint_timeout
   client_connection_check_interval deadlock_timeout default_transaction_isolation full_page_writes hot_standby_feedback
   idle_in_transaction_session_timeout idle_session_timeout lock_timeout max_connections max_locks_per_transaction
   max_prepared_transactions max_replication_slots max_slot_wal_keep_size max_standby_archive_delay
   max_standby_streaming_delay max_wal_senders max_wal_size max_worker_processes min_wal_size
   recovery_min_apply_delay statement_timeout superuser_reserved_connections
   synchronous_commit tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval tcp_user_timeout
   track_commit_timestamp transaction_timeout wal_compression wal_keep_size wal_level wal_log_hints
   wal_receiver_status_interval wal_receiver_timeout wal_retrieve_retry_interval wal_sender_timeout
   wal_writer_delay`.split(/\s+/),
);

const PARAMETERS_LEFT_OUT: readonly [RegExp, string][] = [
  [/^(listen_addresses|port|cluster_name|hot_standby|primary_|recovery_target|promote_)/, 'left out: Patroni sets it'],
  [/^synchronous_standby_names$/, 'left out: it names your standbys'],
  [/^(archive_|restore_command|recovery_end_command)/, 'left out: an archive of your host'],
  [/^(shared_preload_libraries|session_preload_libraries)$/, 'left out: extensions of your host'],
  [/\./, 'left out: an extension of your host'],
  [/^ssl/, 'left out: the stack uses no certificates'],
  [
    /^(shared_buffers|huge_pages|effective_|\w*work_mem|\w*_buffers|max_parallel\w*)$/,
    'left out: the size of your machine',
  ],
  [/(_file|_director\w+|_path)$/, 'left out: a path of your host'],
];

/** Why a parameter is left out; undefined for one that the stack takes. */
export function fateOfParameter(name: string): string | undefined {
  if (PARAMETERS_TAKEN.has(name)) return undefined;
  return PARAMETERS_LEFT_OUT.find(([pattern]) => pattern.test(name))?.[1] ?? NO_FAILOVER;
}

/** Keys in the section of a DCS that say where it is. */
const DCS_ADDRESS = /^(hosts?|url|port|protocol|scheme|srv|srv_suffix|proxy|use_proxies|dc)$/;
const DCS_ACCOUNT = /^(token|username|password|auth_data|set_acls|use_ssl|verify|cacert|cert|key|key_password)$/;
/** The health check of Consul that the stack has a setting for. */
export const AGENT_CHECK = 'serfHealth';

/** Why a key in the section of the DCS is left out; undefined for an address, which the line of the section tells. */
export function fateOfDcsKey(key: string): string | undefined {
  if (DCS_ADDRESS.test(key)) return undefined;
  if (key === 'checks') return `left out: the stack has no check but ${AGENT_CHECK}`;
  return DCS_ACCOUNT.test(key) ? 'left out: accounts and certificates' : 'left out: the stack has no setting for it';
}

/** The topology that is nearest to a DCS, by the name of its section; `why`: the difference. */
export const TOPOLOGY_FOR: DcsModel['sections'] = {
  ...Object.fromEntries(Object.values(DCS_MODELS).flatMap(({ sections }) => Object.entries(sections))),
  kubernetes: { topology: 'haproxy', why: 'changed: etcd in the place of Kubernetes, which keeps its keys in etcd' },
  raft: { topology: 'haproxy', why: "changed: etcd in the place of Patroni's own Raft" },
};
