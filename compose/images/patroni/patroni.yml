# Template of a node's configuration. docker-compose.yml sets the variables; NAME and ADDRESS are those of the
# container, and DCS the name of the section for its DCS.
scope: '${CHAOS_SCOPE}'
name: '${NAME}'

restapi:
  listen: 0.0.0.0:8008
  connect_address: '${ADDRESS}:8008'

${DCS}: ${DCS_SECTION}

bootstrap:
  dcs:
    ttl: ${CHAOS_TTL}
    loop_wait: ${CHAOS_LOOP_WAIT}
    retry_timeout: ${CHAOS_RETRY_TIMEOUT}
    maximum_lag_on_failover: ${CHAOS_MAXIMUM_LAG_ON_FAILOVER}
    maximum_lag_on_syncnode: ${CHAOS_MAXIMUM_LAG_ON_SYNCNODE}
    primary_start_timeout: ${CHAOS_PRIMARY_START_TIMEOUT}
    synchronous_mode: ${CHAOS_SYNCHRONOUS_MODE}
    synchronous_mode_strict: ${CHAOS_SYNCHRONOUS_MODE_STRICT}
    synchronous_node_count: ${CHAOS_SYNCHRONOUS_NODE_COUNT}
    failsafe_mode: ${CHAOS_FAILSAFE_MODE}
    check_timeline: true
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        max_connections: 500
        max_wal_senders: 10
        max_replication_slots: 10
        wal_level: replica
        wal_log_hints: 'on'
        wal_keep_size: 128MB
        hot_standby: 'on'
  initdb: ${INITDB}
  post_bootstrap: /opt/patroni/post-bootstrap

postgresql:
  listen: 0.0.0.0:5432
  connect_address: '${ADDRESS}:5432'
  bin_dir: /usr/local/lib/postgresql-bin
  bin_name:
    pg_isready: /opt/patroni/pg_isready
  data_dir: /var/lib/postgresql/data
  pgpass: /var/lib/postgresql/.pgpass-patroni
  use_unix_socket: true
  use_unix_socket_repl: true
  authentication:
    superuser:
      username: postgres
      password: '${CHAOS_SUPERUSER_PASSWORD}'
    replication:
      username: replicator
      password: '${CHAOS_REPLICATION_PASSWORD}'
    rewind:
      username: rewinder
      password: '${CHAOS_REWIND_PASSWORD}'
  pg_hba:
    - local all postgres peer
    - local replication replicator scram-sha-256
    - local all all scram-sha-256
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
  parameters:
    unix_socket_directories: /run/postgresql
    password_encryption: scram-sha-256
    timezone: UTC
    log_timezone: UTC
    logging_collector: 'off'
    log_destination: stderr
    log_line_prefix: '%m [%p] '
    log_checkpoints: 'on'
    log_replication_commands: 'on'
    log_lock_waits: 'on'
    log_connections: 'off'
    log_disconnections: 'off'
    log_min_duration_statement: -1
  create_replica_methods:
    - basebackup
  basebackup: ${BASEBACKUP}
  remove_data_directory_on_rewind_failure: false
  callbacks: ${CALLBACKS}
  remove_data_directory_on_diverged_timelines: false

watchdog:
  mode: 'off'
  # The same in every mode: at a reload Patroni opens a changed driver anew, which a new mode alone does not cause.
  driver: testing
  device: /var/lib/watchdog/device
