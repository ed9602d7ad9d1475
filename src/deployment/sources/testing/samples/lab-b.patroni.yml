scope: production
namespace: /service/
name: pg1.example.com

restapi:
  listen: 10.20.0.11:8008
  connect_address: 10.20.0.11:8008

etcd3:
  hosts: 10.20.0.1:2379,10.20.0.2:2379,10.20.0.3:2379

bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    maximum_lag_on_failover: 1048576
    failsafe_mode: true
    synchronous_mode: true
    synchronous_mode_strict: true
    synchronous_node_count: 1
    master_start_timeout: 30
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        max_connections: 2000
        wal_log_hints: on
        shared_buffers: 8GB
        archive_mode: on
        archive_command: 'pgbackrest --stanza=main archive-push %p'
  initdb:
    - data-checksums
    - encoding: UTF8

postgresql:
  listen: 0.0.0.0:5432
  connect_address: 10.20.0.11:5432
  data_dir: /var/lib/pgsql/15/data
  bin_dir: /usr/pgsql-15/bin
  authentication:
    superuser:
      username: postgres
      password: hunter2
    replication:
      username: replicator
      password: hunter3
  pg_hba:
    - host all all 10.20.0.0/24 scram-sha-256
  remove_data_directory_on_rewind_failure: false
  remove_data_directory_on_diverged_timelines: false
  create_replica_methods:
    - basebackup
  basebackup:
    max-rate: '100M'
    checkpoint: 'fast'

watchdog:
  mode: 'off'

tags:
  nofailover: false
  noloadbalance: false
  clonefrom: true
