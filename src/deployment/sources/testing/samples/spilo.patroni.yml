# The shape of Spilo's postgres.yml: Kubernetes, WAL-G, a short ttl that Patroni raises, timings that it adjusts.
bootstrap:
  dcs:
    loop_wait: 10
    maximum_lag_on_failover: 33554432
    retry_timeout: 10
    ttl: 15
    synchronous_mode: false
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        archive_mode: 'on'
        archive_timeout: 1800s
        hot_standby: 'on'
        max_replication_slots: 10
        max_wal_senders: 10
        wal_keep_segments: 8
        wal_level: hot_standby
        tcp_keepalives_idle: 900
kubernetes:
  bypass_api_service: true
  labels:
    application: spilo
postgresql:
  name: acid-minimal-0
  basebackup:
    - checkpoint: fast
    - max-rate: 200M
    - no-sync
  callbacks:
    on_role_change: /scripts/callback_role.py
  parameters:
    shared_preload_libraries: bg_mon,pg_stat_statements,timescaledb
    ssl: 'on'
    bg_mon.listen_address: '::'
    client_connection_check_interval: 500ms
  pg_hba:
    - hostssl all all all md5
restapi:
  connect_address: 10.2.0.8:8008
scope: acid-minimal
