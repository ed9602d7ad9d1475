scope: ledger
name: db2
site: west

restapi:
  listen: 0.0.0.0:8008
  connect_address: 192.0.2.12:8008

etcd3:
  hosts: 192.0.2.11:2379,192.0.2.12:2379,192.0.2.13:2379

bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 6
    synchronous_mode: true
    synchronous_mode_strict: true
    synchronous_cross_site: remote_only
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
  initdb:
    - encoding: UTF8
    - data-checksums

postgresql:
  listen: 0.0.0.0:5432
  connect_address: 192.0.2.12:5432
  data_dir: /var/lib/postgresql/data
  pg_hba:
    - local all all peer
    - host replication replicator 0.0.0.0/0 scram-sha-256
    - host all all 0.0.0.0/0 scram-sha-256
  authentication:
    superuser:
      username: postgres
      password: made-up-1
    replication:
      username: replicator
      password: made-up-2
